package io.incumbent.election.redis;

import io.incumbent.election.protocol.LeaseHolder;
import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.logging.Diagnosis;
import io.incumbent.platform.logging.Log;
import io.incumbent.platform.logging.LogMessage;
import io.incumbent.platform.logging.LogRateLimiter;
import io.incumbent.platform.logging.LogText;
import java.util.Optional;
import java.util.function.Supplier;

/** Logs unexpected data in Redis, such as a lease written by another program, and missing pub/sub permissions. */
public record RedisRecordLog(
        InstanceIdentity identity, RedisKeys keys, Supplier<String> databaseId, LogRateLimiter repeatLimit) {

    private static final Log LOG = Log.of(RedisRecordLog.class);

    static final String SEPARATE_SERVICE_ADVICE = "Only if the instances belong to separate services, such as staging"
            + " and production, give one service a different group name. Within one service, that would create a"
            + " second leader.";

    /**
     * Logs anything unexpected about the lease or the term that is cached in Redis.
     *
     * @param cachedTermProblem why the cached term was ignored, or an empty string if it was not
     */
    void logAnomalies(LeaseValue value, Optional<LeaseHolder> holder, String cachedTermProblem) {
        holder.ifPresent(leaseHolder -> logIfUnexpected(value, leaseHolder));
        if (cachedTermProblem.equals("unreadable") && repeatLimit.shouldLog(cachedTermProblem)) {
            LOG.warn(LogMessage.of("ignoring an unreadable copy of the term in Redis. PostgreSQL also stores"
                            + " the term, and the next lease renewal or election will overwrite the copy.")
                    .with("key", keys.term()));
        }
    }

    /** Logs that Redis rejected a notification, unless the error is empty. */
    void logPublishError(String error) {
        if (!error.isEmpty() && repeatLimit.shouldLog("notification")) {
            LOG.warn(LogMessage.of("the Redis user is not allowed to publish lease release notifications, so"
                            + " other instances may notice a released lease up to one renew interval late. Grant"
                            + " the permission with `ACL SETUSER <user> &" + keys.channel() + "`.")
                    .with("channel", keys.channel())
                    .withQuoted("error", LogText.detail(error)));
        }
    }

    void logSubscribeError(Throwable error) {
        if (repeatLimit.shouldLog("subscription")) {
            LOG.warn(LogMessage.of("the Redis user is not allowed to subscribe to lease release notifications,"
                            + " so this instance may notice a released lease up to one renew interval late. Grant"
                            + " the permission with `ACL SETUSER <user> +subscribe &" + keys.channel() + "`.")
                    .with("channel", keys.channel())
                    .withQuoted("error", LogText.detail(String.valueOf(error.getMessage()))));
        }
    }

    private void logIfUnexpected(LeaseValue value, LeaseHolder holder) {
        switch (holder.origin()) {
            case GROUP -> {}
            case OTHER_DATABASE -> {
                if (repeatLimit.shouldLog("database")) {
                    var otherInstance = holder.bid().instance();
                    var otherDatabase = value.database().orElse("");
                    LOG.error(otherDatabaseMessage()
                            .toLogMessage()
                            .with("key", "incumbent.election.group")
                            .with("value", identity.group())
                            .with("instance", identity.instance())
                            .with("database", databaseId.get())
                            .with("otherInstance", LogText.sanitizeValue(otherInstance))
                            .with("otherDatabase", LogText.sanitizeValue(otherDatabase)));
                }
            }
            case FOREIGN -> {
                if (repeatLimit.shouldLog("foreign")) {
                    LOG.warn(LogMessage.of("the lease was not written by Incumbent. It will expire within one"
                                    + " TTL; to remove it immediately, run `DEL` on its key in Redis.")
                            .with("key", keys.lease())
                            .withQuoted("value", LogText.detail(String.valueOf(value.text()))));
                }
            }
        }
    }

    /** Explains a lease that an instance with another database holds. */
    public static Diagnosis otherDatabaseMessage() {
        return Diagnosis.of(
                "this group and Redis server are also used with another database.",
                "This instance cannot become the leader while the other instance keeps renewing the"
                        + " lease. Check that all instances of this service use the same database. If it was restored"
                        + " or copied, restart the instances that still use the old ID from the database_identity"
                        + " table. " + SEPARATE_SERVICE_ADVICE);
    }
}
