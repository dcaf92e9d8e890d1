package io.incumbent.run.crontab;

import static io.incumbent.run.crontab.TestCrontabs.SYSTEM;
import static io.incumbent.run.crontab.TestCrontabs.USER;
import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.schedule.CronSchedule;
import java.util.Collections;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the schedule and the command of a job's line. */
class JobSyntaxTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            5 4 * * * backup                      | 5 4 * * *
            '\t 05\t4  * jan-MAR mon,5\t backup'  | 05 4 * jan-MAR mon,5
            @midnight backup                      | @midnight
            -@daily backup                        | @daily
            -*/5 * * * * -n backup                | */5 * * * *
            */60 */24 * */12 */7 backup           | */60 */24 * */12 */7
            5/10 0 ? * sun-thu backup             | 5/10 0 * * sun-thu
            7~7 3,4~4 * feb~feb * backup          | 7 3,4 * 2 *
            0 0 30 2 mon backup                   | 0 0 30 2 mon
            0 0 29 2 * backup                     | 0 0 29 2 *
            """)
    void parsesScheduleIntoStorableForm(String line, String expression) throws CrontabException {
        var job = USER.job(line);

        assertThat(job.command()).isEqualTo("backup");
        assertThat(job.schedule().expression()).isEqualTo(expression);
        assertThat(CronSchedule.ofStored(job.schedule().text())).contains(job.schedule());
    }

    @Test
    void spreadsRandomRangesByLineAlone() throws CrontabException {
        var lines =
                IntStream.range(0, 500).mapToObj(i -> "10~14 ~ ~ * * job" + i).toArray(String[]::new);
        var jobs = USER.parse(lines).jobs();

        assertThat(jobs.stream()
                        .flatMapToInt(job -> job.schedule().times().minutes().stream())
                        .distinct())
                .containsExactlyInAnyOrder(10, 11, 12, 13, 14);
        assertThat(jobs.stream()
                        .flatMapToInt(job -> job.schedule().times().daysOfMonth().stream())
                        .max())
                .hasValue(28);
        assertThat(USER.job("A=b", lines[7].replace(" ", "\t")).schedule())
                .isEqualTo(jobs.get(7).schedule());
    }

    /** The expected values match Debian's cron. A slash represents a newline. */
    @ParameterizedTest
    @CsvSource(delimiter = '!', textBlock = """
            a | b > c 2>&1 # d   ! a | b > c 2>&1 # d ! ''
            A=b c                ! A=b c              ! ''
            date +\\%F \\x       ! date +%F \\x       ! ''
            cat%                 ! cat                ! ''
            cat%a                ! cat                ! a/
            cat%a%%b%            ! cat                ! a//b/
            cat%%                ! cat                ! /
            cat%5\\% \\\\x \\\\% ! cat                ! 5% \\\\x \\%/
            cat%a\\              ! cat                ! a\\/
            cat%a%\\             ! cat                ! a/\\
            a\\                  ! a\\                ! ''
            7z a größe           ! 7z a größe         ! ''
            """)
    void splitsCommandAndInput(String text, String command, String input) throws CrontabException {
        var job = USER.job("* * * * * " + text);

        assertThat(job.command()).isEqualTo(command);
        assertThat(job.input()).isEqualTo(input.replace('/', '\n'));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            */90 * * * * a                         | step of the minute exceeds 60
            0 0 */45 * * a                         | step of the day of month exceeds 31
            0 0 * * fri-sun a                      | Write 7 instead of SUN
            0 0 30 2 * a                           | never occurs
            * 2 25-31 3 */7 a                      | never occurs
            @daily echo a\\\\b                     | cronie keeps both
            @daily tar cf $(date +%F).tar .        | Write \\% instead
            @daily date "+%F"                      | Write \\% instead
            @daily a # incumbent: name=b           | Move it to the line before
            """)
    void warnsAboutSurprises(String line, String expected) throws CrontabException {
        assertThat(USER.warning("", line)).startsWith("jobs, line 2: ").contains(expected);
    }

    @Test
    void halvesBackslashesInCommandLikeDebian() throws CrontabException {
        var job = USER.parse("@daily a\\\\b \\\\\\%c\\\\%d").jobs().getFirst();

        assertThat(job.command()).isEqualTo("a\\b \\%c\\");
        assertThat(job.input()).isEqualTo("d\n");
    }

    @Test
    void dropsJobThatNeverRunsTogetherWithItsAnnotation() throws CrontabException {
        assertThat(USER.names("# incumbent: name=never", "0 0 31 2 * a", "@daily b"))
                .singleElement()
                .asString()
                .startsWith("b-");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            @reboot hunter2              | incumbent run
            @hunter2 a                   | unknown shortcut
            60 * * * * hunter2           | the minute is invalid
            5-1 * * * * hunter2          | the minute is invalid
            5~1 * * * * hunter2          | the minute is invalid
            */0 * * * * hunter2          | the minute is invalid
            1, * * * * hunter2           | the minute is invalid
            * ? * * * hunter2            | the hour is invalid
            * * 0 * * hunter2            | the day of month is invalid
            * * * january * hunter2      | the month is invalid
            * * * * A=hunter2 psql       | the day of week is invalid
            * * * * hunter2              | incomplete
            '@daily   '                  | incomplete
            @daily -n                    | incomplete
            @daily %hunter2              | no command
            * * * * * * hunter2          | too many fields
            0 0 12 * * ? hunter2         | too many fields
            0 0 12 * * 1-5 hunter2       | too many fields
            @daily root hunter2          | add --system
            --password hunter2           | expected a job
            export A=hunter2             | Remove 'export'
            A="hunter2                   | Close the quote
            A="hunter2" # comment        | Close the quote
            SHELL=/hunter2               | SHELL is not a program
            SHELL=sh                     | SHELL is not a program
            SHELL=/usr                   | SHELL is not a program
            HOME=/hunter2                | HOME is not a directory
            CRON_TZ=hunter2/x            | not a known time zone
            """)
    void rejectsInvalidLineWithoutQuotingIt(String line, String expected) {
        assertThat(USER.error("# first", line))
                .startsWith("jobs, line 2: ")
                .contains(expected)
                .doesNotContain("hunter2", "\n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"@daily hunter2", "@daily hunter2 now"})
    void suggestsOmittingSystemFlagWithoutUserColumn(String line) {
        assertThat(SYSTEM.error(line)).contains("omit --system").doesNotContain("hunter2");
    }

    @Test
    void reportsFirstFewErrors() {
        assertThat(USER.error("x", "@daily a", "y").lines()).hasSize(2);
        assertThat(USER.error("x\n".repeat(100)).lines())
                .hasSize(Problems.MAX_ERRORS + 1)
                .endsWith("jobs has more errors.");
    }

    @Test
    void limitsWarnings() throws CrontabException {
        assertThat(USER.parse("MAILTO=a\n".repeat(100)).warnings())
                .hasSize(Problems.MAX_WARNINGS + 1)
                .endsWith("jobs has more warnings, 100 in total.");
    }

    @Test
    void limitsJobs() throws CrontabException {
        var lines = String.join("\n", Collections.nCopies(CrontabParser.MAX_JOBS, "@daily a"));

        assertThat(USER.names(lines)).hasSize(1000).doesNotHaveDuplicates();
        assertThat(USER.error(lines, "@daily b", "@daily c"))
                .contains("line 1001", "1,000 jobs")
                .hasLineCount(1);
    }

    @Test
    void limitsCommandAndInputInBytes() throws CrontabException {
        var input = "@daily cat%" + "é".repeat(2047) + "a";
        var command = "@daily " + "é".repeat(65_535) + "a";

        assertThat(USER.parse(input, command).jobs()).hasSize(2);
        assertThat(USER.error(input + "a")).contains("4,096 bytes");
        assertThat(USER.error(command + "a")).contains("128 KiB");
    }

    @ParameterizedTest
    @ValueSource(strings = {"\r\n", "\r"})
    void acceptsOtherLineEndings(String ending) throws CrontabException {
        var text = "A=b\n\n# incumbent: name=x\n@daily cat%in\n";

        assertThat(USER.parse("\uFEFF" + text.replace("\n", ending))).isEqualTo(USER.parse(text.strip()));
    }

    @Test
    void keepsCarriageReturnWithinLine() throws CrontabException {
        assertThat(USER.job("@daily tr -d '\r'", "").command()).isEqualTo("tr -d '\r'");
    }
}
