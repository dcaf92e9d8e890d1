package io.incumbent.spring;

import io.incumbent.client.SqlWork;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import javax.sql.DataSource;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * A data source and the ones that it wraps. Only Spring's plain proxies count as wrappers, because bypassing any other
 * one could change the user, the schema or the database.
 *
 * @param layers the data sources from the outermost to the innermost
 */
record DataSourceLayers(List<DataSource> layers) {

    /** The connection of a transaction that belongs to another layer. */
    private static final class SharedConnection extends ConnectionHolder {
        SharedConnection(Connection connection) {
            super(connection, true);
        }
    }

    static DataSourceLayers of(DataSource dataSource) {
        var layers = new ArrayList<DataSource>();
        var layer = dataSource;
        while (layer instanceof DelegatingDataSource proxy && isPlain(proxy)) {
            // A transaction-aware proxy has no transactions of its own.
            if (!(proxy instanceof TransactionAwareDataSourceProxy)) {
                layers.add(proxy);
            }
            layer = Objects.requireNonNull(proxy.getTargetDataSource());
        }
        layers.add(layer);
        return new DataSourceLayers(List.copyOf(layers));
    }

    private static boolean isPlain(DelegatingDataSource proxy) {
        return proxy.getClass() == DelegatingDataSource.class
                || proxy instanceof LazyConnectionDataSourceProxy
                || proxy instanceof TransactionAwareDataSourceProxy;
    }

    DataSource outermost() {
        return layers.get(0);
    }

    /** Returns the layer with a transaction in progress, or else the managed data source with the same pool. */
    Optional<DataSource> transactional(List<DataSource> managed) {
        return layers.stream()
                .filter(it -> managed.contains(it) || hasOwnTransaction(it))
                .findFirst()
                .or(() -> managed.stream()
                        .filter(it -> !Collections.disjoint(of(it).layers, layers))
                        .findFirst());
    }

    /** Makes a JdbcTemplate on a wrapper use the transaction of the target while the work runs. */
    <T> SqlWork<T> sharing(DataSource target, SqlWork<T> work) {
        return connection -> {
            var shared = new SharedConnection(connection);
            var replaced = new HashMap<DataSource, Optional<Object>>();
            for (var layer : layers) {
                // The target gets its connections from its own layers, so those are left alone.
                if (!of(target).layers.contains(layer) && !hasOwnTransaction(layer)) {
                    replaced.put(
                            layer,
                            Optional.ofNullable(TransactionSynchronizationManager.unbindResourceIfPossible(layer)));
                    TransactionSynchronizationManager.bindResource(layer, shared);
                }
            }
            try {
                T result = work.run(connection);
                if (shared.isRollbackOnly()) {
                    throw new SQLException("The fenced work was rolled back, because it was marked as rollback-only.");
                }
                return result;
            } finally {
                replaced.forEach((layer, previous) -> {
                    TransactionSynchronizationManager.unbindResource(layer);
                    previous.ifPresent(it -> TransactionSynchronizationManager.bindResource(layer, it));
                });
            }
        };
    }

    static boolean hasOwnTransaction(DataSource layer) {
        return !(TransactionSynchronizationManager.getResource(layer) instanceof SharedConnection)
                && (OpenTransaction.on(layer).isPresent()
                        || UntrackedTransaction.on(layer).isPresent());
    }
}
