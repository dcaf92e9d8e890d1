package io.incumbent.api.queue;

import io.incumbent.webhook.dispatch.queue.ClaimHandle;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;

/** The token that identifies a claim in a worker's reports. It consists of the claim's owner and attempt number. */
final class ClaimToken {

    private static final String OWNER_PREFIX = "pull-";
    private static final int RANDOM_BYTES = 15;

    private static final Pattern FORMAT = Pattern.compile("(?<owner>[A-Za-z0-9_-]{20})\\.(?<attempt>[1-9][0-9]{0,8})");

    private ClaimToken() {}

    /** Generates a random owner ID that other workers cannot guess. */
    static String newOwner() {
        var bytes = new byte[RANDOM_BYTES];
        // The generator is not a static field, because a native image would seed it at build time.
        new SecureRandom().nextBytes(bytes);
        return OWNER_PREFIX + Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }

    static String format(ClaimHandle claim) {
        return claim.owner().substring(OWNER_PREFIX.length()) + "." + claim.attempt();
    }

    /** Returns the claim that the token identifies, or empty if the token is malformed. */
    static Optional<ClaimHandle> parse(UUID signal, String token) {
        var parts = FORMAT.matcher(token);
        if (!parts.matches()) {
            return Optional.empty();
        }
        var owner = OWNER_PREFIX + parts.group("owner");
        return Optional.of(new ClaimHandle(signal, owner, Integer.parseInt(parts.group("attempt"))));
    }
}
