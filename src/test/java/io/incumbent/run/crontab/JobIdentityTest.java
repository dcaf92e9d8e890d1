package io.incumbent.run.crontab;

import static io.incumbent.run.crontab.TestCrontabs.SYSTEM;
import static io.incumbent.run.crontab.TestCrontabs.USER;
import static io.incumbent.run.crontab.TestCrontabs.host;
import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.platform.config.ConfigRules;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the default names and the digests, on which all hosts must agree. */
class JobIdentityTest {

    @ParameterizedTest
    @CsvSource(delimiter = '¦', quoteCharacter = '´', textBlock = """
            /usr/local/bin/backup.sh --password hunter2                     ¦ backup
            PGPASSWORD='a hunter2' B=$(cat /x ")" y) pg_dump app | gzip     ¦ pg_dump
            A=`echo hunter2` B=${C:-a hunter2} "$HOME/My Report.py"         ¦ my-report
            cd /srv && . ./env; nice -n 19 ionice -c3 ./sync > /dev/null    ¦ sync
            2>&1 >/var/log/hunter2 sync                                     ¦ sync
            test -x /usr/sbin/anacron || { cd / && run-parts /etc/daily; }  ¦ run-parts
            if [ -x /bin/a ]; then /bin/prune; fi                           ¦ prune
            sleep $((RANDOM / 9)) && (certbot renew)                        ¦ certbot
            /usr/bin/env -i A=hunter2 timeout -k 5 1h flock -n /l /opt/etl  ¦ etl
            flock -w 5 /tmp/lock -c 'cd /a; ./rotate hunter2'               ¦ rotate
            sudo -u app bash -lc "python3.12 -u /srv/report.py hunter2"     ¦ report
            sh -e /opt/clean.sh                                             ¦ clean
            python3 -m app.cleanup                                          ¦ app.cleanup
            java -Xmx1g -Dkey=hunter2 -jar /opt/billing.jar                 ¦ billing
            php -f artisan schedule:run                                     ¦ artisan
            python3 -c 'login("hunter2")'                                   ¦ python3
            perl -e hunter2                                                 ¦ perl
            php -d key=hunter2 a.php                                        ¦ php
            sudo -p hunter2 a                                               ¦ sudo
            env -S hunter2                                                  ¦ env
            curl https://example.com/hunter2                                ¦ curl
            echo hunter2 | login                                            ¦ echo
            case $A in a|hunter2) b;; esac                                  ¦ job
            $PROGRAM hunter2                                                ¦ job
            true # ; hunter2                                                ¦ job
            /opt/备份                                                        ¦ job
            """)
    void namesJobAfterItsProgram(String command, String stem) {
        assertThat(ProgramName.of(command)).isEqualTo(stem);
    }

    @Test
    void derivesValidNameFromAnyCommand() {
        var pieces = List.of(
                "a",
                "é",
                " ",
                " ",
                "'",
                "\"",
                "\\",
                "`",
                "$(",
                "${",
                ")",
                "}",
                ">",
                ";",
                "-",
                ".",
                "/",
                "=",
                "sh -c ",
                "env ",
                "flock ",
                "-w ",
                "python ",
                "x".repeat(200));
        var random = new Random(1);
        for (int i = 0; i < 5000; i++) {
            var command = String.join(
                    "",
                    random.ints(1 + i % 12, 0, pieces.size())
                            .mapToObj(pieces::get)
                            .toList());

            assertThat(ProgramName.of(command) + "-k3f9a2").as(command).matches(ConfigRules::isValidName);
        }
        assertThat(ProgramName.of("env ".repeat(30_000))).isEqualTo("env");
    }

    /** A release that changes these values renames jobs, and disagrees with older hosts about the same file. */
    @Test
    void keepsNamesAndDigestsOfEarlierReleases() throws CrontabException {
        var crontab = SYSTEM.parse("A=b", "~ 2 * * * alice /usr/bin/backup%in");

        assertThat(crontab.jobs().getFirst().name()).isEqualTo("backup-j8xkli");
        assertThat(crontab.jobs().getFirst().schedule().expression()).isEqualTo("31 2 * * *");
        assertThat(crontab.digest()).isEqualTo("a41e3c4a53a5e70b4f2b2fb94eb2042b");
    }

    @Test
    void derivesNameFromItsOwnLine() throws CrontabException {
        var name = SYSTEM.job("0 2 * * * root backup").name();

        assertThat(SYSTEM.names("A=b", "@daily root backup", "# incumbent: timeout=1m", " 0\t2 * *  * root  backup "))
                .endsWith(name);
        assertThat(SYSTEM.names("0 3 * * * root backup", "0 2 * * * alice backup", "0 2 * * * root backup%a"))
                .allMatch(other -> other.matches("backup-[0-9a-z]{6}"))
                .doesNotContain(name);
    }

    @Test
    void numbersIdenticalLines() throws CrontabException {
        var names = USER.names("@daily a", "# incumbent: name=b", "@daily a", "@daily a", "@daily a");

        var name = names.getFirst();
        assertThat(names).containsExactly(name, "b", name + "-2", name + "-3");
    }

    @Test
    void removedLineDoesNotPassItsNameToAnIdenticalOne() throws CrontabException {
        var names = USER.names("DB=a", "@daily dump", "DB=b", "@daily dump", "DB=c", "@daily dump");

        assertThat(USER.names("DB=b", "@daily dump", "DB=c", "@daily dump")).isEqualTo(names.subList(1, 3));
        assertThat(USER.names("DB=c", "@daily dump")).doesNotContainAnyElementsOf(names.subList(0, 2));
    }

    @Test
    void digestsIgnoreHostAndLayout() throws CrontabException {
        var here = USER.parse("A=1", "B=2", "~ 2 * * * a", "@daily b");
        var there = new TestCrontabs(host(Optional.empty(), "Asia/Tokyo", Map.of("LANG", "C")), false)
                .parse("# Comment", "B = '2'", "A=1", "", "@daily b", "~  2 * * * a");

        assertThat(there.digest()).isEqualTo(here.digest());
        assertThat(there.jobs().getLast().definition())
                .isEqualTo(here.jobs().getFirst().definition());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            name=x            | name=y              | false
            name=x            | name=x timeout=1m   | false
            name=x            | name=x deadline=1m  | false
            name=x            | name=x output=off   | false
            @daily            | @hourly             | false
            CRON_TZ=UTC       | CRON_TZ=Asia/Tokyo  | true
            A=1               | A=2                 | true
            root              | alice               | true
            cat               | tac                 | true
            %in               | %out                | true
            """)
    void digestsCoverWhatFileDefines(String from, String to, boolean changesDefinition) throws CrontabException {
        var text = "CRON_TZ=UTC\nA=1\n# incumbent: name=x\n@daily root cat%in";
        var before = SYSTEM.parse(text);
        var after = SYSTEM.parse(text.replace(from, to));

        assertThat(after.digest()).isNotEqualTo(before.digest());
        assertThat(after.jobs()
                        .getFirst()
                        .definition()
                        .equals(before.jobs().getFirst().definition()))
                .isNotEqualTo(changesDefinition);
    }
}
