package io.incumbent.quarkus;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import jakarta.enterprise.inject.Vetoed;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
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
    static class Inheriting implements WithDefault {}

    @ParameterizedTest
    @ValueSource(classes = {Implementing.class, Overriding.class, Inheriting.class})
    void rejectsAMethodThatWouldRunOnEveryReplica(Class<?> bean) {
        assertThatThrownBy(() -> check(bean)).hasMessageContaining(bean.getName() + ".run would run on every replica");
    }

    @Test
    void acceptsAnImplementationThatRepeatsTheAnnotation() {
        assertThatCode(() -> check(Annotated.class)).doesNotThrowAnyException();
    }

    private static void check(Class<?> bean) {
        IgnoredAnnotations.reject(
                bean,
                Stream.of(bean.getDeclaredMethods())
                        .filter(method -> !method.isSynthetic())
                        .toList());
    }
}
