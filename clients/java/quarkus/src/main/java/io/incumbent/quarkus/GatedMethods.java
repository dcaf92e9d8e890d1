package io.incumbent.quarkus;

import io.incumbent.client.GatedMethod;
import io.incumbent.client.LeaderGate;
import io.incumbent.client.LeaderOnlyMethods;
import io.incumbent.client.SelfCalls;
import io.incumbent.client.Session;
import io.incumbent.client.Transactions;
import io.quarkus.arc.InjectableBean;
import io.quarkus.runtime.ImageMode;
import io.quarkus.runtime.StartupEvent;
import jakarta.annotation.Priority;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.inject.Any;
import jakarta.enterprise.inject.Instance;
import jakarta.enterprise.inject.spi.Bean;
import jakarta.enterprise.inject.spi.BeanManager;
import jakarta.inject.Singleton;
import jakarta.interceptor.Interceptor;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** Owns the application's gate, and finds its {@link LeaderOnly} methods. */
@Singleton
class GatedMethods {

    private record Key(Class<?> type, Method method) {}

    private final BeanManager beans;
    private final ApplicationCalls calls;
    private final Instance<JobSchedules> schedules;
    private final LeaderGate gate;
    private final Map<Key, GatedMethod> methods = new ConcurrentHashMap<>();
    private volatile boolean hasLeaderOnlyBeans;

    GatedMethods(
            BeanManager beans,
            ApplicationCalls calls,
            Instance<Transactions> transactions,
            Instance<JobSchedules> schedules) {
        this.beans = beans;
        this.calls = calls;
        this.schedules = schedules;
        this.gate = new LeaderGate(transactions.stream().findFirst(), calls::publish);
    }

    LeaderGate gate() {
        return gate;
    }

    GatedMethod get(Class<?> type, Method method, LeaderOnly annotation) {
        var options = new GatedMethod.Options(
                annotation.fenced(), annotation.runOnElection(), annotation.concurrent(), annotation.failAfter());
        return methods.computeIfAbsent(new Key(type, method), key -> new GatedMethod(gate, type, method, options));
    }

    /** Validates the methods before the application's startup observers, which may start to consume messages. */
    void discover(@Observes @Priority(Interceptor.Priority.PLATFORM_BEFORE) StartupEvent event) {
        for (var bean : beans.getBeans(Object.class, Any.Literal.INSTANCE)) {
            // The class of a produced bean is the class that declares the producer.
            if (((InjectableBean<?>) bean).getKind() == InjectableBean.Kind.CLASS) {
                discover(bean);
            }
        }
    }

    /** Call this once the scheduler has started. */
    void declareSchedules() {
        methods.forEach((key, gated) -> gated.declareSchedule(() -> isSwitchedOff(key.method())));
    }

    private boolean isSwitchedOff(Method method) {
        return schedules.stream().anyMatch(it -> it.isSwitchedOff(method));
    }

    /** Returns false if the application has no use for the gate's session, because it works with one of its own. */
    boolean needsSession() {
        return hasLeaderOnlyBeans
                || beans.getBeans(Session.class, Any.Literal.INSTANCE).stream()
                        .allMatch(bean -> bean.getBeanClass() == SessionLifecycle.class);
    }

    private void discover(Bean<?> bean) {
        var type = bean.getBeanClass();
        var onClass = Stream.<Class<?>>concat(Stream.of(type), bean.getStereotypes().stream())
                .flatMap(it -> Stream.ofNullable(it.getAnnotation(LeaderOnly.class)))
                .findFirst();
        if (onClass.filter(LeaderOnly::runOnElection).isPresent()) {
            throw new IllegalStateException(
                    "runOnElection cannot be used on the class " + type.getName() + ". Set it on the methods to run.");
        }
        var all = methodsOf(type);
        all.forEach(method -> register(bean, method, onClass));
        if (onClass.isEmpty()) {
            IgnoredAnnotations.reject(type, all);
        }
        boolean hasAnnotatedMethod = all.stream().anyMatch(GatedMethods::isAnnotated);
        hasLeaderOnlyBeans |= hasAnnotatedMethod || onClass.isPresent();
        if (hasAnnotatedMethod && ImageMode.current() == ImageMode.JVM) {
            new SelfCalls(type, GatedMethods::isAnnotated, _ -> onClass.isPresent()).checkSubclassed();
        }
    }

    private static boolean isAnnotated(Method method) {
        return method.isAnnotationPresent(LeaderOnly.class);
    }

    private void register(Bean<?> bean, Method method, Optional<LeaderOnly> onClass) {
        var type = bean.getBeanClass();
        var annotation = method.getAnnotation(LeaderOnly.class);
        if (annotation != null) {
            var gated = get(type, method, annotation);
            if (gated.options().runOnElection()) {
                gated.callOnElection(
                        type.getName() + "." + method.getName(),
                        () -> isSwitchedOff(method),
                        () -> calls.invoke(bean, method));
            }
        } else if (onClass.isPresent() && LeaderOnlyMethods.isTriggered(type, method)) {
            get(type, method, onClass.get());
        }
    }

    /** Returns the declared and inherited methods, without the overridden ones. */
    static Collection<Method> methodsOf(Class<?> beanClass) {
        var bySignature = new HashMap<String, Method>();
        for (Class<?> type = beanClass; type != null; type = type.getSuperclass()) {
            for (var method : type.getDeclaredMethods()) {
                if (!method.isSynthetic()) {
                    bySignature.putIfAbsent(method.getName() + Arrays.toString(method.getParameterTypes()), method);
                }
            }
        }
        return bySignature.values();
    }
}
