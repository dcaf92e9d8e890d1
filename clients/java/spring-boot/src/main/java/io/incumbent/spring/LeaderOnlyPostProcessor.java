package io.incumbent.spring;

import io.incumbent.client.LeaderOnlyMethods;
import java.util.Optional;
import java.util.function.Supplier;
import org.aopalliance.intercept.MethodInterceptor;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.framework.autoproxy.AbstractBeanFactoryAwareAdvisingPostProcessor;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.aop.support.annotation.AnnotationMatchingPointcut;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Proxies the beans that have {@link LeaderOnly} methods. The advice runs outside {@code @Transactional}, so that a
 * handover also waits for the commit, and inside {@code @Async}, so that it runs on the thread that does the work.
 */
final class LeaderOnlyPostProcessor extends AbstractBeanFactoryAwareAdvisingPostProcessor {

    LeaderOnlyPostProcessor(Supplier<GatedMethods> methods) {
        MethodInterceptor interceptor = invocation -> {
            // A proxy of an interface, such as an HTTP client, may have no target.
            var bean = Optional.ofNullable(invocation.getThis());
            var method = invocation.getMethod();
            var type = bean.<Class<?>>map(AopProxyUtils::ultimateTargetClass).orElse(method.getDeclaringClass());
            return methods.get()
                    .get(type, method)
                    .call(bean.orElse(type), () -> Optional.ofNullable(invocation.proceed()))
                    .orElse(null);
        };
        advisor = new DefaultPointcutAdvisor(new AnnotationMatchingPointcut(null, LeaderOnly.class, true), interceptor);
        setBeforeExistingAdvisors(true);
        setProxyTargetClass(true);
        // The processors for @Async and @Scheduled have the lowest precedence, and must see the proxy.
        setOrder(LOWEST_PRECEDENCE - 1);
    }

    /** Rejects a message listener before its container can start. */
    @Override
    public Object postProcessAfterInitialization(Object bean, String beanName) {
        var type = AopProxyUtils.ultimateTargetClass(bean);
        if (AnnotationUtils.isCandidateClass(type, LeaderOnly.class)) {
            ReflectionUtils.doWithMethods(
                    type,
                    method -> LeaderOnlyMethods.validate(type, method),
                    method -> AnnotatedElementUtils.hasAnnotation(method, LeaderOnly.class));
        }
        return super.postProcessAfterInitialization(bean, beanName);
    }
}
