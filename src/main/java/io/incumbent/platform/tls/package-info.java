/**
 * TLS for outgoing connections: trusted CAs, client certificates, rotation, and advice on failures.
 *
 * <p>Start with {@link io.incumbent.platform.tls.TlsFiles}, which loads PEM files. {@link
 * io.incumbent.platform.tls.ReloadingTls} follows changes to the files. {@link
 * io.incumbent.platform.tls.ServerTls} validates the settings for incoming connections.
 */
@NullMarked
package io.incumbent.platform.tls;

import org.jspecify.annotations.NullMarked;
