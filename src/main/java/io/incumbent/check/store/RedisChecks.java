package io.incumbent.check.store;

import static io.incumbent.election.redis.InfoFields.parseField;

import io.incumbent.check.Check;
import io.incumbent.check.Result;
import io.incumbent.check.Result.Status;
import io.incumbent.election.redis.LeaseInspection;
import io.incumbent.election.redis.RedisEvictionCheck;
import io.incumbent.election.redis.RedisKeys;
import io.incumbent.election.redis.RedisRecordLog;
import io.incumbent.election.redis.client.RedisClient;
import io.incumbent.election.redis.client.RedisConfig;
import io.incumbent.election.redis.client.RedisErrorMessage;
import io.incumbent.election.redis.client.RedisFailure;
import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.logging.LogText;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/** All checks of Redis. They only read. */
final class RedisChecks implements Check {

    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(5);
    private static final String CONNECTION = "redis.connection";
    private static final String PERMISSIONS = "redis.permissions";
    private static final String WRITES = "redis.writes";
    private static final String LEASE = "redis.lease";

    /** The election works without these commands, but handovers are slower or the eviction policy is not checked. */
    private static final Set<String> OPTIONAL_COMMANDS = Set.of("publish", "subscribe", "info");

    /** Captures the host in an address such as {@code redis://***@host:6379} or {@code redis://[::1]}. */
    private static final Pattern ADDRESS = Pattern.compile("^\\w+://(\\*\\*\\*@)?(?<host>\\[.*]|[^:/]*).*");

    private static final Pattern VERSION_BEFORE_6_2 = Pattern.compile("([0-5]\\.|6\\.[01]\\.).*");

    private final LeaseInspection redis;
    private final RedisKeys keys;
    private final List<String> addresses;
    private final boolean verifiesServer;
    private final RedisErrorMessage errors;
    private final Supplier<Optional<String>> databaseId;

    /** @param databaseId waits for the ID of this configuration's database, and returns empty if it is unknown */
    RedisChecks(RedisClient client, RedisKeys keys, RedisConfig config, Supplier<Optional<String>> databaseId) {
        this.redis = new LeaseInspection(client.commands(), keys, CALL_TIMEOUT);
        this.keys = keys;
        this.addresses = client.addresses().orElseGet(config::hosts);
        this.verifiesServer = client.verifiesServer();
        this.errors = new RedisErrorMessage(config);
        this.databaseId = databaseId;
    }

    @Override
    public String name() {
        return "redis";
    }

    @Override
    public void run(Consumer<Result> results) {
        try {
            var _ = redis.keyType(); // Tests the connection. Even a denied command shows that the login works.
        } catch (RuntimeException e) {
            if (!isDenied(e)) {
                results.accept(failure(CONNECTION, e));
                results.accept(Result.skipped(name(), "The other Redis checks need a connection."));
                return;
            }
        }
        results.accept(Result.ok(CONNECTION, "Connected and authenticated."));
        results.accept(tls());
        try {
            permissions().forEach(results);
        } catch (RuntimeException e) {
            results.accept(isDenied(e) && !hasGroup() ? deniedWithoutGroup() : failure(PERMISSIONS, e));
        }
        results.accept(checkIfPermitted(WRITES, this::writes));
        results.accept(checkIfPermitted(LEASE, this::lease));
        // This comes last, because a proxy may close the connection when it receives INFO.
        serverIfAvailable().forEach(results);
    }

    private Result writes() {
        redis.requireWritable();
        return Result.ok(WRITES, "The server accepts writes.");
    }

    /** The election does not need {@code INFO}, which managed services and proxies often disable. */
    private List<Result> serverIfAvailable() {
        try {
            return server(redis.serverInfo());
        } catch (RuntimeException _) {
            return List.of(Result.skipped(
                    "redis.server", "INFO is not available, so the version and the eviction policy are unknown."));
        }
    }

    private Result tls() {
        var name = "redis.tls";
        if (verifiesServer && addresses.stream().allMatch(address -> address.startsWith("rediss:"))) {
            return Result.ok(name, "TLS is in use, and the certificate and host name are verified.");
        }
        var remote = addresses.stream().filter(address -> !isLocal(address)).toList();
        if (remote.isEmpty()) {
            return Result.ok(name, "The connection is local, so it does not need verified TLS.");
        }
        return remote.stream().allMatch(address -> address.startsWith("rediss:"))
                ? Result.warning(
                        name,
                        "TLS is in use, but the certificate or the host name is not verified.",
                        "Remove incumbent.redis.verify-hostname=false, and replace any trust-all setting with"
                                + " incumbent.redis.ca.")
                : Result.warning(
                        name,
                        "The connection is not encrypted.",
                        "Enable TLS in Redis, and use rediss:// in incumbent.redis.hosts.");
    }

    private static boolean isLocal(String address) {
        var host = ADDRESS.matcher(LogText.withoutParameters(address)).replaceFirst("${host}");
        return address.startsWith("unix:") || ServerChecks.isLoopback(host);
    }

    private List<Result> permissions() {
        var commands = redis.unavailableCommands().orElse(null);
        if (commands == null) {
            return List.of(
                    Result.skipped(PERMISSIONS, "Testing permissions without writing requires Redis 7.0 or later."));
        }
        var results = new ArrayList<Result>();
        if (!commands.denied().isEmpty()) {
            var problem = "The user may not run these commands on the group's keys or channel";
            results.add(
                    hasGroup()
                            ? unavailable(commands.denied(), problem, RedisErrorMessage.PERMISSION_ADVICE)
                            : deniedWithoutGroup());
        }
        if (!commands.unknown().isEmpty()) {
            results.add(unavailable(
                    commands.unknown(),
                    "The server has disabled these commands",
                    "Remove their rename-command lines from the Redis configuration, and restrict them"
                            + " with an ACL instead."));
        }
        return results.isEmpty()
                ? List.of(Result.ok(PERMISSIONS, "The user may use the group's keys and channel."))
                : results;
    }

    private boolean hasGroup() {
        return !keys.equals(RedisKeys.of(InstanceIdentity.NO_GROUP));
    }

    /** An ACL may allow only the keys of certain groups, so a denial does not show that an instance would fail. */
    private static Result deniedWithoutGroup() {
        return Result.warning(
                PERMISSIONS,
                "The user lacks a permission, or may use only the keys of certain groups.",
                "Specify the group with --group to check its keys and channel.");
    }

    private static Result unavailable(List<String> commands, String problem, String fix) {
        var status = OPTIONAL_COMMANDS.containsAll(commands) ? Status.WARNING : Status.FAILED;
        return new Result(PERMISSIONS, status, problem + ": " + String.join(", ", commands) + ".", Optional.of(fix));
    }

    /** Evaluates the output of {@code INFO}. */
    static List<Result> server(String info) {
        return List.of(version(info), role(info), eviction(info));
    }

    private static Result role(String info) {
        var name = "redis.primary";
        var fix = "Set incumbent.redis.hosts to the primary, or set quarkus.redis.client-type=sentinel.";
        return parseField(info, "role").equals(Optional.of("slave"))
                ? Result.failed(name, "The server is a replica.", fix)
                : Result.ok(name, "The server is a primary.");
    }

    private static Result eviction(String info) {
        var name = "redis.eviction";
        var warning = RedisEvictionCheck.warningFor(info);
        if (warning.isPresent()) {
            return Result.of(name, Status.WARNING, warning.get());
        }
        return parseField(info, "maxmemory_policy").isPresent()
                ? Result.ok(name, "Redis does not evict keys.")
                : Result.skipped(name, "The server does not report its eviction policy.");
    }

    private static Result version(String info) {
        var name = "redis.version";
        var valkey = parseField(info, "valkey_version");
        if (valkey.isPresent()) {
            return Result.ok(name, "Valkey " + valkey.get() + " is supported.");
        }
        var version = parseField(info, "redis_version");
        if (version.isEmpty()) {
            return Result.skipped(name, "The server does not report its version.");
        }
        var product = "Redis " + version.get();
        var fix = "Upgrade to Redis 6.2 or later.";
        return VERSION_BEFORE_6_2.matcher(version.get()).matches()
                ? Result.warning(name, product + " is not supported, so an instance may not work.", fix)
                : Result.ok(name, product + " is supported.");
    }

    private Result lease() {
        if (!hasGroup()) {
            return Result.skipped(LEASE, "No group is named.");
        }
        var id = databaseId.get();
        if (id.isEmpty()) {
            return Result.skipped(LEASE, "The lease cannot be compared with the database, which could not be read.");
        }
        var holder = redis.holder(id.get()).orElse(null);
        if (holder == null) {
            return Result.ok(LEASE, "No instance holds the lease.");
        }
        var instance = LogText.sanitizeValue(holder.bid().instance());
        return switch (holder.origin()) {
            case GROUP -> Result.ok(LEASE, "The lease is held by " + instance + ", which uses this database.");
            case OTHER_DATABASE ->
                Result.of(
                        LEASE,
                        Status.FAILED,
                        RedisRecordLog.otherDatabaseMessage().with("otherInstance", instance));
            case FOREIGN ->
                Result.warning(
                        LEASE,
                        "The lease was not written by Incumbent.",
                        "Make sure that no other program writes " + keys.lease() + ", then delete that key.");
        };
    }

    /** Skips a check if the user lacks a permission, which the permissions check has already reported. */
    private Result checkIfPermitted(String name, Supplier<Result> check) {
        try {
            return check.get();
        } catch (RuntimeException e) {
            return isDenied(e) ? Result.skipped(name, "The user lacks a required permission.") : failure(name, e);
        }
    }

    private static boolean isDenied(RuntimeException error) {
        return RedisFailure.of(error) == RedisFailure.RIGHTS_MISSING;
    }

    private Result failure(String name, RuntimeException error) {
        return Result.of(name, Status.FAILED, errors.explain(error));
    }
}
