package io.incumbent.spring;

import java.util.stream.Stream;
import org.aopalliance.intercept.MethodInterceptor;
import org.springframework.aop.PointcutAdvisor;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.beans.factory.config.SmartInstantiationAwareBeanPostProcessor;
import org.springframework.transaction.NoTransactionException;
import org.springframework.transaction.interceptor.TransactionAspectSupport;
import org.springframework.transaction.interceptor.TransactionInterceptor;

/**
 * Selects the exception of a {@code @Transactional} method in whose transaction fenced work has failed. If the method
 * throws, it rolls back with that exception, although Spring would try to commit after a checked one. If it returns
 * although its transaction is rollback-only, the failed work is reported as the cause.
 */
final class FailedWorkPostProcessor implements SmartInstantiationAwareBeanPostProcessor {

    private static final MethodInterceptor ADVICE = invocation -> {
        Object result;
        try {
            result = invocation.proceed();
        } catch (Throwable failure) {
            ownTransactions().forEach(OpenTransaction::rollBackIfWorkFailed);
            throw failure;
        }
        ownTransactions().forEach(OpenTransaction::explainIfMarked);
        return result;
    };

    /** A bean with a circular reference gets its proxy here. */
    @Override
    public Object getEarlyBeanReference(Object bean, String beanName) {
        return postProcessAfterInitialization(bean, beanName);
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String beanName) {
        if (bean instanceof Advised proxy && !proxy.isFrozen()) {
            for (var advisor : proxy.getAdvisors()) {
                if (advisor instanceof PointcutAdvisor transactional
                        && advisor.getAdvice() instanceof TransactionInterceptor) {
                    proxy.addAdvisor(
                            proxy.indexOf(advisor) + 1,
                            new DefaultPointcutAdvisor(transactional.getPointcut(), ADVICE));
                }
            }
        }
        return bean;
    }

    private static Stream<OpenTransaction> ownTransactions() {
        return TrackedManager.openTransactions().stream().filter(FailedWorkPostProcessor::wasBegunByCurrentMethod);
    }

    private static boolean wasBegunByCurrentMethod(OpenTransaction transaction) {
        try {
            return transaction.status().equals(TransactionAspectSupport.currentTransactionStatus());
        } catch (NoTransactionException e) {
            return false;
        }
    }
}
