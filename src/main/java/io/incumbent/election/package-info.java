/**
 * The public API of leader election, and the only election types that the webhook and run packages may use. Start with
 * {@code Leadership}. The subpackages contain the implementation, and {@code protocol} specifies the protocol.
 * {@code OperatorAction} lists the operator commands for the CLI, the API and the status.
 */
package io.incumbent.election;
