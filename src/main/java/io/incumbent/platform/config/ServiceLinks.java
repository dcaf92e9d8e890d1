package io.incumbent.platform.config;

import io.smallrye.config.ConfigSourceInterceptor;
import io.smallrye.config.ConfigSourceInterceptorContext;
import io.smallrye.config.ConfigValue;
import org.jspecify.annotations.Nullable;

/**
 * Hides the variable {@code INCUMBENT_PROXY_PORT=tcp://...}, which Kubernetes injects into every pod of a namespace
 * that has a Service named {@code incumbent-proxy}.
 */
public final class ServiceLinks implements ConfigSourceInterceptor {

    @Override
    public @Nullable ConfigValue getValue(ConfigSourceInterceptorContext context, String name) {
        var value = context.proceed(name);
        boolean isLink = name.equals("incumbent.proxy.port")
                && value != null
                && String.valueOf(value.getValue()).startsWith("tcp://");
        return isLink ? null : value;
    }
}
