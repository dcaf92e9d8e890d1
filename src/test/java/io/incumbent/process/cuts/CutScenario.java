package io.incumbent.process.cuts;

import static io.incumbent.process.cuts.CutSteps.ALERT;
import static io.incumbent.process.cuts.CutSteps.ALERTS;
import static io.incumbent.process.cuts.CutSteps.ALLOW_RENEWALS;
import static io.incumbent.process.cuts.CutSteps.ALL_WORKERS;
import static io.incumbent.process.cuts.CutSteps.AS_CRON_LEADER;
import static io.incumbent.process.cuts.CutSteps.AS_CRON_STANDBY;
import static io.incumbent.process.cuts.CutSteps.AS_LEADER;
import static io.incumbent.process.cuts.CutSteps.AS_STANDBY;
import static io.incumbent.process.cuts.CutSteps.AS_STANDBY_WORKER;
import static io.incumbent.process.cuts.CutSteps.BLOCK_RENEWALS;
import static io.incumbent.process.cuts.CutSteps.CORDON_VICTIM;
import static io.incumbent.process.cuts.CutSteps.CRASHED_LEADER;
import static io.incumbent.process.cuts.CutSteps.CRON;
import static io.incumbent.process.cuts.CutSteps.CRON_FAILOVER;
import static io.incumbent.process.cuts.CutSteps.DELIVERED;
import static io.incumbent.process.cuts.CutSteps.EMPTY_SCHEMA;
import static io.incumbent.process.cuts.CutSteps.EXPIRE;
import static io.incumbent.process.cuts.CutSteps.EXPIRED_ALERT;
import static io.incumbent.process.cuts.CutSteps.FAILED_REQUEST;
import static io.incumbent.process.cuts.CutSteps.FAILING_PROGRAM;
import static io.incumbent.process.cuts.CutSteps.FAILOVER;
import static io.incumbent.process.cuts.CutSteps.FENCED_WRITE;
import static io.incumbent.process.cuts.CutSteps.FREQUENT_HEARTBEATS;
import static io.incumbent.process.cuts.CutSteps.HUGE_ALERT;
import static io.incumbent.process.cuts.CutSteps.HUGE_WEBHOOK;
import static io.incumbent.process.cuts.CutSteps.JOB;
import static io.incumbent.process.cuts.CutSteps.JOB_RUNS;
import static io.incumbent.process.cuts.CutSteps.LARGE_WEBHOOK;
import static io.incumbent.process.cuts.CutSteps.MIGRATE;
import static io.incumbent.process.cuts.CutSteps.MISSED_RUN;
import static io.incumbent.process.cuts.CutSteps.NOTHING;
import static io.incumbent.process.cuts.CutSteps.ORDERING_KEY;
import static io.incumbent.process.cuts.CutSteps.OTHER_GROUPS_JOB;
import static io.incumbent.process.cuts.CutSteps.POSTGRES_LEASE;
import static io.incumbent.process.cuts.CutSteps.PULL;
import static io.incumbent.process.cuts.CutSteps.PUSH;
import static io.incumbent.process.cuts.CutSteps.REPLAY;
import static io.incumbent.process.cuts.CutSteps.REQUEST_RUN;
import static io.incumbent.process.cuts.CutSteps.RETIRE;
import static io.incumbent.process.cuts.CutSteps.RETRY_DEAD;
import static io.incumbent.process.cuts.CutSteps.RIDE_THROUGH;
import static io.incumbent.process.cuts.CutSteps.SHORT_HISTORY;
import static io.incumbent.process.cuts.CutSteps.SHORT_RETENTION;
import static io.incumbent.process.cuts.CutSteps.SIGNALS_DELETED;
import static io.incumbent.process.cuts.CutSteps.START;
import static io.incumbent.process.cuts.CutSteps.STOP;
import static io.incumbent.process.cuts.CutSteps.SURVIVOR_LEADS;
import static io.incumbent.process.cuts.CutSteps.SWITCHOVER;
import static io.incumbent.process.cuts.CutSteps.TABLES_UNLOCKED;
import static io.incumbent.process.cuts.CutSteps.TAKES_OVER;
import static io.incumbent.process.cuts.CutSteps.WEBHOOK;
import static io.incumbent.process.cuts.CutSteps.post;
import static io.incumbent.process.cuts.CutSteps.pull;
import static io.incumbent.process.cuts.CutSteps.set;
import static io.incumbent.process.cuts.CutSteps.survivor;
import static io.incumbent.process.cuts.CutSteps.victim;

import io.incumbent.process.cuts.CutSteps.Action;
import io.incumbent.process.cuts.CutSteps.Step;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * The kinds of exchange with the stores. Each has a pattern that one of its requests contains, the initial state, the
 * step that makes the victim run it, and the progress that the other hosts must make after the cut.
 */
@SuppressWarnings("ImmutableEnumChecker") // Steps have no state.
enum CutScenario {
    REGISTRATION("INTO instance_metadata", SURVIVOR_LEADS, victim(START), SWITCHOVER),
    // Bid 0 only warms up the statements.
    CLAIM("INTO leadership .*victim-\\w+/[1-9]", AS_STANDBY, victim(TAKES_OVER), FAILOVER),
    FIRST_CLAIM("INTO leadership .*victim-\\w+/[1-9]", NOTHING, victim(START), SURVIVOR_LEADS),
    READ_BACK("pg_is_in_recovery\\(\\) AS granted", NOTHING, victim(START), SURVIVOR_LEADS),
    RENEWAL("SET renewed_at", AS_LEADER, NOTHING, FAILOVER),
    RELEASE("SET released_at.*victim-\\w+/[1-9]", AS_LEADER, victim(STOP), FAILOVER),
    CRASH_RELEASE(
            "SET released_at.*'crashed'",
            CRASHED_LEADER,
            victim(START),
            set("INSTANCE_RUNTIME_DIRECTORY", "").then(SURVIVOR_LEADS)),
    WORK_FAILURE("INTO work_failures[^;]*exit_code", NOTHING, victim(FAILING_PROGRAM), SURVIVOR_LEADS),
    HISTORY_RETENTION("DELETE FROM leadership_history", SHORT_HISTORY.then(AS_LEADER), NOTHING, FAILOVER),
    LEADER_HEARTBEAT("INTO instance_metadata", FREQUENT_HEARTBEATS.then(AS_LEADER), NOTHING, FAILOVER),
    STANDBY_HEARTBEAT("INTO instance_metadata", FREQUENT_HEARTBEATS.then(AS_STANDBY), NOTHING, SWITCHOVER),
    LEADER_POLL("AS cooldown_millis", AS_LEADER, NOTHING, FAILOVER),
    STANDBY_POLL(
            "AS cooldown_millis", AS_STANDBY, NOTHING, survivor(CORDON_VICTIM).then(SWITCHOVER)),

    POSTGRES_LEASE_BID("SET bid = \\$", POSTGRES_LEASE, victim(START), SURVIVOR_LEADS),
    POSTGRES_LEASE_RENEWAL("SET bid = \\$", POSTGRES_LEASE.then(AS_LEADER), NOTHING, FAILOVER),
    POSTGRES_LEASE_POLL("UPDATE leadership_lease", POSTGRES_LEASE.then(AS_STANDBY), NOTHING, SWITCHOVER),
    POSTGRES_LEASE_RELEASE("SET bid = NULL", POSTGRES_LEASE.then(AS_LEADER), victim(STOP), FAILOVER),
    POSTGRES_LEASE_MESSAGE("SET notifications", POSTGRES_LEASE.then(AS_LEADER), victim(STOP), FAILOVER),
    REDIS_LEASE_BID("local bid, ttl", NOTHING, victim(START), SURVIVOR_LEADS),
    REDIS_LEASE_RENEWAL("local bid, ttl", AS_LEADER, NOTHING, FAILOVER),
    REDIS_LEASE_RELEASE("local bid, channel", AS_LEADER, victim(STOP), FAILOVER),
    REDIS_CONSENT_REQUEST(
            "local bid, request", RIDE_THROUGH.then(AS_LEADER), BLOCK_RENEWALS, ALLOW_RENEWALS.then(FAILOVER)),
    REDIS_CONSENT_MAILBOX(
            "local reply, max_replies", RIDE_THROUGH.then(AS_STANDBY), BLOCK_RENEWALS, ALLOW_RENEWALS.then(SWITCHOVER)),
    REDIS_MESSAGE("local message", AS_LEADER, victim(STOP), FAILOVER),

    LEADER_INTAKE("INTO signals", PUSH.then(AS_LEADER), WEBHOOK, DELIVERED),
    STANDBY_INTAKE(
            "INTO signals", PUSH.then(set("SIGNALS_STANDBY_POLICY", "store")).then(AS_STANDBY), WEBHOOK, DELIVERED),
    HUGE_INTAKE("INTO signals", PUSH.then(AS_LEADER), HUGE_WEBHOOK, DELIVERED),
    HUGE_RESEND_MATCHING("INTO signal_requests", PUSH.then(ALERTS).then(AS_STANDBY), HUGE_ALERT, DELIVERED),
    RESEND_MATCHING("INTO signal_requests", PUSH.then(ALERTS).then(AS_STANDBY), ALERT, DELIVERED),
    RESEND_CONFIRMATION("SET confirmed", PUSH.then(ALERTS).then(AS_STANDBY), ALERT, DELIVERED),
    MATCHED_CONFIRMATION(
            "r SET confirmed", PUSH.then(AS_LEADER).then(victim(WEBHOOK)).then(FAILED_REQUEST), WEBHOOK, DELIVERED),
    ORDERED_ARRIVAL("incumbent arrivals", PUSH.then(ALERTS).then(AS_STANDBY), ALERT, DELIVERED),
    SCHEDULE("INTO signals", PUSH.then(MISSED_RUN), START, DELIVERED),

    DELIVERY_CLAIM("SET status = 'PROCESSING'", PUSH.then(AS_LEADER), LARGE_WEBHOOK, DELIVERED),
    DELIVERY_READ("\\bs\\.body(,| FROM)", PUSH.then(AS_LEADER), HUGE_WEBHOOK, DELIVERED),
    DELIVERY_COMPLETION("SET status = 'COMPLETED'", PUSH.then(AS_LEADER), WEBHOOK, DELIVERED),
    COMPLETION_IN_CLAIM(
            "SET status = 'COMPLETED'.*SET status = 'PROCESSING'",
            PUSH.then(ORDERING_KEY).then(AS_LEADER),
            WEBHOOK,
            DELIVERED),
    SIGNAL_EXPIRY("SET status = 'DEAD'", EXPIRED_ALERT, victim(EXPIRE), survivor(EXPIRE)),
    SIGNAL_RETENTION(
            "DELETE FROM signals",
            PUSH.then(SHORT_RETENTION).then(AS_LEADER).then(victim(WEBHOOK)),
            NOTHING,
            FAILOVER.then(SIGNALS_DELETED)),
    PULL_CLAIM("SET status = 'PROCESSING'", AS_LEADER.then(victim(LARGE_WEBHOOK)), PULL, DELIVERED),
    STANDBY_PULL_CLAIM(
            "SET status = 'PROCESSING'", ALL_WORKERS.then(AS_STANDBY).then(survivor(LARGE_WEBHOOK)), PULL, DELIVERED),
    PULL_COMPLETION("SET status = 'COMPLETED'", AS_STANDBY_WORKER, PULL, DELIVERED),
    PULL_EXTENSION(
            "SET due_at = greatest",
            AS_STANDBY_WORKER,
            victim(pull("extend", ", \"leaseSeconds\": 4")),
            survivor(PULL)),
    PULL_FAILURE(
            "SET status = CASE", AS_STANDBY_WORKER, victim(pull("fail", ", \"retryAfterSeconds\": 1")), survivor(PULL)),

    STEP_DOWN("INTO leadership_orders", AS_STANDBY, victim(post("/leadership/step-down", "{}")), SWITCHOVER),
    PAUSE(
            "SET paused_by",
            AS_STANDBY,
            post("/leadership/pause", "{}"),
            survivor(post("/leadership/resume", "{}")).then(SWITCHOVER)),
    CORDON("INTO leadership_orders", AS_STANDBY, CORDON_VICTIM, SWITCHOVER),
    QUEUE_PAUSE("INTO delivery_pauses", AS_STANDBY, post("/queue/pause", "{}"), survivor(post("/queue/resume", "{}"))),
    QUEUE_RETRY(
            "SET status = 'QUEUED'",
            AS_STANDBY_WORKER.then(survivor(pull("fail", ", \"dead\": true"))),
            RETRY_DEAD,
            survivor(PULL)),
    QUEUE_BEGINNING("INTO signal_operations", AS_STANDBY_WORKER.then(survivor(PULL)), REPLAY, survivor(PULL)),
    QUEUE_SELECTION("INTO selected_signals", AS_STANDBY_WORKER.then(survivor(PULL)), REPLAY, survivor(PULL)),
    QUEUE_REPLAY("SET status = 'QUEUED'", AS_STANDBY_WORKER.then(survivor(PULL)), REPLAY, survivor(PULL)),
    QUEUE_DELETE(
            "SET status = 'DELETED'", AS_STANDBY_WORKER, post("/queue/delete", "{\"status\": \"QUEUED\"}"), NOTHING),
    RETIREMENT(
            "DELETE FROM leadership_jobs",
            survivor(JOB),
            victim(RETIRE),
            survivor(OTHER_GROUPS_JOB).then(survivor(JOB))),

    JOB_REGISTRATION("INTO leadership_jobs", NOTHING, JOB, NOTHING),
    JOB_START("SET run_started_at", NOTHING, JOB, NOTHING),
    JOB_RESULT("SET run_ended_at", NOTHING, JOB, NOTHING),
    OTHER_GROUPS_JOB_CLAIM("INTO leadership ", SURVIVOR_LEADS, victim(OTHER_GROUPS_JOB), SWITCHOVER),

    CRONTAB_REGISTRATION("INTO schedule_hosts", NOTHING, CRON, JOB_RUNS),
    CRONTAB_TAKEOVER("lost its leadership", NOTHING, CRON, JOB_RUNS),
    CRONTAB_RECONCILIATION("SET retired_at = clock", NOTHING, CRON, JOB_RUNS),
    CRONTAB_START("INTO job_runs AS r", AS_CRON_LEADER, REQUEST_RUN, CRON_FAILOVER),
    CRONTAB_OUTPUT("INTO job_outputs", AS_CRON_LEADER, REQUEST_RUN, CRON_FAILOVER),
    CRONTAB_RESULT("SET result = given.result", AS_CRON_LEADER, REQUEST_RUN, CRON_FAILOVER),
    CRONTAB_COMMAND("SET suspended_until", AS_CRON_STANDBY, post("/jobs/job/suspend", "{\"reason\": \"x\"}"), JOB_RUNS),
    RUN_RETENTION("DELETE FROM schedule_hosts", SHORT_HISTORY.then(AS_LEADER), NOTHING, FAILOVER),

    MIGRATION_LOCK("pg_try_advisory_lock\\(", EMPTY_SCHEMA, MIGRATE, NOTHING),
    MIGRATION("CREATE TABLE signals", EMPTY_SCHEMA, MIGRATE, NOTHING),
    // Running instances cannot terminate the owner's session, so the server must end it without help.
    MIGRATION_ALONE("CREATE TABLE signals", EMPTY_SCHEMA, victim(MIGRATE), TABLES_UNLOCKED),
    MIGRATION_AT_STARTUP("CREATE TABLE signals", EMPTY_SCHEMA, victim(START), SURVIVOR_LEADS),

    FENCED_WRITE_WITH_LEADER(
            "INTO application", AS_LEADER, victim(FENCED_WRITE), FAILOVER.then(survivor(FENCED_WRITE))),
    FENCED_WRITE_ALONE(
            "INTO application", SURVIVOR_LEADS, victim(FENCED_WRITE), SWITCHOVER.then(survivor(FENCED_WRITE)));

    private final Pattern pattern;
    final Step setup;
    final Step trigger;
    final Step progress;

    CutScenario(String pattern, Step setup, Step trigger, Step progress) {
        this.pattern = Pattern.compile(pattern, Pattern.DOTALL);
        this.setup = setup;
        this.trigger = trigger;
        this.progress = progress;
    }

    /** The victim vanishes during the action, and the survivor must be able to repeat it. */
    CutScenario(String pattern, Step setup, Action action, Step furtherProgress) {
        this(pattern, setup, victim(action), survivor(action).then(furtherProgress));
    }

    /** Recognizes the exchange by a request. A dispatcher also polls an empty queue, which does not count. */
    Predicate<String> marker(CutGroup group) {
        boolean needsSignal = this == DELIVERY_CLAIM || this == DELIVERY_READ;
        return request -> pattern.matcher(request).find()
                && !(needsSignal
                        && group.sql("SELECT 1 FROM deliveries WHERE finished_at IS NULL")
                                .isEmpty());
    }

    boolean usesRedis() {
        return name().startsWith("REDIS_");
    }
}
