package io.incumbent.api.operator;

import io.incumbent.api.operator.OperatorService.Command;
import io.incumbent.platform.database.connection.PoolExhaustedException;
import java.sql.SQLException;
import java.util.Optional;

/** Explains that a successful command does not control the next run of an {@code incumbent run --once} job. */
final class JobNotice {

    private static final String PAUSE_NOTICE =
            "Maintenance mode does not affect this job's next run, unless an invocation"
                    + " crashes. To suspend the job, disable it in the crontab or timer of every host.";

    private static final String CORDON_NOTICE =
            "A cordon does not affect this job's next run, because every invocation is a"
                    + " new instance. To exclude a host, disable the job in its crontab or timer.";

    private JobNotice() {}

    /** Returns the notice, if one applies. A failed query is ignored, because the command has already taken effect. */
    static Optional<String> after(Command command, CommandTable table) {
        try {
            return switch (command.action()) {
                // No notice after a crash: the next run then needs a failover, which maintenance mode does prevent.
                case PAUSE -> table.job().filter(job -> !job.termExpired()).map(_ -> PAUSE_NOTICE);
                case CORDON -> table.job().map(_ -> CORDON_NOTICE);
                case STEP_DOWN, TRANSFER, RESUME, UNCORDON -> Optional.empty();
            };
        } catch (SQLException | PoolExhaustedException _) {
            return Optional.empty();
        }
    }
}
