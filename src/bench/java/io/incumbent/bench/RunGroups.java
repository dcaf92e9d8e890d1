package io.incumbent.bench;

import io.incumbent.platform.database.sql.Sql;
import io.incumbent.process.InstanceProcess;
import io.incumbent.stores.ProcessGroup;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Election groups that each consist of two instances of {@code incumbent run -- sleep 1000}. */
final class RunGroups {

    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

    private record Member(String group, String name, InstanceProcess process) {

        Stream<ProcessHandle> handle() {
            return ProcessHandle.of(process.pid()).stream();
        }

        Stream<ProcessHandle> programs() {
            return handle().flatMap(ProcessHandle::descendants).filter(RunGroups::isProgram);
        }
    }

    private record Program(String group, ProcessHandle process) {}

    private final List<Member> members = new ArrayList<>();
    private final List<Program> programsOfKilledLeaders = new ArrayList<>();
    private final int groups;
    private final Connection database;

    private RunGroups(int groups, Connection database) {
        this.groups = groups;
        this.database = database;
    }

    /** Starts all instances without waiting for any of them. */
    static RunGroups start(
            ProcessGroup processes, Path program, Map<String, String> environment, int groups, Connection database)
            throws IOException {
        var started = new RunGroups(groups, database);
        for (int i = 0; i < 2 * groups; i++) {
            var group = "group" + i / 2;
            var name = "instance" + i;
            var settings = new HashMap<>(environment);
            settings.put("INCUMBENT_ELECTION_GROUP", group);
            settings.put("INCUMBENT_INSTANCE_NAME", name);
            var log = processes.directory().resolve(name + ".log");
            var launch = new InstanceProcess.Launch(
                    program, 0, 0, settings, log, List.of("run", "--", "sleep", "1000"), List.of());
            started.members.add(new Member(group, name, InstanceProcess.start(processes, launch)));
        }
        return started;
    }

    /**
     * Waits until all instances have registered and each group's leader runs the program.
     *
     * @throws IllegalStateException if an instance exits, a group runs two programs, or the wait times out
     */
    void awaitOneProgramPerGroup() throws SQLException, InterruptedException {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        for (var problem = findProblem(); problem.isPresent(); problem = findProblem()) {
            if (System.nanoTime() - deadline > 0) {
                throw new IllegalStateException(problem.get());
            }
            Thread.sleep(POLL_INTERVAL);
        }
    }

    private Optional<String> findProblem() throws SQLException {
        for (var member : members) {
            if (!member.process().isAlive()) {
                throw new IllegalStateException(
                        member.name() + " exited:\n" + member.process().logTail(20));
            }
        }
        if (!Sql.queryOne(database, "SELECT to_regclass('instances') IS NOT NULL", row -> row.getBoolean(1))) {
            return Optional.of("the database has not been set up:\n"
                    + members.getFirst().process().logTail(20));
        }
        var registered = Sql.query(database, "SELECT name FROM instances", row -> row.getString(1));
        var leaders = leaderNames();
        var programs = new ArrayList<>(programsOfKilledLeaders);
        Optional<String> problem = Optional.empty();
        for (var member : members) {
            var own = member.programs().toList();
            own.forEach(process -> programs.add(new Program(member.group(), process)));
            if (!registered.contains(member.name()) || own.size() != (leaders.contains(member.name()) ? 1 : 0)) {
                problem = Optional.of(
                        member.name() + " is not ready:\n" + member.process().logTail(20));
            }
        }
        var running = programs.stream()
                .filter(program -> isProgram(program.process()))
                .map(Program::group)
                .toList();
        if (running.stream().distinct().count() < running.size()) {
            throw new IllegalStateException("a group runs its program twice: " + running);
        }
        int count = select(true).size();
        return count == groups ? problem : problem.or(() -> Optional.of("only " + count + " groups have a leader"));
    }

    /** A process that has exited has no command, even if it has not been reaped yet. */
    private static boolean isProgram(ProcessHandle process) {
        var info = process.info();
        return info.arguments().map(List::of).equals(Optional.of(List.of("1000")));
    }

    private List<String> leaderNames() throws SQLException {
        return Sql.query(database, "SELECT name FROM instances WHERE is_leader", row -> row.getString(1));
    }

    private List<Member> select(boolean leader) throws SQLException {
        var leaders = leaderNames();
        return members.stream()
                .filter(member -> leaders.contains(member.name()) == leader)
                .toList();
    }

    List<Long> terms() throws SQLException {
        return Sql.query(database, "SELECT term FROM leadership ORDER BY group_name", row -> row.getLong(1));
    }

    List<ProcessHandle> leaders() throws SQLException {
        return select(true).stream().flatMap(Member::handle).toList();
    }

    List<ProcessHandle> standbys() throws SQLException {
        return select(false).stream().flatMap(Member::handle).toList();
    }

    /** Returns the helper processes that the instances have started in addition to their programs. */
    List<ProcessHandle> supervisors() {
        return members.stream()
                .flatMap(Member::handle)
                .flatMap(ProcessHandle::descendants)
                .filter(process -> !isProgram(process))
                .toList();
    }

    /** Sends SIGKILL to the leader of every group. */
    void killLeaders() throws SQLException {
        var leaders = select(true);
        for (var leader : leaders) {
            leader.programs().forEach(process -> programsOfKilledLeaders.add(new Program(leader.group(), process)));
        }
        leaders.forEach(leader -> leader.process().kill());
        members.removeAll(leaders);
    }
}
