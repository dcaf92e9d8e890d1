package io.incumbent.quarkus;

import io.quarkus.arc.Subclass;
import jakarta.annotation.Priority;
import jakarta.interceptor.AroundInvoke;
import jakarta.interceptor.Interceptor;
import jakarta.interceptor.InvocationContext;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Runs outside the transaction and retry interceptors, so that a handover also waits for the commit. */
@LeaderOnly
@Interceptor
@Priority(Interceptor.Priority.PLATFORM_BEFORE + 10)
class LeaderOnlyInterceptor {

    private final GatedMethods methods;

    LeaderOnlyInterceptor(GatedMethods methods) {
        this.methods = methods;
    }

    @AroundInvoke
    @Nullable
    Object intercept(InvocationContext invocation) throws Exception {
        // The class identifies the bean, because the scheduler creates a dependent bean anew for each run.
        var type = invocation.getTarget() instanceof Subclass bean
                ? bean.getClass().getSuperclass()
                : invocation.getMethod().getDeclaringClass();
        return methods.get(type, invocation.getMethod(), invocation.getInterceptorBinding(LeaderOnly.class))
                .call(type, () -> Optional.ofNullable(invocation.proceed()))
                .orElse(null);
    }
}
