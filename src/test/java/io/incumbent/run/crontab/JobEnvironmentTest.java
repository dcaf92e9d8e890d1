package io.incumbent.run.crontab;

import static io.incumbent.run.crontab.TestCrontabs.ALICE;
import static io.incumbent.run.crontab.TestCrontabs.SYSTEM;
import static io.incumbent.run.crontab.TestCrontabs.USER;
import static io.incumbent.run.crontab.TestCrontabs.host;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneId;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the variables, the user, the directory and the time zone of a job. */
class JobEnvironmentTest {

    private static final String JOB = "@daily a";

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            `  A = b c  `  | A   | b c
            A=" b"         | A   | ` b`
            `A='b"c'  `    | A   | b"c
            A=b"c"         | A   | b"c"
            A=$B:~ # c=d%  | A   | $B:~ # c=d%
            A=             | A   | ``
            A=""           | A   | ``
            'A B'=c        | A B | c
            1-a=b          | 1-a | b
            """)
    void parsesAssignment(String line, String name, String value) throws CrontabException {
        assertThat(USER.job(line, JOB).variables()).isEqualTo(Map.of(name, value));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            A="b  "    | b
            A="' b '"  | ` b `
            """)
    void trimsQuotedValueLikeDebian(String line, String value) throws CrontabException {
        assertThat(USER.parse(line, JOB).jobs().getFirst().variables()).containsEntry("A", value);
        assertThat(USER.warning(line, JOB)).contains("cronie keeps them");
    }

    @Test
    void appliesVariablesToFollowingJobsAndSharesThem() throws CrontabException {
        var jobs = USER.parse(JOB, "A=1", JOB, JOB, "A=2", JOB, "A=3").jobs();

        assertThat(jobs)
                .map(CronJob::variables)
                .containsExactly(Map.of(), Map.of("A", "1"), Map.of("A", "1"), Map.of("A", "2"));
        assertThat(jobs.get(1).variables()).isSameAs(jobs.get(2).variables());
        assertThat(jobs.get(0).defaults()).isSameAs(jobs.get(3).defaults());
    }

    @Test
    void prefersVariablesOfCronToThoseOfPam() throws CrontabException {
        var pam = Map.of("LANG", "C.UTF-8", "PATH", "/pam", "HOME", "/", "SHELL", "/pam", "LOGNAME", "pam");
        var job = new TestCrontabs(host(Optional.of(ALICE), "UTC", pam), false).job(JOB);

        assertThat(job.defaults())
                .isEqualTo(Map.of(
                        "LANG", "C.UTF-8",
                        "PATH", "/usr/bin:/bin",
                        "HOME", "/var",
                        "SHELL", "/bin/sh",
                        "LOGNAME", "alice",
                        "USER", "alice"));
        assertThat(job.directory()).isEqualTo("/var");
        assertThat(job.user()).isEmpty();
    }

    @Test
    void readsFilesAsPamDoes(@TempDir Path etc) throws IOException {
        assertThat(PamEnvironment.read(etc)).isEmpty();

        Files.writeString(
                etc.resolve("environment"), "# A=0\nexport A='a b'\n  B=x#y\nC=\nD\nE = 1\nF=a\\\nb\nLANG=C\n");
        Files.writeString(Files.createDirectory(etc.resolve("default")).resolve("locale"), "LANG=\"de_DE\"");

        assertThat(PamEnvironment.read(etc))
                .isEqualTo(Map.of("A", "a b", "B", "x", "C", "", "F", "ab", "LANG", "de_DE"));
    }

    @ParameterizedTest
    @CsvSource({"LOGNAME,false", "USER,false", "MAILTO,true", "MAILFROM,true", "RANDOM_DELAY,true"})
    void warnsAboutVariableWithoutEffect(String name, boolean isPassedOn) throws CrontabException {
        var crontab = USER.parse(name + "=hunter2", JOB);

        assertThat(crontab.warnings())
                .singleElement()
                .asString()
                .startsWith("jobs, line 1: " + name)
                .doesNotContain("hunter2");
        assertThat(crontab.jobs().getFirst().variables().containsKey(name)).isEqualTo(isPassedOn);
    }

    @Test
    void acceptsRequestForNoMail() throws CrontabException {
        assertThat(USER.parse("MAILTO=\"\"", JOB).warnings()).isEmpty();
    }

    @Test
    void runsInHomeOfFile() throws CrontabException {
        assertThat(USER.job("HOME=/usr", JOB).directory()).isEqualTo("/usr");
    }

    @Test
    void findsHomeWithNonAsciiNameInAnyLocale(@TempDir Path directory) throws Exception {
        Files.createDirectory(Path.of(URI.create(directory.toUri() + "gr%C3%B6%C3%9Fe")));

        assertThat(USER.job("HOME=" + directory + "//größe/", JOB).directory()).endsWith("größe/");
    }

    @Test
    void runsInRootDirectoryWithoutHomeOrAccount() throws CrontabException {
        var homeless = SYSTEM.job("@daily homeless a");
        var nameless = new TestCrontabs(host(Optional.empty(), "UTC", Map.of()), false).job(JOB);

        assertThat(homeless.directory()).isEqualTo("/");
        assertThat(homeless.defaults()).containsEntry("HOME", "/nonexistent");
        assertThat(nameless.directory()).isEqualTo("/");
        assertThat(nameless.defaults()).containsEntry("HOME", "/").doesNotContainKeys("LOGNAME", "USER");
    }

    @Test
    void switchesUserOnlyIfNeededAndAllowed() throws CrontabException {
        var asAlice = new TestCrontabs(USER.host(), true);

        assertThat(SYSTEM.job("@daily root a").user()).isEmpty();
        assertThat(SYSTEM.job("@daily\talice  -n a").user()).contains(ALICE);
        assertThat(SYSTEM.job("@daily alice a").defaults()).containsEntry("LOGNAME", "alice");
        assertThat(asAlice.job("@daily alice a").user()).isEmpty();
        assertThat(asAlice.error("@daily root a")).contains("only root");
    }

    @Test
    void reportsMissingDefaultShellOnce() throws CrontabException {
        var host = USER.host();
        var withoutShell = new TestCrontabs(
                new Host(host.uid(), host.self(), host.accounts(), host.timeZone(), Map.of(), "/no/sh"), false);

        assertThat(withoutShell.error(JOB, JOB)).contains("no /no/sh").hasLineCount(1);
        assertThat(withoutShell.job("SHELL=/bin/sh", JOB).variables()).containsKey("SHELL");
    }

    @Test
    void appliesCronTzToFollowingJobsButNotTz() throws CrontabException {
        var crontab = USER.parse("TZ=Asia/Seoul", JOB, "CRON_TZ=Asia/Tokyo", JOB, "CRON_TZ=", JOB);

        assertThat(crontab.jobs())
                .map(job -> job.schedule().times().zone().getId())
                .containsExactly("Europe/Berlin", "Asia/Tokyo", "Europe/Berlin");
        assertThat(crontab.hostZone()).contains(ZoneId.of("Europe/Berlin"));
    }

    @ParameterizedTest
    @CsvSource({"UTC", "Etc/UTC", "GMT"})
    void reportsEveryNameOfUtcAsOneZone(String name) throws CrontabException {
        var crontabs = new TestCrontabs(host(Optional.of(ALICE), name, Map.of()), false);

        assertThat(crontabs.parse(JOB).hostZone()).contains(ZoneId.of("UTC"));
    }

    @Test
    void acceptsOffsetWithSeconds() throws CrontabException {
        assertThat(USER.job("CRON_TZ=UTC+0:00:10", "* * * * * a").schedule().next(Instant.EPOCH))
                .isEqualTo(Instant.ofEpochSecond(10));
    }

    @Test
    void needsZoneOfHostOnlyWithoutCronTz() throws CrontabException {
        var unknown = new TestCrontabs(host(Optional.of(ALICE), "Nowhere/Land", Map.of()), false);

        assertThat(unknown.parse("CRON_TZ=UTC", JOB).hostZone()).isEmpty();
        assertThat(unknown.error(JOB, JOB)).contains("line 1", "CRON_TZ=").hasLineCount(1);
    }

    @Test
    void limitsVariables() throws CrontabException {
        var large = "A=" + "x".repeat(Variables.MAX_BYTES - 3);
        var many = IntStream.range(0, Variables.MAX_COUNT)
                .mapToObj(i -> "V" + i + "=")
                .collect(joining("\n"));

        assertThat(USER.job(large, large, JOB).variables()).hasSize(1);
        assertThat(USER.job(many, many, JOB).variables()).hasSize(1000);
        assertThat(USER.error(large, "B=")).contains("line 2", "128 KiB");
        assertThat(USER.error(many, "B=")).contains("line 1001", "1,000 names");
    }
}
