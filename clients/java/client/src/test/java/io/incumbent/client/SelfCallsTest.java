package io.incumbent.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.incumbent.client.testing.ClientLog;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class SelfCallsTest {

    @Retention(RetentionPolicy.RUNTIME)
    @interface LeaderOnly {
        boolean fenced() default false;
    }

    @Retention(RetentionPolicy.RUNTIME)
    @interface Scheduled {}

    static class Job {
        @LeaderOnly
        void run() {}

        @LeaderOnly
        void process(long id, Object item, double share) {}
    }

    static class Bypasses extends Job {
        private final int[] sizes = {1};

        void direct() {
            run();
        }

        void withArguments(long id, List<String> items) {
            process(id * 2 + (id << sizes[0]), items.isEmpty() ? new Object[] {this} : "a" + id, sizes.length / 2.0);
        }

        void reference(Executor executor) {
            executor.execute(this::run);
        }

        void inLambda(List<String> items) {
            items.forEach(item -> process(1, item, 0));
        }

        void throughHelper() {
            helper();
        }

        private void helper() {
            run();
        }

        @Scheduled
        void tick() {
            run();
        }

        @LeaderOnly
        void alsoTicks() {
            tick();
            helper();
        }
    }

    static class Harmless extends Job implements Consumer<String> {
        private final Job other = new Job();

        @LeaderOnly
        void batch(List<String> items) {
            run();
            items.forEach(item -> privateHelper());
            accept("");
            packageHelper();
            new Object() {
                void call() {
                    helperOfNestedClass();
                }
            }.call();
        }

        private void privateHelper() {
            run();
        }

        void packageHelper() {
            run();
        }

        void helperOfNestedClass() {
            run();
        }

        @Override
        @LeaderOnly
        public void accept(String item) {
            super.run();
        }

        void throughProxy(Harmless proxy, boolean flag) {
            proxy.run();
            proxy.process(1, this, 0);
            (flag ? other : proxy).process(1, this, 0);
            other.run();
            List.of(proxy).forEach(Harmless::run);
        }

        void overload() {
            run(1);
        }

        void run(int times) {}

        void onStart(TermStarted event) {
            run();
        }
    }

    abstract static class Template<T> {
        void execute(T item) {
            handle(item);
        }

        void replaced(T item) {
            handle(item);
        }

        abstract void handle(T item);
    }

    static class Handler extends Template<String> {
        @Override
        @LeaderOnly
        void handle(String item) {}

        @Override
        void replaced(String item) {}
    }

    static class PublicHelper extends Job {
        @LeaderOnly
        void batch() {
            helper();
            write();
        }

        public void helper() {
            run();
        }

        @LeaderOnly(fenced = true)
        void write() {}
    }

    static class Constructing extends Job {
        Constructing() {
            run();
        }
    }

    static class Deferring extends Job {
        final List<Runnable> tasks = List.of(this::run, () -> process(1, "", 0));
    }

    interface Convenience {
        void work();

        default void workTwice() {
            work();
            work();
        }
    }

    static class Callbacks implements Runnable, Convenience {
        final Map<String, Runnable> handlers = new HashMap<>();
        final List<Runnable> steps = List.of(this::work);

        void register() {
            handlers.put("a", () -> work());
        }

        @Override
        public void run() {
            work();
        }

        @Override
        @LeaderOnly
        public void work() {}
    }

    static class Overriding extends Job {
        @Override
        void run() {
            super.run();
        }
    }

    @Test
    void namesEachCallThatBypassesAProxy() {
        assertThatThrownBy(calls(Bypasses.class)::checkProxied)
                .hasMessageContaining("Bypasses, direct calls run, inLambda calls process, reference calls run,"
                        + " throughHelper calls run, tick calls run, withArguments calls process. Such");
    }

    @Test
    void allowsCallsThatOnlyTheLeaderReachesAndCallsOnOtherObjects() {
        calls(Harmless.class).checkProxied();
        calls(Harmless.class).checkSubclassed();
    }

    @Test
    void followsBridgesButNotOverriddenMethods() {
        assertThatThrownBy(calls(Handler.class)::checkProxied)
                .hasMessageContaining("Handler, execute calls handle. Such");
    }

    @Test
    void onlyWarnsIfTheCallMayBeHarmless() {
        try (var log = new ClientLog()) {
            calls(PublicHelper.class).checkProxied();
            calls(PublicHelper.class)
                    .warnAboutBypassedFences(method -> method.getName().equals("write"));
            assertThat(log.matching("helper calls run. Unless only leader-only"))
                    .hasSize(1);
            assertThat(log.matching("batch calls write. Such a call bypasses fenced"))
                    .hasSize(1);
        }
    }

    @Test
    void doesNotRejectCallbacksWhoseCallerIsUnknown() {
        try (var log = new ClientLog()) {
            calls(Callbacks.class).checkProxied();

            assertThat(log.matching("a constructor calls work, register calls work, run calls work"))
                    .hasSize(1);
        }
    }

    @Test
    void subclassInterceptsAllButConstructorsAndSuperCalls() {
        List.of(Bypasses.class, Handler.class, Deferring.class)
                .forEach(type -> calls(type).checkSubclassed());
        assertThatThrownBy(calls(Constructing.class)::checkSubclassed).hasMessageContaining("a constructor calls run");
        assertThatThrownBy(calls(Overriding.class)::checkSubclassed).hasMessageContaining("through super");
    }

    private static SelfCalls calls(Class<?> type) {
        return new SelfCalls(type, method -> method.isAnnotationPresent(LeaderOnly.class), _ -> false);
    }
}
