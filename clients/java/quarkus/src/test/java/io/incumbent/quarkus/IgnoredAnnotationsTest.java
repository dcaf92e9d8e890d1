package io.incumbent.quarkus;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import jakarta.enterprise.inject.Vetoed;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class IgnoredAnnotationsTest {

    interface Task<T> {
        @LeaderOnly
        void run(T item);
    }

    interface WithDefault {
        @LeaderOnly
        default void run() {}
    }

    @Vetoed
    static class Annotated implements Task<String> {
        @Override
        @LeaderOnly
        public void run(String item) {}

        void run(int overload) {}
    }

    @Vetoed
    static class Implementing implements Task<String> {
        @Override
        public void run(String item) {}
    }

    @Vetoed
    static class Overriding extends Annotated {
        @Override
        public void run(String item) {}
    }

    @Vetoed
    abstract static class Template<T> {
        @LeaderOnly
        void tick() {}

        abstract void handle(T item);
    }

    @Vetoed
    static class Handler extends Template<String> {
        @Override
        @LeaderOnly
        void handle(String item) {}
    }

    @Vetoed
    static class Inheriting implements WithDefault {}

    @ParameterizedTest
    @ValueSource(classes = {Implementing.class, Overriding.class, Inheriting.class})
    void rejectsAMethodThatWouldRunOnEveryReplica(Class<?> bean) {
        assertThatThrownBy(() -> check(bean)).hasMessageContaining(bean.getName() + ".run would run on every replica");
    }

    @ParameterizedTest
    @ValueSource(classes = {Annotated.class, Handler.class})
    void acceptsAnAnnotatedImplementation(Class<?> bean) {
        assertThatCode(() -> check(bean)).doesNotThrowAnyException();
    }

    private static void check(Class<?> bean) {
        IgnoredAnnotations.reject(bean, GatedMethods.methodsOf(bean));
    }
}
