package io.incumbent.run;

import static io.incumbent.platform.config.SettingNames.toBaseVariable;
import static io.incumbent.platform.config.SettingNames.toVariable;
import static java.util.stream.Collectors.toSet;

import io.incumbent.platform.config.SettingNames;
import io.incumbent.platform.config.Utf8Environment;
import io.incumbent.platform.config.file.ConfigOption;
import io.incumbent.platform.logging.Log;
import io.incumbent.platform.logging.UrlCredentials;
import io.incumbent.run.process.ProgramEnvironment;
import io.smallrye.config.EnvConfigSource;
import io.smallrye.config.SysPropConfigSource;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.eclipse.microprofile.config.Config;

/** Finds the environment variables and system properties that give Incumbent the password of PostgreSQL or Redis. */
public final class StoreCredentials {

    private static final Log LOG = Log.of(StoreCredentials.class);

    /** Other named data sources and Redis clients belong to the program, if it is a Quarkus application. */
    private static final Pattern STORE_SETTING = Pattern.compile("INCUMBENT_(DATABASE|SCHEMA|REDIS)_.*"
            + "|QUARKUS_DATASOURCE_+((COORDINATION|VERIFY|SETUP)_+)?(JDBC_.*|PASSWORD)"
            + "|QUARKUS_REDIS_(HOSTS|PASSWORD|TLS_.*)|QUARKUS_TLS_.*");

    /** Matches {@code ${name}}, and {@code $NAME} as in a {@code .env} file, whose default can follow a hyphen. */
    private static final Pattern REFERENCE = Pattern.compile("\\$\\{?(?=([\\w.-]+))(\\w+)");

    private StoreCredentials() {}

    /** Keeps the credentials from all programs that this process starts from now on. */
    public static void withhold(Config config) {
        try {
            ProgramEnvironment.withhold(ofThisProcess(config));
        } catch (IOException e) {
            LOG.warn("cannot erase Incumbent's settings from /proc (" + e.getMessage() + "), so the program can read"
                    + " them there. Keep passwords out of the environment, for example with --config.");
        }
    }

    private static Set<String> ofThisProcess(Config config) {
        var inputs = new HashMap<>(Utf8Environment.variables());
        System.getProperties().stringPropertyNames().forEach(name -> inputs.put(name, System.getProperty(name, "")));
        return find(inputs, config, ConfigOption.lines());
    }

    /**
     * Returns the names of the inputs that are a store's setting with a password, or that a setting refers to for one.
     * A variable that merely has the same value is not included, because the user has set it for the program.
     *
     * @param configFile the lines of the {@code --config} file. The values of a {@code .env} file show no references.
     */
    static Set<String> find(Map<String, String> inputs, Config config, List<String> configFile) {
        var passwords = new ArrayList<String>();
        for (var name : config.getPropertyNames()) {
            if (isStoreSetting(name)) { // Other values may be impossible to resolve.
                var value = config.getConfigValue(name).getValue();
                passwords.addAll(passwordsIn(name, value == null ? "" : value));
            }
        }
        var referenced = references(config, configFile);
        return inputs.entrySet().stream()
                .filter(input -> !passwordsIn(input.getKey(), input.getValue()).isEmpty()
                        || (referenced.contains(toVariable(input.getKey()))
                                && passwords.stream().anyMatch(input.getValue()::contains)))
                .map(Map.Entry::getKey)
                .collect(toSet());
    }

    private static boolean isStoreSetting(String name) {
        return STORE_SETTING.matcher(toBaseVariable(name)).matches();
    }

    private static List<String> passwordsIn(String setting, String value) {
        if (!isStoreSetting(setting)) {
            return List.of();
        }
        var variable = toBaseVariable(setting);
        var passwords = variable.matches(".*_(URL|HOSTS)")
                ? UrlCredentials.passwords(value)
                : variable.endsWith("PASSWORD") ? Stream.of(value) : Stream.<String>empty();
        return passwords.filter(password -> !password.isEmpty()).toList();
    }

    /** Returns the names that the configuration refers to, as variable names. */
    private static Set<String> references(Config config, List<String> configFile) {
        var texts = new ArrayList<>(configFile);
        for (var source : config.getConfigSources()) {
            // The environment has the program's variables, and a system property has its command line.
            boolean isShared = source instanceof EnvConfigSource || source instanceof SysPropConfigSource;
            for (var name : source.getPropertyNames()) {
                var value = !isShared || SettingNames.hasKnownPrefix(name) ? source.getValue(name) : null;
                if (value != null) {
                    texts.add(value);
                }
            }
        }
        return texts.stream()
                .flatMap(text -> REFERENCE.matcher(text).results())
                .flatMap(reference -> Stream.of(reference.group(1), reference.group(2)))
                .map(SettingNames::toVariable)
                .collect(toSet());
    }
}
