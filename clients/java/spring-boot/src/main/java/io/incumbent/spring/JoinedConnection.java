package io.incumbent.spring;

import io.incumbent.client.SurroundingTransaction;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLTransactionRollbackException;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.datasource.ConnectionProxy;

/** The connection of work that has joined a transaction. A rollback fails that transaction, as an exception does. */
record JoinedConnection(Connection target, SurroundingTransaction transaction) implements InvocationHandler {

    static Connection wrap(Connection target, SurroundingTransaction transaction) {
        return (Connection) Proxy.newProxyInstance(
                JoinedConnection.class.getClassLoader(),
                new Class<?>[] {ConnectionProxy.class},
                new JoinedConnection(target, transaction));
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // A proxy equals only itself.
    public @Nullable Object invoke(Object proxy, Method method, Object[] arguments) throws Throwable {
        var name = method.getName();
        if (name.equals("rollback")
                && method.getParameterCount() == 0
                && transaction.abortReason().isEmpty()) {
            transaction.abort(new SQLTransactionRollbackException(
                    "The transaction cannot commit, because work that joined it in Term.fenced has rolled it back."
                            + " To keep the other items, use one transaction per item.",
                    "40000"));
        }
        // The driver rejects these calls within a transaction, even though they would change nothing.
        if ((name.equals("setTransactionIsolation") && arguments[0].equals(Connection.TRANSACTION_READ_COMMITTED))
                || (name.equals("setReadOnly") && arguments[0].equals(false))) {
            return null;
        }
        try {
            return switch (name) {
                case "getTargetConnection" -> target;
                case "equals" -> proxy == arguments[0];
                default -> method.invoke(target, arguments);
            };
        } catch (InvocationTargetException e) {
            throw e.getTargetException();
        }
    }
}
