import java.sql.Connection;
import java.sql.DriverManager;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/**
 * Runs a scheduled job on only one of several replicas. Usage: java Scheduler.java PORT JDBC_URL
 *
 * <p>The PostgreSQL JDBC driver must be on the class path. Java finds {@link Leader} automatically if it is in the
 * same directory.
 */
public class Scheduler {

    /** The election group of the instances. */
    static final String GROUP = "shop";

    interface Job {
        void run(Connection connection) throws Exception;
    }

    final Leader leader;
    final String jdbcUrl;

    Scheduler(String port, String jdbcUrl) {
        this.leader = new Leader(port);
        this.jdbcUrl = jdbcUrl;
    }

    // With ShedLock, this method would be annotated as follows:
    //     @Scheduled(fixedRate = 1000)
    //     @SchedulerLock(name = "restock", lockAtMostFor = "1m")
    static void restock(Connection connection) throws Exception {
        try (var update = connection.createStatement()) {
            update.executeUpdate("UPDATE shop.stock SET amount = amount + 1 WHERE item = 'lamp'");
        }
    }

    /** Replaces the lock with a fenced transaction, which commits only if the term is still current. */
    void runFenced(long term, Job job) {
        try (var connection = DriverManager.getConnection(jdbcUrl);
                var fence = connection.prepareStatement("SELECT incumbent.incumbent_fence(?, ?)")) {
            connection.setAutoCommit(false);
            job.run(connection);
            // Call the fence last. It protects the earlier writes too, and allows only 2 seconds until the commit.
            fence.setString(1, GROUP);
            fence.setLong(2, term);
            fence.execute();
            connection.commit();
            System.out.println("job completed (term " + term + ")");
        } catch (Exception e) { // An uncaught exception would cancel all future runs.
            System.out.println("job failed: " + e.getMessage());
        }
    }

    void runIfLeader(Job job) {
        leader.term().ifPresentOrElse(term -> runFenced(term, job), () -> System.out.println("standing by"));
    }

    public static void main(String[] args) {
        var scheduler = new Scheduler(args[0], args[1]);
        Executors.newSingleThreadScheduledExecutor()
                .scheduleAtFixedRate(() -> scheduler.runIfLeader(Scheduler::restock), 0, 1, TimeUnit.SECONDS);
    }
}
