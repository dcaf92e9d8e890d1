package io.incumbent.election.redis.client;

import io.smallrye.config.ConfigMapping;
import io.smallrye.config.WithConverter;
import io.smallrye.config.WithDefault;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Redis connection settings. The password and the client type use Quarkus's {@code quarkus.redis} keys. */
@ConfigMapping(prefix = "incumbent.redis")
public interface RedisConfig {

    /** The address of the Redis server, or a list of Sentinels or cluster nodes. */
    @WithDefault("redis://127.0.0.1:6379")
    List<@WithConverter(RedisAddressConverter.class) String> hosts();

    /**
     * How many replicas of the Redis primary must acknowledge each renewal while the leader rides through a PostgreSQL
     * outage. Defaults to the most that the group has ever seen online. If it is lower than the number of replicas that
     * can be promoted, a partition can cause two leaders.
     */
    Optional<Integer> replicas();

    /** A file that contains the Redis password. */
    Optional<String> passwordFile();

    /**
     * A file that contains the name of the Redis ACL user. A username in {@code incumbent.redis.hosts} takes
     * precedence.
     */
    Optional<String> usernameFile();

    /**
     * The password of the Sentinels, if it differs from the Redis password. If it is set, the Redis username and
     * password, including those in {@code incumbent.redis.hosts}, are not sent to the Sentinels.
     */
    Optional<String> sentinelPassword();

    /**
     * A file that contains the password of the Sentinels. It takes precedence over
     * {@code incumbent.redis.sentinel-password}.
     */
    Optional<String> sentinelPasswordFile();

    /** The ACL user on the Sentinels. It applies only if the Sentinels have their own password. */
    Optional<String> sentinelUsername();

    /** A PEM file with the CA certificates for verifying a {@code rediss://} server. */
    Optional<Path> ca();

    /**
     * A PEM file with the client certificate and its chain, for mutual TLS with Redis. It requires
     * {@code incumbent.redis.key}.
     */
    Optional<Path> certificate();

    /** A PEM file with the private key for {@code incumbent.redis.certificate}, without a passphrase. */
    Optional<Path> key();

    /**
     * Whether the certificate of a {@code rediss://} server must match its host name. Defaults to {@code true}. With
     * {@code false}, any server that has a certificate from a trusted CA can pose as Redis and obtain the password.
     */
    Optional<Boolean> verifyHostname();
}
