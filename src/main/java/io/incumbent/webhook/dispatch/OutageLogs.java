package io.incumbent.webhook.dispatch;

import io.incumbent.platform.database.driver.PostgresFailure;
import io.incumbent.platform.logging.Log;
import io.incumbent.platform.logging.LogMessage;
import io.incumbent.platform.logging.OutageLog;
import java.util.function.Function;

/** Creates an {@link OutageLog} for each database operation of a dispatcher. */
final class OutageLogs {

    private static final Log LOG = Log.ofPackage(OutageLogs.class);

    private final Function<Throwable, LogMessage> describeError;

    /** @param describeError describes a database error in one line, without secrets */
    OutageLogs(Function<Throwable, LogMessage> describeError) {
        this.describeError = describeError;
    }

    OutageLog create(String operation) {
        return new OutageLog(
                LOG,
                PostgresFailure::of,
                cause -> LogMessage.of(operation + " failed; retrying: ").append(describeError.apply(cause)),
                operation + " succeeded after earlier failures");
    }
}
