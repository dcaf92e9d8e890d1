package io.incumbent.schedule;

import io.incumbent.election.FenceException;
import io.incumbent.election.Leadership;
import io.incumbent.election.Term;
import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.database.connection.ConnectionPool;
import io.incumbent.platform.database.connection.PoolExhaustedException;
import io.incumbent.platform.logging.Causes;
import io.incumbent.platform.logging.Log;
import io.incumbent.platform.logging.LogMessage;
import io.incumbent.platform.logging.LogRateLimiter;
import io.incumbent.platform.logging.LogText;
import io.incumbent.platform.time.Deadline;
import io.incumbent.platform.time.Ticker;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.apache.commons.lang3.compare.ComparableUtils;

/**
 * Starts the due runs of one {@link TaskRunner} while this instance is the leader. Every instance also registers its
 * tasks, so that the status can compare the hosts. A single thread calls {@link #step}, and uses one connection at a
 * time, however many tasks there are.
 */
public final class Scheduler {

    /** How long before their time runs are announced to the runner. */
    public static final Duration LEAD_TIME = Duration.ofSeconds(10);

    /** The longest wait between two steps. A step that has nothing to do only reads memory. */
    private static final Duration MAX_WAIT = Duration.ofMillis(200);

    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

    /** Repairs a registration that was lost, for example because the database was restored. */
    private static final Duration REFRESH_INTERVAL = Duration.ofSeconds(30);

    /** Routine statements are postponed this long before a run, so that they cannot delay it. */
    private static final Duration QUIET_TIME = Duration.ofMillis(150);

    private final TaskRunner runner;
    private final Leadership leadership;
    private final ConnectionPool connections;
    private final InstanceIdentity identity;
    private final Ticker ticker;
    private final Log log;
    private final ScheduleTable table;
    private final Agenda agenda = new Agenda();
    private final Firing firing;
    private final LogRateLimiter failureLimit;

    /** How often the leader reads PostgreSQL's clock, and looks for the manual runs of jobs. */
    private final Duration pollInterval;

    private Optional<TaskList> loaded = Optional.empty();
    private List<Task> ofOtherHosts = List.of();
    private Optional<Term> currentTerm = Optional.empty();
    private Optional<String> reconciledCrontabs = Optional.empty();
    private boolean isRegistered;
    private Deadline nextRefresh;
    private Deadline nextPoll;

    public Scheduler(
            TaskRunner runner,
            Leadership leadership,
            ConnectionPool connections,
            InstanceIdentity identity,
            Ticker ticker,
            Log log) {
        this.runner = runner;
        this.leadership = leadership;
        this.connections = connections;
        this.identity = identity;
        this.ticker = ticker;
        this.log = log;
        this.table = new ScheduleTable(identity, runner.kind());
        this.firing = new Firing(leadership, table, runner, agenda, ticker, log);
        this.failureLimit = new LogRateLimiter(Duration.ofMinutes(1), ticker::nanos);
        this.pollInterval = hasJobs() ? Duration.ofMillis(500) : Duration.ofMinutes(1);
        this.nextRefresh = new Deadline(ticker.nanos());
        this.nextPoll = nextRefresh;
    }

    /** Does whatever is due, and returns how long to wait before the next call. */
    public Duration step() {
        var tasks = load();
        var term = leadership.term();
        if (term.isEmpty()) {
            currentTerm = Optional.empty();
            runner.expect(0, Optional.empty());
        }
        if (!identity.isRegistered()) {
            return MAX_WAIT;
        }
        try {
            if (term.isPresent()) {
                return lead(term.get(), tasks);
            }
            if (!isRegistered || nextRefresh.hasPassed(ticker.nanos())) {
                register(tasks);
            }
            return MAX_WAIT;
        } catch (SQLException | FenceException | PoolExhaustedException e) {
            if (failureLimit.shouldLog("store")) {
                var cause = Causes.of(e).filter(SQLException.class::isInstance).findFirst();
                log.warn(LogMessage.of("the scheduler cannot use PostgreSQL; retrying")
                        .append(": " + LogText.detail(Causes.message(cause.orElse(e)))));
            }
            return RETRY_DELAY;
        }
    }

    private TaskList load() {
        var tasks = runner.tasks();
        if (!loaded.equals(Optional.of(tasks))) {
            loaded = Optional.of(tasks);
            isRegistered = false;
            agenda.setTasks(tasks.tasks(), ofOtherHosts, ticker.nanos());
        }
        return tasks;
    }

    private void register(TaskList tasks) throws SQLException {
        connections.withConnection(connection -> {
            long now = ticker.nanos();
            return table.register(connection, tasks, task -> agenda.registrationDelay(task, now));
        });
        agenda.markRegistered();
        isRegistered = true;
        reconciledCrontabs = Optional.empty();
        nextRefresh = Deadline.after(REFRESH_INTERVAL, ticker.nanos());
    }

    private Duration lead(Term term, TaskList tasks) throws SQLException {
        if (!currentTerm.equals(Optional.of(term)) && !takeOver(term, tasks)) {
            return MAX_WAIT;
        }
        if (!isRegistered) {
            register(tasks);
        }
        var due = agenda.dueBy(ticker.nanos());
        if (!due.isEmpty() && !firing.fire(term, due)) {
            return MAX_WAIT;
        }
        if (nextPoll.hasPassed(ticker.nanos()) && timeUntilNextRun().compareTo(QUIET_TIME) > 0) {
            if (nextRefresh.hasPassed(ticker.nanos())) {
                register(tasks);
            }
            poll(tasks);
        }
        long now = ticker.nanos();
        runner.expect(agenda.dueBy(now + LEAD_TIME.toNanos()).size(), agenda.next(now));
        return ComparableUtils.min(timeUntilNextRun(), MAX_WAIT);
    }

    private Duration timeUntilNextRun() {
        long now = ticker.nanos();
        return agenda.next(now).map(next -> next.remaining(now)).orElse(Deadline.MAX_DELAY);
    }

    private boolean takeOver(Term term, TaskList tasks) throws SQLException {
        register(tasks); // The previous leader may have retired a job while this instance was cut off.
        if (hasJobs()) {
            var result = leadership.runFenced(table::interruptEarlierRuns);
            if (result.committed().isEmpty()) {
                return false;
            }
        }
        currentTerm = Optional.of(term);
        ofOtherHosts = List.of();
        agenda.setTasks(tasks.tasks(), ofOtherHosts, ticker.nanos());
        agenda.makeAllDue();
        nextPoll = new Deadline(ticker.nanos());
        return true;
    }

    private void poll(TaskList tasks) throws SQLException {
        var poll = connections.withConnection(table::poll);
        agenda.setClock(poll.now(), ticker.nanos());
        nextPoll = Deadline.after(pollInterval, ticker.nanos());
        if (!hasJobs()) {
            return;
        }
        if (!reconciledCrontabs.equals(Optional.of(poll.crontabs()))) {
            var others = leadership.runFenced((connection, _) -> table.reconcile(connection, tasks.tasks()));
            others.committed().ifPresent(found -> {
                ofOtherHosts = found;
                reconciledCrontabs = Optional.of(poll.crontabs());
                agenda.setTasks(tasks.tasks(), found, ticker.nanos());
            });
        }
        agenda.makeDue(poll.pending());
    }

    private boolean hasJobs() {
        return runner.kind() == TaskKind.CRON;
    }
}
