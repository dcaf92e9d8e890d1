package io.incumbent.client;

import java.sql.SQLException;

/**
 * A framework's transaction was rolled back at its commit, because it did not pass the fence, or because work
 * that had joined it failed. If the term has ended, the cause is a {@link StaleTermException}.
 */
public final class FenceException extends RuntimeException {

    private static final long serialVersionUID = 1;

    public FenceException(SQLException cause) {
        super("The fenced transaction was rolled back: " + cause.getMessage(), cause);
    }
}
