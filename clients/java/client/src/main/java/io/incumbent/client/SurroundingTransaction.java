package io.incumbent.client;

import java.sql.SQLException;
import java.util.Optional;

/** A framework's transaction that {@link FencedWork} joins. This interface is for framework modules. */
public interface SurroundingTransaction {

    /** Makes the commit roll back and report the reason, which is a {@link StaleTermException} if the term has ended. */
    void abort(SQLException reason);

    /** Returns the reason that was passed to {@link #abort}. */
    Optional<SQLException> abortReason();
}
