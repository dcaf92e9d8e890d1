package io.incumbent.platform.database.connection;

import io.agroal.api.AgroalDataSource;
import io.incumbent.stores.PostgresServer;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.postgresql.PGConnection;
import org.postgresql.PGStatement;

/**
 * Wraps a pool so that a connection is terminated after a commit has taken effect, but before the caller receives the
 * response.
 */
public final class LostCommitResponses {

    private final BooleanSupplier shouldDropResponse;
    private final boolean includesAutocommit;
    private final AtomicInteger lostCount = new AtomicInteger();

    /**
     * Creates the fault injector.
     *
     * @param shouldDropResponse called on every commit, including the implicit commit of a query in autocommit mode
     */
    public LostCommitResponses(BooleanSupplier shouldDropResponse) {
        this(shouldDropResponse, true);
    }

    private LostCommitResponses(BooleanSupplier shouldDropResponse, boolean includesAutocommit) {
        this.shouldDropResponse = shouldDropResponse;
        this.includesAutocommit = includesAutocommit;
    }

    /** Ignores statements in autocommit mode, so that a fault intended for a transaction cannot hit another query. */
    public static LostCommitResponses ofExplicitCommits(BooleanSupplier shouldDropResponse) {
        return new LostCommitResponses(shouldDropResponse, false);
    }

    /** Returns the number of responses lost so far. */
    public int lostCount() {
        return lostCount.get();
    }

    public AgroalDataSource wrap(AgroalDataSource pool) {
        return proxy(
                AgroalDataSource.class,
                pool,
                (method, result) -> method.equals("getConnection") ? wrap((Connection) result) : result);
    }

    private Connection wrap(Connection connection) {
        return proxy(Connection.class, connection, (method, result) -> {
            if (method.equals("commit")) {
                maybeDropResponse(connection);
            }
            return method.equals("prepareStatement") ? wrap((PreparedStatement) result, connection) : result;
        });
    }

    private PreparedStatement wrap(PreparedStatement statement, Connection connection) {
        return proxy(PreparedStatement.class, statement, (method, result) -> {
            if (method.startsWith("execute")
                    && (connection.getAutoCommit()
                            ? includesAutocommit
                            : statement.unwrap(PGStatement.class).toString().endsWith("COMMIT"))) {
                maybeDropResponse(connection);
            }
            return result;
        });
    }

    private void maybeDropResponse(Connection connection) throws SQLException {
        if (shouldDropResponse.getAsBoolean()) {
            lostCount.incrementAndGet();
            var url = connection.getMetaData().getURL();
            int backendPid = connection.unwrap(PGConnection.class).getBackendPID();
            PostgresServer.execute(url, "SELECT pg_terminate_backend(" + backendPid + ", 5000)");
            throw new SQLException("no answer", "08006");
        }
    }

    /** Transforms the result of a call on the real object, or throws an exception instead. */
    @FunctionalInterface
    private interface ResultMapper {
        Object map(String method, Object result) throws SQLException;
    }

    private static <T> T proxy(Class<T> type, T target, ResultMapper mapper) {
        InvocationHandler handler = (proxy, method, arguments) -> {
            try {
                return mapper.map(method.getName(), method.invoke(target, arguments));
            } catch (InvocationTargetException e) {
                throw e.getCause();
            }
        };
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }
}
