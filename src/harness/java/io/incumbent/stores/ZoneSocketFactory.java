package io.incumbent.stores;

import java.net.InetAddress;
import java.net.Socket;
import java.util.Properties;
import javax.net.SocketFactory;

/** Makes the PostgreSQL driver connect from a zone. The driver instantiates this class by name. */
public final class ZoneSocketFactory extends SocketFactory {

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

    @Override
    public Socket createSocket(String host, int port) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Socket createSocket(String host, int port, InetAddress localHost, int localPort) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Socket createSocket(InetAddress host, int port) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Socket createSocket(InetAddress host, int port, InetAddress localHost, int localPort) {
        throw new UnsupportedOperationException();
    }
}
