package io.incumbent.election.simulation;

import java.util.List;

/** The work that the instances of a run supervise, and how it fails on a broken host. */
enum Workload {
    NONE,
    /** Sessions that suffer random faults, but fail on no host in particular. */
    SESSION,
    /** A session whose process exits, both when its work fails and when it has been told to stop. */
    CRASHING_SESSION,
    FREEZING_SESSION,
    /** A session that sends {@code FAILED} and stays attached. */
    REPORTING_SESSION,
    /** {@code incumbent run} under a process manager, which restarts it with the same name and a new ID. */
    PROGRAM,
    /** {@code incumbent run --restart}. */
    RESTARTING_PROGRAM,
    /** Like {@link #RESTARTING_PROGRAM}, and never with a health check. */
    UNCHECKED_PROGRAM,
    /** {@code incumbent run --restart --exit-on-failure}, under a process manager. */
    CONTAINER_PROGRAM,
    /** An application that only has a health check. */
    HEALTH_CHECK;

    /** The work whose crashes Incumbent sees directly. */
    static final List<Workload> FAILING = List.of(
            CRASHING_SESSION, FREEZING_SESSION, REPORTING_SESSION, PROGRAM, RESTARTING_PROGRAM, CONTAINER_PROGRAM);

    boolean dependsOnHost() {
        return this != NONE && this != SESSION;
    }

    boolean isProgram() {
        return this == PROGRAM || this == RESTARTING_PROGRAM || this == UNCHECKED_PROGRAM || this == CONTAINER_PROGRAM;
    }

    boolean isSession() {
        return this != NONE && this != HEALTH_CHECK && !isProgram();
    }
}
