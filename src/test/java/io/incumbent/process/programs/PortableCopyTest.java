package io.incumbent.process.programs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.incumbent.Extended;
import io.incumbent.NeedsRoot;
import io.incumbent.process.DnsServer;
import io.incumbent.process.InstanceCluster;
import io.incumbent.process.OperatedGroup;
import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.Ports;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.RedisServer;
import io.incumbent.webhook.dispatch.delivery.http.CertificateFiles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the result of {@code incumbent copy-to} as an unknown user, in a read-only root file system without a shell. */
@Extended
@NeedsProcesses
@NeedsRoot
@EnabledOnOs(OS.LINUX)
@EnabledIfSystemProperty(named = "incumbent.binary", matches = ".+")
class PortableCopyTest {

    private static final String ENTER_ROOT = """
            cd "$0" && mkdir -p proc dev && touch dev/null dev/random dev/urandom && chmod a+rx . dev etc \
            && mount --bind -o ro "$0" "$0" && mount --rbind /proc "$0/proc" \
            && for device in null random urandom; do mount --bind /dev/$device "$0/dev/$device"; done \
            && exec unshare --root="$0" --setuid=54321 --setgid=54321 "$@"
            """;

    /** With an argument, it is a probe that compares the argument with a variable. */
    private static final String PROGRAM = """
            #include <stdio.h>
            #include <stdlib.h>
            #include <string.h>
            #include <unistd.h>
            int main(int count, char **arguments, char **variables) {
                if (count > 1) return strcmp(arguments[1], getenv("QUARKUS_HTTP_PORT")) != 0;
                while (*variables) printf("variable %s\\n", *variables++);
                printf("started as %d\\n", getpid());
                fflush(stdout);
                pause();
            }
            """;

    /** Stands for a library that was built for another C library. Loading it crashes the process. */
    private static final String FOREIGN_LIBRARY = "__attribute__((constructor)) void crash(void) { __builtin_trap(); }";

    private static final Map<String, String> VARIABLES_OF_IMAGE = Map.of(
            "LD_PRELOAD",
            "/foreign/libc.so.6",
            "LD_LIBRARY_PATH",
            "/foreign",
            "quarkus_log_level",
            "not a level",
            "LANG",
            "de_DE.UTF-8",
            "QUARKUS_HTTP_PORT",
            "not a port",
            "QUARKUS_DATASOURCE_PASSWORD",
            "the program's");

    @TempDir
    private Path root;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void supervisesAProgramWithoutUsingTheImage(boolean hasForeignLibraries) throws Exception {
        assumeTrue(DnsServer.canOverrideResolvConf(), "requires permission to mount");
        createImage(hasForeignLibraries);
        try (var dns = DnsServer.start("127.0.0.154").orElseThrow();
                var postgres = startPostgresWithTls();
                var redis = RedisServer.start();
                var cluster = InstanceCluster.of(
                        InstanceCluster.stableEnvironment(postgres, postgres.newDatabase(), redis),
                        List.of("unshare", "--mount", "sh", "-c", ENTER_ROOT, root.toString()))) {
            dns.setAddress("localhost", "127.0.0.1"); // The name in the certificate. The image has no hosts file.
            dns.setAddress("redis.test", "127.0.0.1");
            int port = Ports.free();
            var settings = Map.of(
                    "INCUMBENT_DATABASE_URL",
                    cluster.setting("INCUMBENT_DATABASE_URL").replace("127.0.0.1", "localhost")
                            + "&sslmode=verify-full&sslrootcert=/ca.crt",
                    "INCUMBENT_REDIS_HOSTS",
                    "redis://redis.test:" + redis.port(),
                    "INCUMBENT_QUARKUS_HTTP_PORT",
                    Integer.toString(port),
                    "INCUMBENT_QUARKUS_MANAGEMENT_PORT",
                    Integer.toString(Ports.free()));
            cluster.useProgram(Path.of("/.incumbent/incumbent"));

            var instance = cluster.run(
                    InstanceCluster.withOverrides(VARIABLES_OF_IMAGE, settings),
                    "-Xmx64m",
                    "run",
                    "--http",
                    "--liveness-probe={\"exec\": {\"command\": [\"/program\", \"not a port\"]}}",
                    "/program");

            instance.awaitLog("started as \\d+");
            cluster.awaitRows("SELECT work FROM instance_metadata", "running");
            assertThat(cluster.execute(settings, 0, "status", "--url=127.0.0.1:" + port))
                    .contains("Leader");
            assertThat(dns.hasAnswered("localhost")).isTrue();
            assertThat(Files.readString(Path.of("/proc/" + instance.pid() + "/cmdline")))
                    .doesNotContain("/program");
            var log = cluster.log(instance);
            VARIABLES_OF_IMAGE.forEach((name, value) ->
                    assertThat(log).containsOnlyOnce("variable " + name + "=").contains(name + "=" + value + "\n"));
            assertThat(log)
                    .doesNotContain(
                            "temporary directory",
                            "PROGRAM:",
                            "variable INCUMBENT_DATABASE",
                            "variable INCUMBENT_QUARKUS");

            var program = ProcessHandle.of(Long.parseLong(log.replaceFirst("(?s).*started as (\\d+).*", "$1")))
                    .orElseThrow();
            instance.kill();
            await("the supervisor has stopped the program")
                    .atMost(OperatedGroup.TIMEOUT)
                    .until(() -> !program.isAlive());
        }
    }

    private void createImage(boolean hasForeignLibraries) throws Exception {
        // An init container can run twice, and as another user than the program.
        shell(
                "umask 077; \"$0\" copy-to .incumbent && \"$0\" copy-to .incumbent",
                InstanceCluster.PROGRAM.toAbsolutePath());
        shell("printf %s \"$0\" | gcc -static -x c - -o program", PROGRAM);
        shell(
                "mkdir etc; echo nameserver 127.0.0.154 >etc/resolv.conf; cat \"$0\" >ca.crt",
                CertificateFiles.file("here.crt").toAbsolutePath());
        if (hasForeignLibraries) {
            shell("""
                    mkdir foreign; ln -s foreign lib; ln -s foreign lib64
                    printf %s "$0" | gcc -shared -fPIC -nostdlib -x c - -o foreign/libc.so.6
                    for name in libm.so.6 libdl.so.2 libz.so.1 libnss_compat.so.2; do cp lib/libc.so.6 lib/$name; done
                    echo /foreign/libc.so.6 >etc/ld.so.preload
                    printf 'passwd: compat\\nhosts: compat\\n' >etc/nsswitch.conf
                    """, FOREIGN_LIBRARY);
        }
    }

    private PostgresServer startPostgresWithTls() throws Exception {
        shell(
                "umask 077; cat \"$0\" >server.key",
                CertificateFiles.file("here.key").toAbsolutePath());
        return PostgresServer.start(
                Map.of("ssl", "on", "ssl_cert_file", root + "/ca.crt", "ssl_key_file", root + "/server.key"));
    }

    private void shell(String script, Object argument) throws Exception {
        var process = new ProcessBuilder("sh", "-ec", "umask 022; " + script, argument.toString())
                .directory(root.toFile())
                .redirectErrorStream(true)
                .start();
        var output = process.inputReader().readAllAsString();
        assertThat(process.waitFor()).as(output).isZero();
    }
}
