package io.incumbent.webhook.dispatch;

import io.incumbent.platform.database.driver.PostgresFailure;
import io.incumbent.platform.logging.Log;
import io.incumbent.platform.logging.LogMessage;
import io.incumbent.platform.logging.OutageLog;
import java.util.function.Function;

/**
 * Creates an {@link OutageLog} for each database operation of a dispatcher.
 *
 * @param describeError describes a database error in one line, without secrets
 */
record OutageLogs(Function<Throwable, LogMessage> describeError) {

    private static final Log LOG = Log.ofPackage(OutageLogs.class);

    OutageLog create(String operation) {
        return new OutageLog(
                LOG,
                PostgresFailure::of,
                cause -> LogMessage.of(operation + " failed; retrying: ").append(describeError.apply(cause)),
                operation + " succeeded after earlier failures");
    }
}
