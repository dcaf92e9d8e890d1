package io.incumbent.platform.database.driver;

import io.incumbent.stores.PostgresServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/**
 * A PostgreSQL server with a certificate for 127.0.0.1, issued by {@code ca.crt}. The role {@code client} logs in with
 * a certificate, {@code postgres} needs no credentials, and all other roles need a password.
 */
public record TlsPostgres(PostgresServer server, Path directory) implements AutoCloseable {

    private static final String CREATE_FILES = """
            issue() {
              openssl req -new -key $1.key -subj /CN=$2 |
                openssl x509 -req -CA ca.crt -CAkey ca.key -set_serial $3 -days 30 -extfile extensions -out $1.crt
            }
            echo subjectAltName=IP:127.0.0.1 > extensions
            for name in ca other-ca server ec; do openssl ecparam -name prime256v1 -genkey -out $name.key; done
            for name in ca other-ca; do openssl req -x509 -key $name.key -subj /CN=$name -days 30 -out $name.crt; done
            openssl genrsa -traditional -out rsa.key 2048
            issue server server 1
            issue ec client 2
            issue rsa client 3
            openssl x509 -in ca.crt -outform der -out ca.der
            openssl pkcs8 -topk8 -nocrypt -in ec.key -out ec-pkcs8.key
            openssl pkcs8 -topk8 -nocrypt -in rsa.key -out rsa-pkcs8.key
            openssl pkcs8 -topk8 -nocrypt -in rsa.key -outform der -out rsa.pk8
            openssl pkcs8 -topk8 -passout pass:secret -in rsa.key -out encrypted.key
            openssl pkcs12 -export -name user -in rsa.crt -inkey rsa.key -passout pass:secret -out rsa.p12
            openssl pkcs12 -export -in ec.crt -inkey ec.key -passout pass:secret -out unnamed.p12
            cat ec.crt other-ca.crt ca.crt ca.crt > bundle.crt
            openssl req -x509 -newkey ed25519 -nodes -subj /CN=server -keyout ed25519.key -out ed25519.crt
            chmod 600 server.key ed25519.key
            chmod 640 ec*.key
            chmod 644 rsa*.key
            """;

    public static TlsPostgres start(Path directory) throws IOException, InterruptedException {
        return start(directory, "server");
    }

    /** Starts a server that presents the certificate {@code server} or the self-signed {@code ed25519}. */
    static TlsPostgres start(Path directory, String certificate) throws IOException, InterruptedException {
        var openssl = new ProcessBuilder("sh", "-ec", CREATE_FILES)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start();
        var output = openssl.inputReader().readAllAsString();
        if (openssl.waitFor() != 0) {
            throw new IOException(output);
        }
        var hba = Files.writeString(directory.resolve("hba"), """
                host all postgres 127.0.0.1/32 trust
                hostssl all client 127.0.0.1/32 cert
                host all client 127.0.0.1/32 reject
                host all all 127.0.0.1/32 scram-sha-256
                """);
        var server = PostgresServer.start(Map.of(
                "ssl", "on",
                "ssl_ca_file", directory.resolve("ca.crt").toString(),
                "ssl_cert_file", directory.resolve(certificate + ".crt").toString(),
                "ssl_key_file", directory.resolve(certificate + ".key").toString(),
                "hba_file", hba.toString()));
        PostgresServer.execute(server.url(), "CREATE ROLE client LOGIN");
        return new TlsPostgres(server, directory);
    }

    /** Replaces {@code HOST} with the server's address and {@code DIR} with the directory of the certificates. */
    public String expand(String url) {
        return url.replace("HOST", "127.0.0.1:" + server.port()).replace("DIR", directory.toString());
    }

    @Override
    public void close() {
        server.close();
    }
}
