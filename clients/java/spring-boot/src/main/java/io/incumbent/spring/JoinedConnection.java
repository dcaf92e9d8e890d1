package io.incumbent.spring;

import io.incumbent.client.SurroundingTransaction.Rollback;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.datasource.ConnectionProxy;

/** Lets work that has joined a transaction use its connection as if the transaction were its own. */
record JoinedConnection(Connection target, Rollback rollback) implements InvocationHandler {

    static Connection wrap(Connection target, Rollback rollback) {
        return (Connection) Proxy.newProxyInstance(
                JoinedConnection.class.getClassLoader(),
                new Class<?>[] {ConnectionProxy.class},
                new JoinedConnection(target, rollback));
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // A proxy equals only itself.
    public @Nullable Object invoke(Object proxy, Method method, Object[] arguments) throws Throwable {
        var name = method.getName();
        if (name.equals("rollback") && method.getParameterCount() == 0) {
            rollback.run();
            return null;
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
