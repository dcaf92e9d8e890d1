package io.incumbent.process.monitoring;

import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;

import io.incumbent.stores.Ports;
import java.nio.file.Files;

/** Something that happens to the stores, or to the access of one instance, while a group is running. */
enum StoreIncident {
    POSTGRES_PASSWORD_ROTATED,
    /** The standby then has no connection on which to report the error. */
    POSTGRES_PASSWORD_ROTATED_AND_CONNECTIONS_LOST,
    POSTGRES_LOGIN_DISABLED,
    POSTGRES_CONNECTION_LIMIT_REACHED,
    /** Renewals and polls do not need this privilege. */
    POSTGRES_HISTORY_GRANT_REVOKED,
    POSTGRES_TERM_GRANT_REVOKED,
    POSTGRES_LEASE_GRANT_REVOKED,
    /** Open connections keep working, as after a change of DNS. */
    POSTGRES_ADDRESS_CHANGED,
    POSTGRES_ADDRESS_LEADS_TO_REPLICA,
    POSTGRES_READ_ONLY,
    /** Another role holds the lock, so the instances cannot end its session. */
    POSTGRES_FENCE_LOCK_HELD,
    POSTGRES_RESTARTED,
    REDIS_PASSWORD_ROTATED,
    REDIS_PASSWORD_ROTATED_AND_CONNECTIONS_LOST,
    /** A rejected bid does not need SET or HSET. */
    REDIS_SET_DENIED,
    REDIS_HSET_DENIED,
    REDIS_ADDRESS_WRONG,
    REDIS_ADDRESS_LEADS_TO_REPLICA,
    REDIS_READ_ONLY,
    REDIS_OUT_OF_MEMORY,
    CA_FILE_REPLACED,
    CERTIFICATE_REPLACED,
    CONNECTIONS_LOST;

    /** Applies the incident to one instance. An incident of a server affects all of them. */
    void apply(SecuredGroup group, SecuredGroup.Member member) throws Exception {
        var role = member.name;
        switch (this) {
            case POSTGRES_PASSWORD_ROTATED -> group.sql("ALTER ROLE " + role + " PASSWORD 'rotated'");
            case POSTGRES_PASSWORD_ROTATED_AND_CONNECTIONS_LOST -> {
                POSTGRES_PASSWORD_ROTATED.apply(group, member);
                member.postgresProxy.dropConnections();
            }
            case POSTGRES_LOGIN_DISABLED -> group.sql("ALTER ROLE " + role + " NOLOGIN");
            case POSTGRES_CONNECTION_LIMIT_REACHED -> group.sql("ALTER ROLE " + role + " CONNECTION LIMIT 1");
            case POSTGRES_HISTORY_GRANT_REVOKED -> group.sql("REVOKE INSERT ON leadership_history FROM " + role);
            case POSTGRES_TERM_GRANT_REVOKED -> group.sql("REVOKE UPDATE ON leadership FROM " + role);
            case POSTGRES_LEASE_GRANT_REVOKED -> group.sql("REVOKE UPDATE ON leadership_lease FROM " + role);
            case POSTGRES_ADDRESS_CHANGED -> member.postgresPort.set(0);
            case POSTGRES_ADDRESS_LEADS_TO_REPLICA -> member.postgresPort.set(group.startPostgresReplica());
            case POSTGRES_READ_ONLY -> group.sql("ALTER ROLE " + role + " SET default_transaction_read_only = on");
            case POSTGRES_FENCE_LOCK_HELD -> group.holdFenceLock();
            case POSTGRES_RESTARTED -> group.postgres.restart();
            case REDIS_PASSWORD_ROTATED -> member.acl("resetpass >rotated");
            case REDIS_PASSWORD_ROTATED_AND_CONNECTIONS_LOST -> {
                REDIS_PASSWORD_ROTATED.apply(group, member);
                member.redisProxy.dropConnections();
            }
            case REDIS_SET_DENIED -> member.acl("-set");
            case REDIS_HSET_DENIED -> member.acl("-hset");
            case REDIS_ADDRESS_WRONG -> moveRedis(member, 0);
            case REDIS_ADDRESS_LEADS_TO_REPLICA -> moveRedis(member, group.startRedisReplica(member));
            case REDIS_READ_ONLY -> group.redis.withClient(jedis -> jedis.slaveof("127.0.0.1", Ports.free()));
            case REDIS_OUT_OF_MEMORY -> group.redis.withClient(jedis -> jedis.configSet("maxmemory", "1"));
            case CA_FILE_REPLACED -> Files.copy(group.unknownCa().certificate(), member.caFile, REPLACE_EXISTING);
            case CERTIFICATE_REPLACED -> group.installCertificate(group.unknownCa());
            case CONNECTIONS_LOST -> {
                member.postgresProxy.dropConnections();
                member.redisProxy.dropConnections();
            }
        }
    }

    private static void moveRedis(SecuredGroup.Member member, int port) {
        member.redisPort.set(port);
        member.redisProxy.dropConnections();
    }
}
