package io.incumbent.documentation;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.monitoring.AlertRules;
import java.time.Duration;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * Runs the code blocks of each guide on hosts with systemd, from the archive to the mail about an alert. Only the
 * passwords and the durations in the alerting rules differ from what a reader has. {@code KubernetesGuideTest} covers
 * the fifth guide.
 */
@Tag("guides")
@Execution(ExecutionMode.CONCURRENT)
@Timeout(900)
class GuidesTest {

    private static final String[] REPLICAS = {"host-1", "host-2"};
    private static final String MONITOR = "host-3";
    private static final String[] ALL = {"host-1", "host-2", MONITOR};
    private static final int ALERT_SPEEDUP = 10;
    private static final String SEND_LARGEST_GITHUB_PAYLOAD = """
            python3 -c 'print("[" + "0," * 12_499_998 + "0]")' >body
            signature=$(openssl dgst -sha256 -hmac 'WEBHOOK_SECRET' -r body | cut -d' ' -f1)
            curl -sS https://hooks.example.com/signals/github -H 'Content-Type: application/json' --data-binary @body \
              -H 'X-GitHub-Delivery: large' -H "X-Hub-Signature-256: sha256=$signature"
            """;

    @AutoClose
    private final GuideHosts hosts = new GuideHosts();

    @SuppressWarnings("NullAway.Init") // Each test calls install().
    private Guide guide;

    @AfterEach
    void everyBlockHasRun() {
        guide.assertFinished();
    }

    @Test
    void daemon() {
        install("daemon.md", ALL);
        hosts.run(guide.next("systemctl enable --now incumbent-run@bot"), REPLICAS);
        awaitOutput("incumbent status", MONITOR);
        hosts.run(guide.next("incumbent-observe"), MONITOR);
        startMonitoring();

        var program = "pgrep --uid bot --list-full --full '^python3 -m http.server'";
        var leader = awaitReplicaThatPrints(program, "3000");
        assertThat(hosts.output(program, other(leader))).isEmpty();
        assertThat(hosts.output("journalctl -u incumbent-run@bot", leader))
                .as("the requests of the health command in RUN_OPTIONS")
                .contains("GET / ");
        kill(leader, "IncumbentNoTakeover");
        await().until(() -> hosts.output(program, other(leader)), output -> output.contains("3000"));
        assertThat(hosts.output(program, leader)).isEmpty();
        awaitOutput("incumbent history", MONITOR);
        awaitMail("IncumbentNoTakeover");

        hosts.run(guide.next("systemctl start"), leader);
        awaitRecovery("incumbent status --config /etc/incumbent.env --group bot");
    }

    @Test
    void cronJob() {
        install("cron-job.md", ALL);
        hosts.run(guide.next("--crontab"), REPLICAS);
        hosts.run(guide.next("systemctl enable --now incumbent-cron"), REPLICAS);
        hosts.run(guide.next("incumbent-observe"), MONITOR);
        startMonitoring();
        awaitMail("IncumbentJobFailed");

        awaitOutput("incumbent logs export", MONITOR);
        hosts.run("touch /srv/orders.csv", REPLICAS);
        hosts.run(guide.next("incumbent jobs run export"), MONITOR);
        awaitMail("[RESOLVED] IncumbentJobFailed");

        var job = "pgrep --list-full --full '^sleep 40'";
        // The run must not end before it is killed.
        var leader = awaitReplicaThatPrints("pgrep --older 30 --exact sleep >/dev/null || " + job, "sleep");
        assertThat(hosts.output(job, other(leader))).isEmpty();
        hosts.run(guide.next("KILL"), leader);
        await().until(() -> hosts.output(job, other(leader)), output -> output.contains("sleep"));
        assertThat(hosts.output(job, leader)).isEmpty();
        var runs = "incumbent runs report --config /etc/incumbent.env";
        assertThat(hosts.output(runs, MONITOR)).contains("interrupted");
        // The subject of a mail omits the job's name if another job's alert is grouped with it.
        var alerts = "amtool --alertmanager.url=http://localhost:9093 alert query job_name=report";
        await().untilAsserted(() -> assertThat(hosts.output(alerts, MONITOR)).contains("IncumbentJobFailed"));
        hosts.run(guide.next("systemctl start"), leader);

        // The shutdown of the new leader waits for its run.
        hosts.run("systemctl stop incumbent-cron", other(leader));
        assertThat(hosts.output(runs, MONITOR)).containsOnlyOnce("interrupted");
        assertThat(hosts.output("journalctl -u incumbent-cron", other(leader))).contains("report sent");

        checkUnsupervisedJobIsKilled(leader);
    }

    /** The job kills Incumbent and its supervisor from a process group that is too new for the kill switch. */
    private void checkUnsupervisedJobIsKilled(String host) {
        hosts.run("""
                cat >/etc/incumbent/crontab <<'EOF'
                * * * * * root setsid sh -c "kill -9 $(systemctl show -P MainPID incumbent-cron) $PPID; exec sleep 999"
                EOF
                """, host);
        var restarts = "systemctl show -P NRestarts incumbent-cron";
        await().until(() -> hosts.output(restarts, host).strip(), count -> !count.equals("0"));
        hosts.run("systemctl stop incumbent-cron", host);
        assertThat(hosts.output("pgrep --full '^sleep 999'", host)).isEmpty();
    }

    @Test
    void session() {
        install("session.md", REPLICAS);
        hosts.run(guide.next("systemctl enable --now incumbent"), REPLICAS);
        hosts.run(guide.next("systemctl enable --now orders"), REPLICAS);
        awaitOutput("incumbent status", "host-2");
        startMonitoring();

        var recentWork = "journalctl -u orders --since -3s";
        var leader = awaitReplicaThatPrints(recentWork, "working");
        assertThat(hosts.output(recentWork, other(leader))).doesNotContain("working");
        kill(leader, "IncumbentNoTakeover");
        await().until(() -> hosts.output(recentWork, other(leader)), output -> output.contains("working"));
        awaitOutput("incumbent history", leader);
        awaitMail("IncumbentNoTakeover");

        hosts.run(guide.next("systemctl start"), leader);
        awaitRecovery("incumbent status");
    }

    @Test
    void webhooks() {
        install("webhooks.md", REPLICAS);
        hosts.run(guide.next("systemctl enable --now shop incumbent"), REPLICAS);
        var check = guide.next("incumbent check");
        awaitOutput("incumbent status", "host-2");
        await().untilAsserted(() -> assertThat(hosts.output(check, "host-1")).contains("failed: 0"));
        hosts.run(guide.next("systemctl restart nginx"), MONITOR);
        var response = hosts.output(guide.next("send-event event-1"), MONITOR);
        guide.awaitOutput(() -> response.replaceFirst(",\"term\":\\d+", "")); // Either instance may respond.
        awaitReplicaThatPrints("journalctl -u shop", "event-1");
        assertThat(hosts.output("send-event event-1", MONITOR)).contains("duplicate");
        startMonitoring();

        var leader = awaitReplicaThatPrints("curl -s -o /dev/null -w '%{http_code}' localhost:8080/leader", "200");
        kill(leader, "IncumbentNoTakeover");
        assertThat(hosts.output(guide.next("send-event event-2"), MONITOR)).contains("accepted");
        assertThat(awaitReplicaThatPrints("journalctl -u shop", "event-2")).isEqualTo(other(leader));
        awaitOutput("incumbent signals", other(leader));
        awaitMail("IncumbentNoTakeover");

        hosts.run(guide.next("systemctl start"), leader);
        awaitRecovery("incumbent status");
        // On a busy host, storing it outlasts the request. Like GitHub, the test does not send it again.
        var largeResponse = hosts.output(SEND_LARGEST_GITHUB_PAYLOAD, MONITOR);
        var signals = "incumbent signals --config /etc/incumbent-shop.env";
        await().untilAsserted(() -> assertThat(hosts.output(signals, other(leader)))
                .as("%s", largeResponse)
                .containsPattern("COMPLETED .* large "));

        replayEvent(other(leader));
        rotateSecret();
    }

    private void replayEvent(String leader) {
        awaitOutput("--where", leader);
        awaitOutput("--dry-run", leader);
        var result = hosts.output(guide.next("--reason"), leader);
        guide.awaitOutput(() -> result);
        var timesProcessed = "journalctl -u shop | grep -c 'received .*event-2'";
        await().untilAsserted(
                        () -> assertThat(hosts.output(timesProcessed, leader)).isEqualToIgnoringWhitespace("2"));
    }

    private void rotateSecret() {
        hosts.run("cp /usr/local/bin/send-event /usr/local/bin/send-with-old-secret", MONITOR);
        // GuideHosts replaces a placeholder only if it is the whole value.
        restartInTurn(guide.next("GITHUB_SECRETS").replace("WEBHOOK_SECRET,", "webhook-secret,"));
        assertThat(hosts.output("send-with-old-secret during", MONITOR)).contains("accepted");
        assertThat(hosts.output(guide.next("send-event event-3"), MONITOR)).contains("accepted");

        restartInTurn(guide.next("GITHUB_SECRET='NEW_SECRET'"));
        assertThat(hosts.output("send-event event-4", MONITOR)).contains("accepted");
        assertThat(hosts.output("send-with-old-secret after", MONITOR)).contains("\"status\":401");
        await().untilAsserted(() -> assertThat(hosts.output("incumbent status", "host-1"))
                .contains("Failed authentication", "does not match"));
    }

    private void restartInTurn(String block) {
        for (var host : REPLICAS) {
            hosts.run(block, host);
            await().until(() -> hosts.output("incumbent status", host).contains("1 standby is available"));
        }
    }

    /** Runs the first two steps, which all of these guides share. */
    private void install(String page, String... hostsWithSettings) {
        guide = new Guide(page);
        guide.next("make dist"); // make test SUITE=guides has built the archive.
        hosts.start();
        hosts.run(guide.next("tar -xzf"), ALL);
        hosts.runWithInput("admin-secret\ndatabase-$ecret\ndatabase-$ecret\n", guide.next("psql"), "host-1")
                .expectSuccess();
        var settings = guide.next("incumbent check");
        hosts.run(settings, hostsWithSettings);
        guide.awaitOutput(() -> hosts.output(settings, "host-1"));
    }

    /** Starts Prometheus and Alertmanager, and then shortens the minutes for which an alert is pending. */
    private void startMonitoring() {
        hosts.run(guide.next("prometheus.yml"), MONITOR);
        var accelerate = """
                cat >/opt/incumbent-*/deploy/prometheus/incumbent-rules.yaml
                sed -i 's/_interval: 15s/_interval: 1500ms/g' /etc/prometheus/prometheus.yml
                systemctl restart prometheus
                """;
        hosts.runWithInput(AlertRules.accelerated(ALERT_SPEEDUP), accelerate, MONITOR)
                .expectSuccess();
        awaitOutput("promtool query", MONITOR);
    }

    private void kill(String leader, String expectedAlert) {
        assertThat(hosts.mail()).doesNotContain(expectedAlert);
        hosts.run(guide.next("KILL"), leader);
    }

    private void awaitOutput(String command, String host) {
        var block = guide.next(command);
        guide.awaitOutput(() -> hosts.output(block, host));
    }

    private String awaitReplicaThatPrints(String command, String text) {
        Predicate<String> prints = host -> hosts.output(command, host).contains(text);
        return await().until(() -> Stream.of(REPLICAS).filter(prints).findAny().orElse(null), Objects::nonNull);
    }

    private void awaitMail(String alert) {
        await().untilAsserted(() -> assertThat(hosts.mail()).contains("To: on-call@example.com", alert));
    }

    private void awaitRecovery(String status) {
        await().untilAsserted(() -> assertThat(hosts.output(status, "host-1")).contains("1 standby is available"));
        awaitMail("[RESOLVED] IncumbentNoTakeover");
    }

    private static String other(String replica) {
        return replica.equals(REPLICAS[0]) ? REPLICAS[1] : REPLICAS[0];
    }

    /** Each poll starts processes, so frequent polling would starve the hosts. */
    private static ConditionFactory await() {
        return Awaitility.await().atMost(Guide.TIMEOUT).pollInterval(Duration.ofSeconds(2));
    }
}
