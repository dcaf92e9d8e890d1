/**
 * {@code incumbent copy-to}, which makes the native binary usable in any container image. Start with
 * {@link io.incumbent.run.portable.PortableCopy}.
 */
package io.incumbent.run.portable;
