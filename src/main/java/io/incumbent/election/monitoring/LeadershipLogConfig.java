package io.incumbent.election.monitoring;

import io.smallrye.config.ConfigMapping;
import io.smallrye.config.WithDefault;
import java.util.Optional;
import org.jboss.logging.Logger.Level;

/** Settings for the log format and for the level at which leadership changes are logged. */
@ConfigMapping(prefix = "incumbent.log")
public interface LeadershipLogConfig {

    /**
     * The level at which an instance logs that it has gained or lost leadership. If unset, the levels are ERROR and
     * FATAL.
     */
    Optional<Level> leadershipLevel();

    /**
     * Whether to write each log line as a JSON object, which is two to three times as large.
     *
     * @implNote {@code application.properties} copies this value to {@code quarkus.log.console.json.enabled}.
     */
    @WithDefault("false")
    boolean json();
}
