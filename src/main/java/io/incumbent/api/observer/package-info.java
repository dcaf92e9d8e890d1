/**
 * The list of all groups in a database, for {@code incumbent groups}, and the endpoints and metrics of {@code incumbent
 * observe}. Start with {@code GroupList}, which evaluates every group with the same {@code StatusEvaluator} as an
 * instance. {@code EachGroup} runs each single-group query as a lateral subquery, so the number of statements is fixed.
 *
 * <p>An observer starts none of an instance's services, and {@code Endpoints.OBSERVER} makes the routes of an instance
 * unreachable.
 */
package io.incumbent.api.observer;
