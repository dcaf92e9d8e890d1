package io.incumbent.app.startup;

import io.incumbent.platform.config.RunMode;
import io.incumbent.platform.os.OrphanReaper;
import io.incumbent.run.cron.CronSetup;
import io.incumbent.run.options.ProgramOptions;
import io.quarkus.runtime.Quarkus;
import io.quarkus.runtime.QuarkusApplication;
import jakarta.enterprise.inject.Produces;
import jakarta.enterprise.inject.spi.CDI;
import jakarta.inject.Singleton;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.IntSupplier;
import java.util.function.ToIntFunction;

/**
 * Starts Quarkus, and hands the parsed command line to the beans.
 *
 * <p>Quarkus can pass only strings to beans, so the values travel through a static field. The field is set at run time,
 * just before Quarkus starts. Tests start Quarkus without {@code Main}, and get its initial value: a plain instance.
 */
@Singleton
public class Launcher implements QuarkusApplication {

    private record Request(
            RunMode mode,
            Optional<ProgramOptions> program,
            Optional<CronSetup> crontab,
            Optional<IntSupplier> command) {}

    private static volatile Request request =
            new Request(RunMode.SERVE, Optional.empty(), Optional.empty(), Optional.empty());

    /** Runs an instance or an observer until it is stopped. */
    public static void serve(RunMode mode, Optional<ProgramOptions> program, BiConsumer<Integer, Throwable> onExit) {
        serve(new Request(mode, program, Optional.empty(), Optional.empty()), onExit);
    }

    /** Runs an instance for {@code incumbent cron} until it is stopped. */
    public static void serve(CronSetup crontab, BiConsumer<Integer, Throwable> onExit) {
        serve(new Request(RunMode.SERVE, Optional.empty(), Optional.of(crontab), Optional.empty()), onExit);
    }

    private static void serve(Request service, BiConsumer<Integer, Throwable> onExit) {
        request = service;
        OrphanReaper.startIfInitProcess();
        Quarkus.run(null, onExit);
    }

    /**
     * Starts Quarkus without its HTTP servers, calls one bean, and exits with the code that the call returns.
     *
     * @param bean a bean that is annotated with {@code Unremovable}, because nothing injects it
     */
    public static <T> void runCommand(
            RunMode mode, Class<T> bean, ToIntFunction<? super T> command, BiConsumer<Integer, Throwable> onExit) {
        IntSupplier call = () -> command.applyAsInt(CDI.current().select(bean).get());
        request = new Request(mode, Optional.empty(), Optional.empty(), Optional.of(call));
        StartupSettings.disableHttp();
        Quarkus.run(Launcher.class, onExit);
    }

    @Override
    public int run(String... arguments) {
        return request.command().orElseThrow().getAsInt();
    }

    @Produces
    @Singleton
    RunMode runMode() {
        return request.mode();
    }

    /** Returns the options of {@code incumbent run}, or empty in every other mode. */
    @Produces
    @Singleton
    Optional<ProgramOptions> programOptions() {
        return request.program();
    }

    /** Returns the crontab of {@code incumbent cron}, or empty for every other command. */
    @Produces
    @Singleton
    Optional<CronSetup> crontab() {
        return request.crontab();
    }
}
