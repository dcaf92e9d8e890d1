package io.incumbent.election.wiring;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.election.monitoring.LeaderlessMonitor;
import io.incumbent.election.protocol.Role;
import io.incumbent.platform.config.TestConfig;
import io.incumbent.platform.logging.LogCapture;
import io.incumbent.stores.NeedsServers;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests a database whose row-level security policy lets instances read the leadership row but not write it. */
@Timeout(120)
@NeedsServers
class RejectedClaimsTest {

    @Test
    void reportsDatabaseThatRejectsEveryClaim() throws InterruptedException {
        try (var testBed = new ElectionTestBed(
                        TestConfig.merged(TestConfig.QUICK, Map.of("incumbent.election.ttl", "4s")));
                var log = new LogCapture(LeaderlessMonitor.class)) {
            testBed.execute("""
                    CREATE ROLE instance;
                    GRANT ALL ON ALL TABLES IN SCHEMA public TO instance;
                    ALTER TABLE leadership ENABLE ROW LEVEL SECURITY;
                    CREATE POLICY look ON leadership FOR SELECT USING (true)
                    """);
            // The default test user bypasses all policies.
            testBed.connectThrough(url -> url + "?options=-c%20role%3Dinstance");
            var instance = testBed.start(1).getFirst();

            log.awaitLine("waitingFor=");
            assertThat(log.lines()).singleElement().asString().contains("database_unreachable", "row-security");

            testBed.execute("CREATE POLICY lead ON leadership USING (true)");
            instance.transitions().awaitRole(Role.Leader.class);
        }
    }
}
