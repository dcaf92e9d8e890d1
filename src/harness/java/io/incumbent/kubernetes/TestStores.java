package io.incumbent.kubernetes;

import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Runs PostgreSQL and Redis in their own namespace, as if they were managed separately from Incumbent. Each release
 * gets its own database.
 */
public final class TestStores implements AutoCloseable {

    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final String USER = "postgres";

    /** The name of the Secret that holds a release's connection settings. */
    static final String SECRET = "stores";

    /** The Secret key for the Redis TLS address. It differs from the key that the chart uses by default. */
    static final String REDIS_TLS_KEY = "redis-tls-hosts";

    static final String PASSWORD = "for-tests";

    private static final String SECURITY_CONTEXT =
            "{runAsNonRoot: true, runAsUser: 999, allowPrivilegeEscalation: false,"
                    + " capabilities: {drop: [ALL]}, seccompProfile: {type: RuntimeDefault}}";

    /** Without CPU requests, the stores can stall for longer than a lease while instances start next to them. */
    private static final String MANIFEST = """
            apiVersion: v1
            kind: Pod
            metadata: {name: postgres, labels: {app: postgres}}
            spec:
              nodeSelector: %1$s
              automountServiceAccountToken: false
              terminationGracePeriodSeconds: 1
              containers:
              - name: postgres
                image: %2$s
                imagePullPolicy: IfNotPresent
                args: [-c, ssl=on, -c, ssl_cert_file=/tls/tls.crt, -c, ssl_key_file=/tls/tls.key]
                env: [{name: POSTGRES_PASSWORD, value: %4$s}, {name: PGDATA, value: /data/postgres}]
                resources: {requests: {cpu: 500m}}
                startupProbe: {exec: {command: [pg_isready, -h, 127.0.0.1, -U, postgres]}, \
            periodSeconds: 1, timeoutSeconds: 5, failureThreshold: 180}
                volumeMounts: [{name: data, mountPath: /data}, {name: run, mountPath: /var/run/postgresql}, \
            {name: tls, mountPath: /tls}]
                securityContext: %5$s
              volumes: [{name: data, emptyDir: {}}, {name: run, emptyDir: {}}, \
            {name: tls, secret: {secretName: tls, defaultMode: 0440}}]
              securityContext: {fsGroup: 999}
            ---
            apiVersion: v1
            kind: Service
            metadata: {name: postgres}
            spec: {selector: {app: postgres}, ports: [{port: 5432}]}
            ---
            apiVersion: v1
            kind: Pod
            metadata: {name: redis, labels: {app: redis}}
            spec:
              nodeSelector: %1$s
              automountServiceAccountToken: false
              terminationGracePeriodSeconds: 1
              containers:
              - name: redis
                image: %3$s
                imagePullPolicy: IfNotPresent
                command: [redis-server, --save, "", --bind, 0.0.0.0, --protected-mode, "no", \
            --maxmemory-policy, noeviction,
                  --tls-port, "6380", --tls-cert-file, /tls/tls.crt, --tls-key-file, /tls/tls.key, \
            --tls-auth-clients, "no"]
                workingDir: /data
                resources: {requests: {cpu: 100m}}
                startupProbe: {tcpSocket: {port: 6379}, periodSeconds: 1, failureThreshold: 180}
                volumeMounts: [{name: data, mountPath: /data}, {name: tls, mountPath: /tls}]
                securityContext: %5$s
              volumes: [{name: data, emptyDir: {}}, {name: tls, secret: {secretName: tls, defaultMode: 0440}}]
              securityContext: {fsGroup: 999}
            ---
            apiVersion: v1
            kind: Service
            metadata: {name: redis}
            spec: {selector: {app: redis}, ports: [{name: plain, port: 6379}, {name: tls, port: 6380}]}
            """;

    private final Namespace namespace;
    private final StoreCertificate certificate;
    private String password = PASSWORD;
    private String database = "";

    private TestStores(Namespace namespace) {
        this.namespace = namespace;
        this.certificate = StoreCertificate.of(List.of(host("postgres"), host("redis")));
    }

    /** Starts both stores on the given node, or on any node if {@code node} is empty. */
    public static TestStores start(Cluster cluster, TestImages images, String node) {
        var stores = new TestStores(Namespace.create(cluster, "stores"));
        var selector = node.isEmpty() ? "{}" : "{kubernetes.io/hostname: " + node + "}";
        stores.namespace.apply(secret(
                "tls", Map.of("tls.crt", stores.certificate.certificate(), "tls.key", stores.certificate.key())));
        stores.namespace.apply(
                MANIFEST.formatted(selector, images.postgres(), images.redis(), PASSWORD, SECURITY_CONTEXT));
        stores.namespace.kubectl(
                "wait", "--for=condition=Ready", "pod", "--all", "--timeout=" + TIMEOUT.toSeconds() + "s");
        return stores;
    }

    /**
     * Creates a new database, and creates the Secrets for connecting to it in the given namespace. The Secret names and
     * keys match those in the chart's values files.
     */
    synchronized void createSecretsIn(Namespace releaseNamespace) {
        database = "t" + HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextInt());
        Cluster.await("a new database")
                .atMost(TIMEOUT)
                .until(() -> psql("postgres", "CREATE DATABASE " + database).succeeded());
        var pem = certificate.certificate();
        releaseNamespace.apply(String.join(
                "\n---\n",
                secret(
                        SECRET,
                        Map.of(
                                "database-url",
                                "jdbc:postgresql://" + host("postgres") + ":5432/" + database,
                                "database-username",
                                USER,
                                "database-password",
                                password,
                                "redis-hosts",
                                "redis://" + host("redis") + ":6379",
                                REDIS_TLS_KEY,
                                "rediss://" + host("redis") + ":6380")),
                secret("owner", Map.of("owner-username", USER, "owner-password", password)),
                secret("postgresql-ca", Map.of("ca.crt", pem)),
                secret("redis-ca", Map.of("tls-ca.crt", pem)),
                // A client certificate for the delivery target, in the layout that cert-manager uses.
                secret("target", Map.of("tls.crt", pem, "tls.key", certificate.key(), "ca.crt", pem))));
    }

    /** Returns the number of signals in the most recently created database. */
    int signalCount() {
        return Integer.parseInt(
                psql(database, "SELECT count(*) FROM signals").out().strip());
    }

    /** Changes the PostgreSQL password and updates the Secret. Existing connections stay open. */
    void changePassword(Namespace releaseNamespace) {
        var newPassword = PASSWORD + ThreadLocalRandom.current().nextInt(1_000_000);
        psql("postgres", "ALTER ROLE " + USER + " PASSWORD '" + newPassword + "'")
                .expectSuccess();
        password = newPassword;
        releaseNamespace.kubectl(
                "patch", "secret", SECRET, "-p", "{\"stringData\":{\"database-password\":\"" + newPassword + "\"}}");
    }

    private static String secret(String name, Map<String, String> content) {
        return new JsonObject()
                .put("apiVersion", "v1")
                .put("kind", "Secret")
                .put("metadata", new JsonObject().put("name", name))
                .put("stringData", new JsonObject(new HashMap<>(content)))
                .encode();
    }

    /** Returns the IP address of the pod {@code postgres} or {@code redis}, for clients without the cluster's DNS. */
    String address(String pod) {
        return namespace.pod(pod).ip();
    }

    private String host(String service) {
        return service + "." + namespace.name() + ".svc";
    }

    private CommandOutput psql(String database, String sql) {
        return namespace.tryRun(
                "kubectl",
                "exec",
                "postgres",
                "--",
                "env",
                "PGPASSWORD=" + password,
                "psql",
                "-h",
                "127.0.0.1",
                "-U",
                "postgres",
                "-d",
                database,
                "-v",
                "ON_ERROR_STOP=1",
                "-Atc",
                sql);
    }

    @Override
    public void close() {
        namespace.close();
    }
}
