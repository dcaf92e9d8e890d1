package io.incumbent.run;

/** An instance of an earlier release starts this class if its jar has been upgraded in place while it is running. */
final class Supervisor {

    private Supervisor() {}

    static void main(String... arguments) throws InterruptedException {
        io.incumbent.run.supervisor.Supervisor.main(arguments);
    }
}
