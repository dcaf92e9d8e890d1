/**
 * Decides which requests reach the HTTP API. A request passes through these steps before its body is read:
 *
 * <ol>
 *   <li>{@link EndpointCheck} looks it up in {@link Endpoints}, and rejects unknown paths and methods.
 *   <li>Quarkus calls {@link EndpointSecurityPolicy}, which applies the {@link AccessRules} to the endpoint.
 *   <li>If the endpoint requires a {@link Role}, Quarkus authenticates the caller with {@link BearerMechanism} and
 *       {@link BearerIdentityProvider}.
 *   <li>{@link EndpointCheck} rejects unknown query parameters.
 * </ol>
 *
 * <p>Incoming webhooks skip steps 2 and 3, because the intake route verifies the credentials of each source itself.
 *
 * <p>Whether a role is required also depends on the {@link Origin} of the request. A public endpoint is never rejected,
 * so it builds a minimal response, and adds everything else only if {@link Visibility} allows it.
 */
package io.incumbent.api.access;
