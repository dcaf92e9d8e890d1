/** The HTTP endpoints for operator commands, such as step-down and cordon. Start with {@code OperatorResource}. */
package io.incumbent.api.operator;
