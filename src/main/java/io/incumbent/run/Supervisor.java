package io.incumbent.run;

/**
 * Keeps the supervisor's former class name working. A running instance of an earlier release still uses this name to
 * start supervisors, even after its jar has been upgraded in place.
 */
final class Supervisor {

    private Supervisor() {}

    static void main(String... arguments) throws InterruptedException {
        io.incumbent.run.supervisor.Supervisor.main(arguments);
    }
}
