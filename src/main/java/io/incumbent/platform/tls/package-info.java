/**
 * TLS for outgoing connections: trusted CAs, client certificates, rotation, and advice on failures.
 *
 * <p>Start with {@code TlsFiles}, which loads PEM files. {@code ReloadingTls} follows changes to the files.
 * {@code ServerTls} validates the settings for incoming connections. {@code UnderscoreHostTls} supports the host names
 * that the JDK rejects.
 */
@NullMarked
package io.incumbent.platform.tls;

import org.jspecify.annotations.NullMarked;
