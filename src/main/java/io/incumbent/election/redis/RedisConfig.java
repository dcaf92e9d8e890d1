package io.incumbent.election.redis;

import io.smallrye.config.ConfigMapping;
import io.smallrye.config.WithConverter;
import io.smallrye.config.WithDefault;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Redis connection settings. The password and the client type use Quarkus's {@code quarkus.redis} keys. */
@ConfigMapping(prefix = "incumbent.redis")
public interface RedisConfig {

    /** The address of the Redis server, or a comma-separated list of addresses for Redis Sentinel or Redis Cluster. */
    @WithDefault("redis://127.0.0.1:6379")
    List<@WithConverter(RedisAddressConverter.class) String> hosts();

    /**
     * How many replicas of the Redis primary must acknowledge each renewal while the leader rides through a PostgreSQL
     * outage. Defaults to the most that the group has ever seen online. Set it after you remove a replica permanently,
     * or if a managed service hides its replicas. If it is lower than the number of replicas that can be promoted, a
     * partition can cause two leaders.
     */
    Optional<Integer> replicas();

    /** A file that contains the Redis password. It is read for every new connection. */
    Optional<String> passwordFile();

    /**
     * A file that contains the name of the Redis ACL user. The file is read for every new connection. A username in
     * {@code incumbent.redis.hosts} takes precedence.
     */
    Optional<String> usernameFile();

    /**
     * The password of the Sentinels, if it differs from the Redis password. If it is set, the Redis username and
     * password, including those in {@code incumbent.redis.hosts}, are not sent to the Sentinels.
     */
    Optional<String> sentinelPassword();

    /**
     * A file that contains the password of the Sentinels. The file is read for every new connection, and takes
     * precedence over {@code incumbent.redis.sentinel-password}.
     */
    Optional<String> sentinelPasswordFile();

    /** The ACL user on the Sentinels. It applies only if the Sentinels have their own password. */
    Optional<String> sentinelUsername();

    /**
     * A PEM file with the CA certificates for verifying a {@code rediss://} server. These certificates replace the
     * system's CAs.
     */
    Optional<Path> ca();

    /**
     * A PEM file with the client certificate and its chain, for a Redis server that requires mutual TLS (mTLS). Set it
     * together with {@code incumbent.redis.key}.
     */
    Optional<Path> certificate();

    /** A PEM file with the private key for {@code incumbent.redis.certificate}, without a passphrase. */
    Optional<Path> key();

    /**
     * Whether the certificate of a {@code rediss://} server must match its host name. Defaults to {@code true} if
     * {@code incumbent.redis.ca} or {@code incumbent.redis.certificate} is set. Otherwise, the Quarkus settings decide,
     * and by default they do not verify the host name.
     */
    Optional<Boolean> verifyHostname();
}
