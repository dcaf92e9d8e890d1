package io.incumbent.app;

import io.incumbent.app.startup.ExitMessage;
import io.incumbent.election.WorkKind;
import io.incumbent.election.eligibility.ApplicationConfig;
import io.incumbent.election.protocol.Timing;
import io.incumbent.platform.database.schema.DatabaseSetup;
import io.incumbent.run.Notices;
import io.incumbent.run.cron.CronSetup;
import io.incumbent.run.options.ProgramOptions;
import io.smallrye.common.annotation.Identifier;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.util.Optional;

/** Provides what a lower layer needs from a higher one, so that it does not depend on that layer. */
@Singleton
class Wiring {

    @Produces
    @Identifier(DatabaseSetup.LEADERSHIP_VALIDITY)
    Duration leadershipValidity(Timing timing) {
        return timing.trust();
    }

    @Produces
    @Identifier(DatabaseSetup.RENEWAL_TIMEOUT)
    Duration renewalTimeout(Timing timing) {
        return timing.callTimeout();
    }

    @Produces
    WorkKind workKind(Optional<ProgramOptions> program, Optional<CronSetup> cron, ApplicationConfig application) {
        if (cron.isPresent()) {
            return WorkKind.PROGRAM;
        }
        if (program.isPresent()) {
            return program.get().once() ? WorkKind.JOB : WorkKind.PROGRAM;
        }
        return application.socket().isPresent() ? WorkKind.SESSION : WorkKind.NONE;
    }

    /** Prints notices in the same format as the warnings at startup. */
    @Produces
    @Singleton
    Notices notices() {
        return ExitMessage::printWarning;
    }
}
