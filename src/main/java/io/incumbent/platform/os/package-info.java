/**
 * Provides typed access to Linux features that Java does not expose. Start with {@code Kernel}. The supervisor process
 * uses this package, so it must depend only on the JDK.
 */
package io.incumbent.platform.os;
