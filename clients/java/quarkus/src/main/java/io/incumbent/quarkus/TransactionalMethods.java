package io.incumbent.quarkus;

import jakarta.annotation.Priority;
import jakarta.inject.Inject;
import jakarta.interceptor.AroundInvoke;
import jakarta.interceptor.Interceptor;
import jakarta.interceptor.InvocationContext;
import jakarta.transaction.Transactional;

/** Reports the calls of {@code @Transactional} methods to {@link CurrentTransaction}. */
final class TransactionalMethods {

    /** The priority of the interceptors that begin and end transactions. */
    private static final int QUARKUS_PRIORITY = Interceptor.Priority.PLATFORM_BEFORE + 200;

    private static final String JOINS = "io.incumbent.joinsTransaction";

    private TransactionalMethods() {}

    /** Records whether the method joins a transaction, which cannot be determined once one has begun. */
    @Interceptor
    @Transactional
    @Priority(QUARKUS_PRIORITY - 1)
    @RequiresClass("io.quarkus.agroal.DataSource")
    static class BeforeRequired {

        @Inject
        CurrentTransaction transaction;

        @AroundInvoke
        Object intercept(InvocationContext invocation) throws Exception {
            invocation.getContextData().put(JOINS, transaction.isActive());
            return invocation.proceed();
        }
    }

    /** Runs within the transaction that the method has begun or joined. */
    @Interceptor
    @Transactional
    @Priority(QUARKUS_PRIORITY + 1)
    @RequiresClass("io.quarkus.agroal.DataSource")
    static class Required {

        @Inject
        CurrentTransaction transaction;

        @AroundInvoke
        Object intercept(InvocationContext invocation) throws Exception {
            return Boolean.TRUE.equals(invocation.getContextData().get(JOINS))
                    ? invocation.proceed()
                    : transaction.runOwner(invocation::proceed);
        }
    }

    /** Runs within the method's own transaction. */
    @Interceptor
    @Transactional(Transactional.TxType.REQUIRES_NEW)
    @Priority(QUARKUS_PRIORITY + 1)
    @RequiresClass("io.quarkus.agroal.DataSource")
    static class RequiresNew {

        @Inject
        CurrentTransaction transaction;

        @AroundInvoke
        Object intercept(InvocationContext invocation) throws Exception {
            return transaction.runOwner(invocation::proceed);
        }
    }
}
