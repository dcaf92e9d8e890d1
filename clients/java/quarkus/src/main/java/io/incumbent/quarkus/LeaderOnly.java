package io.incumbent.quarkus;

import io.incumbent.client.GatedMethod;
import jakarta.enterprise.util.Nonbinding;
import jakarta.interceptor.InterceptorBinding;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Runs a method only on the active replica. On other replicas, a call is skipped and returns null, or an empty
 * {@link java.util.Optional}. The method gets its term from {@link io.incumbent.client.Term#current()}.
 *
 * <p>A handover waits for the method to return, and interrupts it if it takes too long to stop. The method
 * must therefore finish its work before it returns. It cannot have an asynchronous or primitive return type.
 */
@Documented
@Inherited
@InterceptorBinding
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.METHOD, ElementType.TYPE})
public @interface LeaderOnly {

    /**
     * Whether to fence the transactions that the method begins or joins on its thread. The fence is checked after the
     * flush and before the commit, and a stale term rolls the transaction back. This does not begin a transaction.
     */
    @Nonbinding
    boolean fenced() default false;

    /**
     * Whether to also call the method whenever this replica becomes active, unless it has a schedule that is switched
     * off. After a failed call, the next one backs off from 10 seconds to 5 minutes. The method cannot have parameters.
     */
    @Nonbinding
    boolean runOnElection() default false;

    /**
     * Whether a {@code @Scheduled} or {@link #runOnElection} method may overlap itself. By default, a call is skipped
     * while another thread is running the method. Other methods may always overlap.
     */
    @Nonbinding
    boolean concurrent() default false;

    /**
     * After how many consecutive exceptions of this method the session reports a failure, so that another replica can
     * take over. 0 means never. A normal return or a new term resets the count. Exceptions do not count after the stop
     * has been signaled, or if the fence rejected a stale term. The caller receives every exception.
     *
     * <p>If this is not set, three consecutive exceptions of a {@code @Scheduled} method degrade the group until the
     * method succeeds. They also cause one failover per process, as soon as no leader-only method is running. The
     * exceptions of other methods have no effect.
     */
    @Nonbinding
    int failAfter() default GatedMethod.Options.UNSET;
}
