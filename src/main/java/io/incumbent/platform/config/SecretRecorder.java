package io.incumbent.platform.config;

import io.incumbent.platform.logging.KnownSecrets;
import io.quarkus.runtime.ImageMode;
import io.smallrye.config.ConfigSourceInterceptor;
import io.smallrye.config.ConfigSourceInterceptorContext;
import io.smallrye.config.ConfigValue;
import java.util.regex.Pattern;

/** Adds each secret that is read from the configuration to {@link KnownSecrets}. Registered in META-INF/services. */
public final class SecretRecorder implements ConfigSourceInterceptor {

    private static final Pattern SECRET_KEY =
            Pattern.compile("(incumbent|quarkus)\\..*(password|secrets?|authorization|tokens?|passphrase)(\\[\\d+])?");
    private static final Pattern URL_KEY = Pattern.compile("(incumbent|quarkus)\\..*(url|hosts)(\\[\\d+])?");

    @Override
    public ConfigValue getValue(ConfigSourceInterceptorContext context, String name) {
        var value = context.proceed(name);
        // A secret in the environment of a native build must not end up in the binary.
        if (value != null && value.getValue() != null && ImageMode.current() != ImageMode.NATIVE_BUILD) {
            if (SECRET_KEY.matcher(name).matches()) {
                KnownSecrets.add(name, value.getValue());
            } else if (isUrl(name)) {
                KnownSecrets.addFromUrls(name, value.getValue());
            }
        }
        return value;
    }

    /** Returns whether the value of a setting is a URL or a list of URLs, and may therefore contain a password. */
    public static boolean isUrl(String key) {
        return URL_KEY.matcher(key).matches();
    }
}
