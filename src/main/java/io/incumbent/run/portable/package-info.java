/**
 * {@code incumbent copy-to}, which lets {@code incumbent run} supervise a program in any container image. Start with
 * {@code PortableCopy}.
 *
 * <p>The copy includes the dynamic loader and the libraries, because Java looks up foreign functions in a shared C
 * library. No code of the other image may be loaded into this C library:
 *
 * <ul>
 *   <li>The entry point is a small static program, {@code src/main/resources/portable/entry.c}, which the native build
 *       compiles. It renames variables such as {@code LD_PRELOAD} and executes the loader. {@code ProgramEnvironment}
 *       restores them for the program.
 *   <li>{@code LibraryIsolation} keeps the copied glibc from finding {@code /etc/ld.so.preload} and name service
 *       modules.
 * </ul>
 *
 * <p>{@code platform.probe} performs the container's Kubernetes probes, and the chart translates their timing into
 * settings.
 */
package io.incumbent.run.portable;
