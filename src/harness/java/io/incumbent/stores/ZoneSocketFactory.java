package io.incumbent.stores;

import java.net.Socket;
import java.util.Properties;

/** Makes the PostgreSQL driver connect from a zone. The driver instantiates this class by name. */
public final class ZoneSocketFactory extends DriverSocketFactory {

    private final String namespacePath;

    public ZoneSocketFactory(String namespacePath) {
        this.namespacePath = namespacePath;
    }

    static Properties driverProperties(Zone zone) {
        var properties = new Properties();
        properties.setProperty("socketFactory", ZoneSocketFactory.class.getName());
        properties.setProperty("socketFactoryArg", zone.namespace().path());
        return properties;
    }

    @Override
    public Socket createSocket() {
        return NetworkNamespace.newSocketIn(namespacePath);
    }
}
