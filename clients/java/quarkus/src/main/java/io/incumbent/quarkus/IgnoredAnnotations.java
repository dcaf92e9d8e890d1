package io.incumbent.quarkus;

import io.incumbent.client.LeaderOnlyMethods;
import java.lang.reflect.Method;
import java.util.Collection;
import java.util.stream.Stream;

/** Finds the places where Quarkus ignores {@link LeaderOnly}: in an interface, and on an overridden method. */
final class IgnoredAnnotations {

    private IgnoredAnnotations() {}

    /**
     * Checks a bean whose class is not annotated itself.
     *
     * @param methods the methods of the bean's class and superclasses, without the overridden ones
     * @throws IllegalStateException if a method that appears to be leader-only would run on every replica
     */
    static void reject(Class<?> bean, Collection<Method> methods) {
        if (supertypesOf(bean)
                .flatMap(it -> Stream.of(it.getDeclaredMethods()))
                .noneMatch(IgnoredAnnotations::isAnnotated)) {
            return;
        }
        var defaults = Stream.of(bean.getMethods()).filter(Method::isDefault);
        Stream.concat(defaults, methods.stream().filter(method -> !isAnnotated(method)))
                .filter(method -> methods.stream().noneMatch(other -> mayOverride(other, method)))
                .filter(method -> LeaderOnlyMethods.inherits(bean, method, LeaderOnly.class))
                .findFirst()
                .ifPresent(method -> {
                    throw new IllegalStateException(bean.getName() + "." + method.getName() + " would run on every"
                            + " replica, because Quarkus ignores @LeaderOnly in an interface and on an overridden"
                            + " method. Annotate the method in the class that implements it.");
                });
    }

    /** A generic method has other parameter types than its implementation, so the bean's methods include both. */
    private static boolean mayOverride(Method method, Method inherited) {
        return method.getName().equals(inherited.getName())
                && method.getParameterCount() == inherited.getParameterCount()
                && method.getDeclaringClass() != inherited.getDeclaringClass()
                && inherited.getDeclaringClass().isAssignableFrom(method.getDeclaringClass());
    }

    private static boolean isAnnotated(Method method) {
        return method.isAnnotationPresent(LeaderOnly.class);
    }

    private static Stream<Class<?>> supertypesOf(Class<?> type) {
        return Stream.<Class<?>>concat(Stream.ofNullable(type.getSuperclass()), Stream.of(type.getInterfaces()))
                .flatMap(parent -> Stream.concat(Stream.of(parent), supertypesOf(parent)));
    }
}
