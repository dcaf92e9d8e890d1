package io.incumbent.election.store;

import java.lang.reflect.Proxy;

/** Creates stand-ins for collaborators that the code under test must not call. */
public final class Unused {

    private Unused() {}

    /** Returns an implementation of the interface whose methods all fail the test. */
    public static <T> T of(Class<T> type) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (_, method, _) -> {
            throw new AssertionError(method);
        }));
    }
}
