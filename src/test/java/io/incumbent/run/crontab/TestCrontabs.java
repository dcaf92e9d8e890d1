package io.incumbent.run.crontab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.incumbent.platform.os.Account;
import io.incumbent.platform.os.HostTimeZone;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Parses crontabs on an invented host. */
record TestCrontabs(Host host, boolean system) {

    static final Account ROOT = new Account("root", 0, 0, List.of(0), "/usr");
    static final Account ALICE = new Account("alice", 1000, 1000, List.of(1000, 50), "/var");
    static final Account HOMELESS = new Account("homeless", 1001, 1001, List.of(1001), "/nonexistent");

    static final TestCrontabs USER = new TestCrontabs(host(Optional.of(ALICE), "Europe/Berlin", Map.of()), false);
    static final TestCrontabs SYSTEM = new TestCrontabs(host(Optional.of(ROOT), "Europe/Berlin", Map.of()), true);

    static Host host(Optional<Account> self, String zone, Map<String, String> environment) {
        var missing = Path.of("/nonexistent");
        return new Host(
                self.map(Account::uid).orElse(4711),
                self,
                name -> Stream.of(ROOT, ALICE, HOMELESS)
                        .filter(account -> account.name().equals(name))
                        .findFirst(),
                new HostTimeZone(Map.of("TZ", zone), missing, missing),
                environment,
                "/bin/sh");
    }

    Crontab parse(String... lines) throws CrontabException {
        return new CrontabParser(new CrontabFile(Path.of("jobs"), system), host).parse(String.join("\n", lines));
    }

    /** Returns the only job of a file that has no warnings. */
    CronJob job(String... lines) throws CrontabException {
        var crontab = parse(lines);
        assertThat(crontab.warnings()).isEmpty();
        return assertThat(crontab.jobs()).singleElement().actual();
    }

    List<String> names(String... lines) throws CrontabException {
        return parse(lines).jobs().stream().map(CronJob::name).toList();
    }

    String warning(String... lines) throws CrontabException {
        return assertThat(parse(lines).warnings()).singleElement().actual();
    }

    String error(String... lines) {
        return String.valueOf(assertThatExceptionOfType(CrontabException.class)
                .isThrownBy(() -> parse(lines))
                .actual()
                .getMessage());
    }
}
