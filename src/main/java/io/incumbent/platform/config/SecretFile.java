package io.incumbent.platform.config;

import io.incumbent.platform.logging.KnownSecrets;
import io.incumbent.platform.logging.Log;
import io.quarkus.runtime.configuration.ConfigurationException;
import java.io.IOException;
import java.nio.file.Path;
import org.apache.commons.lang3.StringUtils;

/** A secret without a trailing line break. It is read from its file on every use, so that it can be rotated. */
public final class SecretFile {

    private final Path path;
    private final boolean isPassword;
    private volatile String lastValue;

    /** @throws ConfigurationException if the file is unreadable or empty */
    public SecretFile(String key, String path) {
        this.path = Path.of(path);
        this.isPassword = !key.endsWith("username-file");
        try {
            this.lastValue = StringUtils.chomp(TextFile.read(this.path));
        } catch (IOException e) {
            throw unusable(key, path, TextFile.describe(e));
        }
        if (lastValue.isEmpty()) {
            throw unusable(key, path, "the file is empty");
        }
    }

    private static ConfigurationException unusable(String key, String path, String reason) {
        return new ConfigurationException(
                "%s is '%s': the file must exist, be readable by this process, and contain the value (%s)"
                        .formatted(key, path, reason));
    }

    /**
     * Reads the secret from the file. Falls back to the last known value if the file is empty or unreadable, which can
     * happen during a rotation.
     */
    public String read() {
        try {
            var text = StringUtils.chomp(TextFile.read(path));
            lastValue = text.isEmpty() ? lastValue : text;
        } catch (TextFile.EncodingException e) {
            // The logger is not static, because this class is loaded before logging is configured.
            Log.of(SecretFile.class).warn("cannot reload " + e.getMessage() + "; using the previous value");
        } catch (IOException e) {
            // Keep the last known value. If it is outdated, the store reports an authentication failure.
        }
        if (isPassword) {
            KnownSecrets.add(path.toString(), lastValue);
        }
        return lastValue;
    }
}
