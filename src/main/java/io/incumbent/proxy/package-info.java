/**
 * Accepts the application's HTTP traffic on every instance, and passes it to the leader's application.
 *
 * <p>Start with {@link io.incumbent.proxy.Exchanges}, which decides when and where each request is sent. Only {@link
 * io.incumbent.proxy.ProxyService} is thread-safe. Everything else runs on the proxy's own event loop.
 *
 * <p>A request is forwarded over at most one hop. A proxy that receives a forwarded request either passes it to its own
 * application or <em>returns</em> it with HTTP 421, in which case the sender looks for the leader again. The sender
 * holds back the body until the leader has responded with HTTP 100, so it never needs a copy of the body.
 */
package io.incumbent.proxy;
