package io.incumbent.quarkus;

import io.incumbent.client.GatedMethod;
import io.incumbent.client.LeaderGate;
import io.incumbent.client.LeaderOnlyMethods;
import io.incumbent.client.Transactions;
import io.quarkus.arc.InjectableBean;
import jakarta.enterprise.inject.Any;
import jakarta.enterprise.inject.Instance;
import jakarta.enterprise.inject.spi.Bean;
import jakarta.enterprise.inject.spi.BeanManager;
import jakarta.inject.Singleton;
import java.lang.System.Logger.Level;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Owns the application's gate, and finds its {@link LeaderOnly} methods. */
@Singleton
class GatedMethods {

    private record Key(Class<?> type, Method method) {}

    private final BeanManager beans;
    private final ApplicationCalls calls;
    private final Instance<JobSchedules> schedules;
    private final LeaderGate gate;
    private final Map<Key, GatedMethod> methods = new ConcurrentHashMap<>();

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

    void discover() {
        for (var bean : beans.getBeans(Object.class, Any.Literal.INSTANCE)) {
            // The class of a produced bean is the class that declares the producer.
            if (((InjectableBean<?>) bean).getKind() == InjectableBean.Kind.CLASS) {
                methodsOf(bean.getBeanClass()).forEach(method -> register(bean, method));
                reportDefaultMethods(bean.getBeanClass());
            }
        }
    }

    private void register(Bean<?> bean, Method method) {
        var type = bean.getBeanClass();
        var onClass = type.getAnnotation(LeaderOnly.class);
        if (onClass != null && onClass.runOnElection()) {
            throw new IllegalStateException(
                    "runOnElection cannot be used on the class " + type.getName() + ". Set it on the methods to run.");
        }
        var annotation = method.getAnnotation(LeaderOnly.class);
        if (annotation != null) {
            var gated = get(type, method, annotation);
            if (gated.options().runOnElection()) {
                gated.callOnElection(
                        type.getName() + "." + method.getName(),
                        () -> schedules.stream().anyMatch(it -> it.isSwitchedOff(method)),
                        () -> calls.invoke(bean, method));
            }
        } else if (onClass != null && LeaderOnlyMethods.isTriggered(type, method)) {
            get(type, method, onClass);
        }
    }

    private static void reportDefaultMethods(Class<?> type) {
        for (var method : type.getMethods()) {
            if (method.isDefault()
                    && method.isAnnotationPresent(LeaderOnly.class)
                    && !type.isAnnotationPresent(LeaderOnly.class)) {
                System.getLogger("io.incumbent.client")
                        .log(
                                Level.ERROR,
                                type.getName() + "." + method.getName() + " runs on every replica, because Quarkus"
                                        + " ignores @LeaderOnly in an interface. Annotate a method of the class.");
            }
        }
    }

    /** Returns the declared and inherited methods, without the overridden ones. */
    private static Collection<Method> methodsOf(Class<?> beanClass) {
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
