package io.incumbent.platform.config;

import io.smallrye.config.ConfigSourceInterceptor;
import io.smallrye.config.ConfigSourceInterceptorContext;
import io.smallrye.config.ConfigValue;
import jakarta.annotation.Priority;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.commons.lang3.StringUtils;
import org.jspecify.annotations.Nullable;

/**
 * Makes SmallRye Config read secrets literally. By default, it treats {@code $} as the start of an expression and keeps
 * a trailing line break as part of the value.
 *
 * <p>Addresses are covered too, because they may contain a password. Expressions that can be resolved still work in
 * any address, and in secrets from configuration files. Free text is literal too, except for <code>${</code> in a
 * properties file. This class is registered in {@code META-INF/services}.
 */
@Priority(3250) // Runs after the profile interceptor (3200) and before the expression interceptor (3300).
public final class LiteralSecrets implements ConfigSourceInterceptor {

    private static final Pattern SPECIAL_CHARACTER = Pattern.compile("[$\\\\]|\\n\\z");

    private static final Pattern SECRET_LIST_KEY = Pattern.compile("incumbent\\..*(bearer-tokens|secrets)");

    /**
     * Matches keys that hold secrets. It also matches any name outside {@code incumbent.} and {@code quarkus.}, because
     * such names are looked up only through expressions such as {@code password=${DB_PASSWORD}}.
     */
    private static final Pattern SECRET_KEY =
            Pattern.compile("(incumbent|quarkus)\\..*(password|secret|authorization|verify-token)|" + SECRET_LIST_KEY
                    + "(\\[\\d+])?|(?!incumbent\\.|quarkus\\.).*");

    private static final Pattern ADDRESS_KEY =
            Pattern.compile("(incumbent|quarkus)\\..*(url|hosts|username)(\\[\\d+])?");

    /** Matches the sources that are read literally: environment variables, .env files and system properties. */
    private static final Pattern LITERAL_SOURCE = Pattern.compile("(EnvConfigSource|SysPropConfigSource).*");

    /** Matches a dollar sign, and captures the property name if the sign starts an expression. */
    private static final Pattern DOLLAR_SIGN = Pattern.compile("\\$(?:\\{([^{}$:]+)(?=}|:.*}))?", Pattern.DOTALL);

    /**
     * Matches a backslash that SmallRye would strip from a list element. A backslash before a comma is excluded,
     * because it is an intentional escape.
     */
    private static final Pattern LITERAL_BACKSLASH = Pattern.compile("\\\\(?!,)");

    @Override
    public @Nullable ConfigValue getValue(ConfigSourceInterceptorContext context, String name) {
        var value = context.proceed(name);
        if (value == null
                || value.getValue() == null
                || !SPECIAL_CHARACTER.matcher(value.getValue()).find()) {
            return value;
        }
        boolean isSecret = SECRET_KEY.matcher(name).matches();
        boolean isFromLiteralSource = LITERAL_SOURCE
                .matcher(String.valueOf(value.getConfigSourceName()))
                .matches();
        if (!isSecret && name.startsWith("incumbent.") && SettingNames.isFreeText(name)) {
            var literalDollarSign = isFromLiteralSource ? "\\$" : "\\$(?!\\{)";
            return value.withValue(value.getValue().replaceAll(literalDollarSign, "\\\\$0"));
        }
        if (!isSecret && !ADDRESS_KEY.matcher(name).matches()) {
            return value;
        }

        var text = StringUtils.chomp(value.getValue());
        if (isSecret && isFromLiteralSource) {
            return value.withValue(escapeEverything(name, text));
        }
        return value.withValue(escapeUnknownExpressions(context, text));
    }

    private static String escapeEverything(String name, String text) {
        boolean isList = SECRET_LIST_KEY.matcher(name).matches();
        var escaped = isList ? LITERAL_BACKSLASH.matcher(text).replaceAll("$0$0") : text; // Doubles each backslash.
        return escaped.replace("$", "\\$");
    }

    private static String escapeUnknownExpressions(ConfigSourceInterceptorContext context, String text) {
        return DOLLAR_SIGN.matcher(text).replaceAll(match -> {
            var name = match.group(1);
            boolean resolvable = name != null
                    && (name.startsWith("incumbent.") // Incumbent's defaults are not in any source.
                            || text.startsWith(":", match.end()) // The expression has a default value.
                            || context.proceed(name) != null);
            return Matcher.quoteReplacement(resolvable ? match.group() : "\\" + match.group());
        });
    }
}
