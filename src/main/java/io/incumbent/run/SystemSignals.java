package io.incumbent.run;

import java.lang.reflect.Proxy;

/** Installs handlers for OS signals. */
public final class SystemSignals {

    private SystemSignals() {}

    /**
     * Replaces the default action for an OS signal. This uses {@code sun.misc.Signal} through reflection, because any
     * direct use causes a compiler warning that cannot be suppressed.
     *
     * @param name the signal name without the SIG prefix, such as HUP
     */
    public static void handle(String name, Runnable action) {
        try {
            var signalClass = Class.forName("sun.misc.Signal");
            var handlerClass = Class.forName("sun.misc.SignalHandler");
            var handler = Proxy.newProxyInstance(
                    handlerClass.getClassLoader(), new Class<?>[] {handlerClass}, (_, method, _) -> {
                        if (method.getName().equals("handle")) {
                            action.run();
                        }
                        return null;
                    });
            signalClass
                    .getMethod("handle", signalClass, handlerClass)
                    .invoke(null, signalClass.getConstructor(String.class).newInstance(name), handler);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("cannot install a handler for SIG" + name, e);
        }
    }
}
