/**
 * The list of all groups in a database, and the endpoints and metrics of {@code incumbent observe}. Start with
 * {@link io.incumbent.api.observer.GroupList}.
 */
package io.incumbent.api.observer;
