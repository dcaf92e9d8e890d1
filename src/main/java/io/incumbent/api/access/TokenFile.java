package io.incumbent.api.access;

import io.incumbent.platform.auth.BearerTokens;
import io.incumbent.platform.auth.TokenLine;
import io.incumbent.platform.config.TextFile;
import io.incumbent.platform.logging.Log;
import io.incumbent.platform.logging.LogMessage;
import io.quarkus.runtime.configuration.ConfigurationException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Optional;
import org.jboss.logging.Logger.Level;

/**
 * A file of bearer tokens that is reloaded when it changes. See {@link TokenLine#readAll} for the format.
 *
 * <p>At startup, every line must be valid. A reload skips invalid lines instead of failing, so that removing a token
 * revokes it even if the file also contains a mistake.
 */
final class TokenFile {

    private static final Log LOG = Log.of(TokenFile.class);

    private static final Version DELETED = new Version(FileTime.fromMillis(0), -1);

    private final String key;
    private final Path file;
    private volatile Snapshot snapshot;
    private volatile boolean unreadable; // Limits the warning to one until a reload succeeds.

    /** Identifies a version of the file. The size is included because two writes can have the same timestamp. */
    private record Version(FileTime modified, long size) {}

    private record Snapshot(Version version, BearerTokens tokens) {}

    /**
     * Loads the file.
     *
     * @param key the configuration key of the file, for error messages
     * @throws ConfigurationException if the file cannot be read, has no tokens, or has an invalid token
     */
    TokenFile(String key, Path file) {
        this.key = key;
        this.file = file;
        try {
            // Read the version first, so that a concurrent change triggers a reload on the next request.
            var version = readVersion();
            var lines = TokenLine.readAll(file);
            var problem = lines.isEmpty() ? Optional.of("the file contains no tokens") : firstProblem(lines);
            if (problem.isPresent()) {
                throw new ConfigurationException(
                        "%s (%s): %s; %s".formatted(key, file, problem.get(), BearerTokens.tokenRequirements()));
            }
            this.snapshot = new Snapshot(version, BearerTokens.ignoringInvalid(lines));
        } catch (IOException e) {
            throw new ConfigurationException(
                    "%s: cannot read the token file %s (%s)".formatted(key, file, TextFile.describe(e)));
        }
    }

    private static Optional<String> firstProblem(List<TokenLine> lines) {
        return lines.stream().flatMap(line -> line.problem().stream()).findFirst();
    }

    boolean accepts(List<String> authorization) {
        reloadIfChanged();
        return snapshot.tokens().accepts(authorization);
    }

    private void reloadIfChanged() {
        try {
            var version = Files.exists(file) ? readVersion() : DELETED;
            if (!version.equals(snapshot.version())) {
                var lines = version.equals(DELETED) ? List.<TokenLine>of() : readChangedFile();
                snapshot = new Snapshot(version, BearerTokens.ignoringInvalid(lines));
                int invalid = lines.size() - snapshot.tokens().count();
                LOG.log(
                        invalid > 0 || lines.isEmpty() ? Level.WARN : Level.INFO,
                        LogMessage.of("token file reloaded")
                                .with("key", key)
                                .with("valid", snapshot.tokens().count())
                                .with("invalid", invalid));
                firstProblem(lines)
                        .ifPresent(problem -> LOG.warn(LogMessage.of("ignoring an invalid token: " + problem)
                                .with("file", file)));
            }
            unreadable = false;
        } catch (IOException e) {
            if (!unreadable) {
                LOG.warn("cannot reload the token file " + file + "; the previous tokens remain valid: "
                        + TextFile.describe(e));
            }
            unreadable = true;
        }
    }

    /** A file that cannot be decoded has no valid tokens, because the edit may have been meant to revoke one. */
    private List<TokenLine> readChangedFile() throws IOException {
        try {
            return TokenLine.readAll(file);
        } catch (TextFile.EncodingException e) {
            LOG.warn("rejecting all tokens in " + e.getMessage());
            return List.of();
        }
    }

    private Version readVersion() throws IOException {
        return new Version(Files.getLastModifiedTime(file), Files.size(file));
    }
}
