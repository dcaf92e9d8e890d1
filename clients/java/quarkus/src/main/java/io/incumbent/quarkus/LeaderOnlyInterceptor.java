package io.incumbent.quarkus;

import io.incumbent.client.LeaderGate;
import io.incumbent.client.LeaderOnlyMethods;
import jakarta.annotation.Priority;
import jakarta.interceptor.AroundInvoke;
import jakarta.interceptor.Interceptor;
import jakarta.interceptor.InvocationContext;
import org.jspecify.annotations.Nullable;

/** Runs outside the transaction and retry interceptors, so that a handover also waits for the commit. */
@LeaderOnly
@Interceptor
@Priority(Interceptor.Priority.PLATFORM_BEFORE + 10)
class LeaderOnlyInterceptor {

    private final LeaderGate gate;

    LeaderOnlyInterceptor(SessionLifecycle lifecycle) {
        this.gate = lifecycle.gate();
    }

    @AroundInvoke
    @Nullable
    Object intercept(InvocationContext invocation) throws Exception {
        // The check at startup misses annotations on classes, and methods that a native image cannot list.
        LeaderOnlyMethods.validate(invocation.getMethod());
        return gate.run(invocation::proceed)
                .or(() -> LeaderOnlyMethods.skippedResult(invocation.getMethod()))
                .orElse(null);
    }
}
