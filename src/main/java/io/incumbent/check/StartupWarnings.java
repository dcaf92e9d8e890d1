package io.incumbent.check;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Level;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jboss.logmanager.ExtHandler;
import org.jboss.logmanager.ExtLogRecord;
import org.jboss.logmanager.LogContext;
import org.jboss.logmanager.Logger;

/** Collects the warnings about settings that are logged while Quarkus starts, so that the report can include them. */
public final class StartupWarnings extends ExtHandler {

    /** Excludes JwtVerifier, which loads the signing keys in the background, because a separate check covers them. */
    private static final Pattern CATEGORY =
            Pattern.compile("io\\.quarkus\\.config|io\\.incumbent\\.(?!.*JwtVerifier).*");

    private final List<String> warnings = new CopyOnWriteArrayList<>();

    private StartupWarnings() {}

    /** Starts collecting. Call this before Quarkus starts. */
    public static void install() {
        rootLogger().addHandler(new StartupWarnings());
    }

    public static List<String> collected() {
        return Stream.of(rootLogger().getHandlers())
                .flatMap(handler -> handler instanceof StartupWarnings found ? found.warnings.stream() : Stream.empty())
                .distinct()
                .toList();
    }

    @Override
    @SuppressWarnings("deprecation") // The replacement is a formatter, which would add nothing here.
    protected void doPublish(ExtLogRecord record) {
        if (record.getLevel().intValue() >= Level.WARNING.intValue()
                && CATEGORY.matcher(String.valueOf(record.getLoggerName())).matches()) {
            warnings.add(record.getFormattedMessage());
        }
    }

    private static Logger rootLogger() {
        return LogContext.getLogContext().getLogger("");
    }
}
