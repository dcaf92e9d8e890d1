package io.incumbent.run.cron;

import io.incumbent.election.ElectionProperties;
import io.incumbent.election.Leadership;
import io.incumbent.election.LeadershipEvents;
import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.database.connection.ConnectionPool;
import io.incumbent.platform.loop.Loops;
import io.incumbent.platform.time.Ticker;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;
import java.util.Optional;
import org.eclipse.microprofile.config.Config;

/** Provides the service of {@code incumbent cron}, which is empty for every other command. */
@Singleton
class CronBeans {

    @Produces
    @Singleton
    Optional<CronService> service(
            Optional<CronSetup> setup,
            Leadership leadership,
            LeadershipEvents events,
            ElectionProperties election,
            ConnectionPool connections,
            InstanceIdentity identity,
            Ticker ticker,
            Loops loops,
            Config config) {
        return setup.map(
                it -> new CronService(it, leadership, events, election, connections, identity, ticker, loops, config));
    }
}
