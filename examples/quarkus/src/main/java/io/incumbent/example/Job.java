package io.incumbent.example;

import io.incumbent.client.Term;
import io.incumbent.quarkus.LeaderOnly;
import io.quarkus.scheduler.Scheduled;
import jakarta.inject.Singleton;
import java.time.Duration;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/** A scheduled job that runs on only one replica. A handover waits for the current run. */
@Singleton
class Job {

    private final Duration duration;
    private final String host;

    Job(
            @ConfigProperty(name = "job.duration") Duration duration,
            @ConfigProperty(name = "HOSTNAME", defaultValue = "localhost") String host) {
        this.duration = duration;
        this.host = host;
    }

    @LeaderOnly
    @Scheduled(every = "${job.interval}")
    void run() throws InterruptedException {
        print("started");
        try {
            Thread.sleep(duration.toMillis());
        } finally {
            print("ended");
        }
    }

    private void print(String event) {
        System.out.println("job " + event + " term=" + Term.current().number() + " host=" + host + " at="
                + System.currentTimeMillis());
    }
}
