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
 * Rolls a transaction back if fenced work in it has failed and its {@code @Transactional} method then throws. After a
 * checked exception, such as an SQLException, Spring would otherwise commit the transaction without that work. If
 * the method returns although its transaction is rollback-only, this reports the failed work as the cause.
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
