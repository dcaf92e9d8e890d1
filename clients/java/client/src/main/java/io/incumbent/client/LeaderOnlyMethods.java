package io.incumbent.client;

import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.Optional;
import java.util.Set;

/** The rules for the signature of a {@code @LeaderOnly} method. This class is for framework modules. */
public final class LeaderOnlyMethods {

    /** The types of results whose work can continue after the method has returned. */
    private static final Set<String> ASYNCHRONOUS_TYPES = Set.of(
            "java.util.concurrent.CompletionStage",
            "java.util.concurrent.Flow$Publisher",
            "java.util.concurrent.Future",
            "java.util.stream.BaseStream",
            "io.reactivex.rxjava3.core.CompletableSource",
            "io.reactivex.rxjava3.core.MaybeSource",
            "io.reactivex.rxjava3.core.ObservableSource",
            "io.reactivex.rxjava3.core.SingleSource",
            "io.smallrye.mutiny.Uni",
            "io.vertx.core.Future",
            "kotlinx.coroutines.Job",
            "kotlinx.coroutines.flow.Flow",
            "org.reactivestreams.Publisher");

    private LeaderOnlyMethods() {}

    /**
     * Checks that the method can be intercepted, skipped and awaited.
     *
     * @throws IllegalStateException if it cannot
     */
    public static void validate(Method method) {
        var type = method.getReturnType();
        if ((method.getModifiers() & (Modifier.PRIVATE | Modifier.STATIC | Modifier.FINAL)) != 0) {
            throw unsupported(
                    method, "it is private, static or final, so it may not be intercepted. Remove that modifier.");
        }
        if (type.isPrimitive() && type != void.class) {
            throw unsupported(
                    method, "it returns " + type + ", so a skipped call has no result. Return void or an Optional.");
        }
        boolean isSuspending = Arrays.stream(method.getParameterTypes())
                .anyMatch(parameter -> parameter.getName().equals("kotlin.coroutines.Continuation"));
        if (isSuspending || isAsynchronous(type)) {
            throw unsupported(
                    method,
                    "it is asynchronous, so a handover could not wait for its work. Finish the work before returning,"
                            + " and return void or a plain value.");
        }
    }

    /**
     * Like {@link #validate(Method)}, and also rejects a message listener.
     *
     * @param type the class of the bean, which may have inherited the method
     */
    public static void validate(Class<?> type, Method method) {
        validate(method);
        if (MethodTriggers.of(type, method).isMessageListener()) {
            throw unsupported(
                    method,
                    "it is a message listener, so a standby would skip and acknowledge its messages. Remove the"
                            + " annotation, and start and stop the listener on TermStarted and TermStopping. See the"
                            + " recipe \"Message listeners\" in the README of the Java client.");
        }
    }

    static void validate(Class<?> type, Method method, GatedMethod.Options options, boolean hasTransactionManager) {
        validate(type, method);
        if (options.runOnElection() && method.getParameterCount() > 0) {
            throw unsupported(method, "runOnElection has no arguments to pass to it. Remove its parameters.");
        }
        if (options.failAfter() < 0 && options.failAfter() != GatedMethod.Options.UNSET) {
            throw unsupported(
                    method, "failAfter is " + options.failAfter() + ". Use a positive number, or 0 to turn it off.");
        }
        if (options.fenced() && !hasTransactionManager) {
            throw unsupported(
                    method,
                    "fenced = true needs JDBC transactions. Add quarkus-agroal, or spring-jdbc with Spring Boot 3.2"
                            + " or later.");
        }
    }

    /** Returns whether a scheduler or a message broker calls the method. */
    public static boolean isTriggered(Class<?> type, Method method) {
        var triggers = MethodTriggers.of(type, method);
        return triggers.isScheduled() || triggers.isMessageListener();
    }

    /** Returns whether the method, or one that it overrides or implements, has the annotation. */
    public static boolean inherits(Class<?> type, Method method, Class<? extends Annotation> annotation) {
        return MethodTriggers.of(type, method).types().contains(annotation);
    }

    /** Returns the result of a skipped call. Empty stands for null. */
    public static Optional<Object> skippedResult(Method method) {
        return method.getReturnType() == Optional.class ? Optional.of(Optional.empty()) : Optional.empty();
    }

    private static boolean isAsynchronous(Class<?> type) {
        return ASYNCHRONOUS_TYPES.contains(type.getName())
                || Arrays.stream(type.getInterfaces()).anyMatch(LeaderOnlyMethods::isAsynchronous)
                || (type.getSuperclass() != null && isAsynchronous(type.getSuperclass()));
    }

    private static IllegalStateException unsupported(Method method, String problem) {
        return new IllegalStateException("@LeaderOnly cannot be used on "
                + method.getDeclaringClass().getName() + "." + method.getName() + ": " + problem);
    }
}
