package io.incumbent.quarkus;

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
 * <p>A handover waits for the method to return, and interrupts it shortly before the session's deadline. The method
 * must therefore finish its work before it returns. It cannot have an asynchronous or primitive return type.
 */
@Documented
@Inherited
@InterceptorBinding
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.METHOD, ElementType.TYPE})
public @interface LeaderOnly {}
