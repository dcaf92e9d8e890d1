/**
 * Accepts the application's HTTP traffic on every instance, and passes it to the leader's application. Start with
 * {@code Exchanges}. A request takes this path:
 *
 * <ol>
 *   <li><b>Accept.</b> {@code ClientConnections} creates a {@code ClientConnection}. It keeps the connections and the
 *       {@code ProxyMemory} within the {@code Limits}, because running out of either would end the term. Under a memory
 *       limit, {@code SocketBuffers} also sizes the kernel's buffers, with loans from a {@code BufferPool}.
 *   <li><b>Route.</b> {@code Exchanges} gets the next hop from {@code Routes}, and uses a {@code WaitQueue} while there
 *       is none. The leader has a route only while its {@code ProxyTarget} ({@code app.ProxiedWork}) reports that the
 *       work is running. A standby uses the address that {@code LeaderQuery} reads from {@code instance_metadata}.
 *   <li><b>Relay.</b> {@code Exchange} passes the {@code ProxiedRequest} to an {@code Upstream}, and writes the {@code
 *       ProxiedResponse} or a {@code Rejection}. Each socket is an {@code HttpChannel} with a {@code MessageReader},
 *       and reads and decodes only while the other socket is writable.
 *   <li><b>End.</b> {@code Drain} lets a handover wait for the response (see {@code app.LeaderWork}), and {@code
 *       SentRequests} ends the request with its term.
 * </ol>
 *
 * <p>A request is forwarded over at most one hop. A proxy that receives a forwarded request either passes it to its own
 * application or <em>returns</em> it with HTTP 421, in which case the sender looks for the leader again. The sender
 * holds back the body until the leader has responded with HTTP 100, so it never needs a copy of the body.
 *
 * <p>A remote client never looks like localhost. The {@code Upstream} of its request is bound to one of the {@code
 * HostAddresses}, and {@code ForwardingHeaders} replaces loopback addresses. Each hop decides this from its own {@code
 * Peer} and the headers, so a client gains nothing by posing as a standby.
 *
 * <p>The proxy makes no decision about leadership. It checks the term immediately before it sends a request, and only
 * fencing protects against a pause after that check.
 *
 * <p>Other threads call {@code ProxyService} and {@code ProxyServer}. The rest runs on the proxy's own event loop.
 */
package io.incumbent.proxy;
