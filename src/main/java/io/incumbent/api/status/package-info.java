/**
 * Read-only HTTP endpoints for the leadership state and history, the instances, and the health of the database. Start
 * with {@code StatusResource}.
 */
package io.incumbent.api.status;
