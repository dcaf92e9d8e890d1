package io.incumbent.client;

import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.util.HashSet;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Recognizes what calls a method. It compares names, because the client depends on no framework.
 *
 * @param names the simple names of the method's annotations, including composed and inherited ones, and of the
 *     interfaces that declare it
 */
record MethodTriggers(Set<String> names) {

    private static final Pattern SCHEDULE = Pattern.compile("@Schedule[ds]");

    private static final Pattern MESSAGE_LISTENER = Pattern.compile(
            "@((Jms|Kafka|Pulsar|Rabbit|Sqs|Stream)(Listener|Handler)|Incoming|ServiceActivator)s?|.*MessageListener");

    static MethodTriggers of(Class<?> type, Method method) {
        var found = new HashSet<Class<?>>();
        addDeclarations(type, method, found);
        return new MethodTriggers(found.stream()
                .map(it -> (it.isAnnotation() ? "@" : "") + it.getSimpleName())
                .collect(Collectors.toSet()));
    }

    boolean isScheduled() {
        return names.stream().anyMatch(SCHEDULE.asMatchPredicate());
    }

    boolean isMessageListener() {
        return names.stream().anyMatch(MESSAGE_LISTENER.asMatchPredicate());
    }

    private static void addDeclarations(Class<?> type, Method method, Set<Class<?>> found) {
        for (var declared : type.getDeclaredMethods()) {
            if (isImplementedBy(declared, method)) {
                addAnnotations(declared.getAnnotations(), found);
                if (type.isInterface()) {
                    found.add(type);
                }
            }
        }
        Stream.concat(Stream.ofNullable(type.getSuperclass()), Stream.of(type.getInterfaces()))
                .forEach(parent -> addDeclarations(parent, method, found));
    }

    /** The parameters of a generic declaration can have wider types. */
    private static boolean isImplementedBy(Method declared, Method method) {
        return declared.getName().equals(method.getName())
                && declared.getParameterCount() == method.getParameterCount()
                && IntStream.range(0, method.getParameterCount())
                        .allMatch(i -> declared.getParameterTypes()[i].isAssignableFrom(method.getParameterTypes()[i]));
    }

    private static void addAnnotations(Annotation[] annotations, Set<Class<?>> found) {
        for (var annotation : annotations) {
            if (found.add(annotation.annotationType())) {
                addAnnotations(annotation.annotationType().getAnnotations(), found);
            }
        }
    }
}
