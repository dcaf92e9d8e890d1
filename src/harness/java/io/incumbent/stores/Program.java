package io.incumbent.stores;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;

/**
 * External programs that Maven does not provide. Each can be located with an environment variable, such as
 * {@code NGINX=/opt/nginx/sbin/nginx}. Otherwise, the PATH and {@code /usr/sbin} are searched.
 */
public enum Program {
    NODE("node"),
    PYTHON("python3"),
    /** A Python interpreter with the PostgreSQL driver installed. */
    PSYCOPG("python3-with-psycopg"),
    /** A Python interpreter with FastAPI, Uvicorn, Gunicorn and APScheduler installed. */
    PYTHON_FRAMEWORKS("python3-with-frameworks"),
    GO("go"),
    GPG("gpg"),
    IP("ip"),
    NPM("npm"),
    BUSYBOX("busybox"),
    REDIS_SERVER("redis-server"),
    REDIS_CLI("redis-cli"),
    CADDY("caddy"),
    /** Debian's cron daemon. */
    CRON("cron"),
    ETCD("etcd"),
    HAPROXY("haproxy"),
    NGINX("nginx"),
    PATRONI("patroni"),
    /** Part of a complete PostgreSQL installation. The embedded one lacks pg_basebackup and pg_rewind. */
    PG_CTL("pg_ctl"),
    PROMETHEUS("prometheus"),
    PROMTOOL("promtool"),
    PSQL("psql"),
    PGBOUNCER("pgbouncer"),
    PGPOOL("pgpool"),
    QEMU_X86_64("qemu-x86_64-static"),
    SCHEMATHESIS("schemathesis"),
    SS("ss"),
    TC("tc");

    private final String command;

    Program(String command) {
        this.command = command;
    }

    /** Returns the path of the program, or skips the calling test if it is not installed. */
    public String path() {
        var found = find();
        if (found.isEmpty()) {
            var message = "%s not found. Install it, or set %s to its path.".formatted(command, name());
            System.out.println(message);
            Assumptions.abort(message);
        }
        return found.orElseThrow();
    }

    private Optional<String> find() {
        var override = Optional.ofNullable(System.getenv(name())).filter(value -> !value.isBlank());
        return lookUp(override.orElse(command));
    }

    /** Finds an executable as the shell does, treating a name that contains a slash as a path. */
    private static Optional<String> lookUp(String name) {
        var directories = name.contains("/")
                ? Stream.of("")
                : Stream.concat(Arrays.stream(System.getenv("PATH").split(":", -1)), Stream.of("/usr/sbin"));
        return directories
                .map(directory -> Path.of(directory, name))
                .filter(Files::isExecutable)
                .map(Path::toString)
                .findFirst();
    }
}
