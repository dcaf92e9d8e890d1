package io.incumbent.bench;

import io.incumbent.platform.database.sql.Sql;
import io.incumbent.stores.RedisServer;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;

/** The cumulative counters of one PostgreSQL database and, if there is one, of a Redis server. */
record StoreUsage(long transactions, long logins, long walBytes, Optional<Redis> redis) {

    private static final String SELECT_COUNTERS = """
            SELECT xact_commit + xact_rollback, sessions, (pg_current_wal_insert_lsn() - '0/0')::bigint
              FROM pg_stat_database WHERE datname = current_database()
            """;

    record Redis(long commands, long connections, long memoryBytes) {

        static Redis read(RedisServer server) {
            String info = server.withClient(client -> client.info());
            return new Redis(
                    field(info, "total_commands_processed:"),
                    field(info, "connected_clients:"),
                    field(info, "used_memory:"));
        }

        private static long field(String info, String prefix) {
            return info.lines()
                    .filter(line -> line.startsWith(prefix))
                    .mapToLong(line -> Long.parseLong(line.substring(prefix.length())))
                    .findFirst()
                    .orElseThrow();
        }
    }

    static StoreUsage read(Connection database, Optional<RedisServer> redis) throws SQLException {
        var redisUsage = redis.map(Redis::read);
        return Sql.queryOne(
                database,
                SELECT_COUNTERS,
                row -> new StoreUsage(row.getLong(1), row.getLong(2), row.getLong(3), redisUsage));
    }
}
