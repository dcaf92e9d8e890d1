package io.incumbent.spring;

import io.incumbent.client.GatedMethod;
import io.incumbent.client.LeaderGate;
import io.incumbent.client.SelfCalls;
import io.incumbent.client.TermStarted;
import io.incumbent.client.TermStopping;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.framework.autoproxy.AutoProxyUtils;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.event.EventListener;
import org.springframework.core.MethodClassKey;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** Owns the application's gate, and finds its {@link LeaderOnly} methods. */
final class GatedMethods {

    private final LeaderGate gate;
    private final Map<MethodClassKey, GatedMethod> methods = new ConcurrentHashMap<>();

    GatedMethods(LeaderGate gate) {
        this.gate = gate;
    }

    LeaderGate gate() {
        return gate;
    }

    GatedMethod get(Class<?> targetClass, Method invoked) {
        var type = ClassUtils.getUserClass(targetClass);
        var method = AopUtils.getMostSpecificMethod(invoked, type);
        return methods.computeIfAbsent(new MethodClassKey(method, type), key -> {
            var annotation =
                    annotationOf(method).or(() -> annotationOf(invoked)).orElseThrow();
            return new GatedMethod(
                    gate,
                    type,
                    method,
                    new GatedMethod.Options(
                            annotation.fenced(),
                            annotation.runOnElection(),
                            annotation.concurrent(),
                            annotation.failAfter()));
        });
    }

    /** Registers the methods of all beans, without creating the lazy ones. */
    void discover(ConfigurableListableBeanFactory beans) {
        for (var name : beans.getBeanNamesForType(Object.class, true, false)) {
            var type = targetClass(beans, name);
            if (type.isEmpty() || !AnnotationUtils.isCandidateClass(type.get(), LeaderOnly.class)) {
                continue;
            }
            ReflectionUtils.MethodFilter isAnnotated =
                    method -> annotationOf(method).isPresent();
            var annotated = MethodIntrospector.selectMethods(type.get(), isAnnotated);
            if (!annotated.isEmpty()) {
                checkSelfCalls(ClassUtils.getUserClass(type.get()));
            }
            for (var method : annotated) {
                var gated = get(type.get(), method);
                gated.declareSchedule(() -> JobSchedules.isSwitchedOff(beans, method));
                if (gated.options().runOnElection()) {
                    gated.callOnElection(
                            name + "." + method.getName(),
                            () -> JobSchedules.isSwitchedOff(beans, method),
                            () -> call(beans.getBean(name), method));
                }
            }
        }
    }

    /** Returns false if the application has no use for the gate's session, because it works with one of its own. */
    boolean needsSession(ConfigurableListableBeanFactory beans) {
        return !methods.isEmpty() || beans.containsBean(IncumbentAutoConfiguration.SESSION_BEAN);
    }

    private static void checkSelfCalls(Class<?> type) {
        var calls = new SelfCalls(type, method -> annotationOf(method).isPresent(), GatedMethods::isTermListener);
        calls.checkProxied();
        calls.warnAboutBypassedFences(
                method -> annotationOf(method).filter(LeaderOnly::fenced).isPresent());
    }

    private static boolean isTermListener(Method method) {
        var listener = AnnotatedElementUtils.findMergedAnnotation(method, EventListener.class);
        return listener != null
                && listener.classes().length > 0
                && List.of(TermStarted.class, TermStopping.class).containsAll(List.of(listener.classes()));
    }

    private static Optional<Class<?>> targetClass(ConfigurableListableBeanFactory beans, String name) {
        if (ScopedProxyUtils.isScopedTarget(name)) {
            return Optional.empty(); // Its proxy is a bean too.
        }
        var singleton = beans.getSingleton(name);
        return singleton != null && AopUtils.isAopProxy(singleton)
                ? Optional.of(AopProxyUtils.ultimateTargetClass(singleton))
                : Optional.ofNullable(AutoProxyUtils.determineTargetClass(beans, name));
    }

    private static Optional<LeaderOnly> annotationOf(Method method) {
        return Optional.ofNullable(AnnotatedElementUtils.findMergedAnnotation(method, LeaderOnly.class));
    }

    private static Optional<Object> call(Object proxy, Method method) throws ReflectiveOperationException {
        var invocable = AopUtils.selectInvocableMethod(method, proxy.getClass());
        ReflectionUtils.makeAccessible(invocable);
        return Optional.ofNullable(invocable.invoke(proxy));
    }
}
