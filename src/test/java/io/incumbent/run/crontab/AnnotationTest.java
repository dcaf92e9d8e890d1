package io.incumbent.run.crontab;

import static io.incumbent.run.crontab.TestCrontabs.USER;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class AnnotationTest {

    private static final String NAMED = "# incumbent: name=reconcile";
    private static final String JOB = "@daily a";

    @Test
    void appliesOnlyToNextJob() throws CrontabException {
        var jobs = USER.parse(NAMED + " timeout=30m", "# Why", "A=b", " #incumbent:deadline=1h\toutput=off ", JOB, JOB)
                .jobs();

        assertThat(jobs.getFirst().name()).isEqualTo("reconcile");
        assertThat(jobs.getFirst().line()).isEqualTo(5);
        assertThat(jobs.getFirst().timeout()).contains(Duration.ofMinutes(30));
        assertThat(jobs.getFirst().deadline()).isEqualTo(Duration.ofHours(1));
        assertThat(jobs.getFirst().storesOutput()).isFalse();
        assertThat(jobs.getLast().name()).matches("a-\\w{6}");
        assertThat(jobs.getLast().timeout()).isEmpty();
        assertThat(jobs.getLast().deadline()).isEqualTo(Duration.ofMinutes(5));
        assertThat(jobs.getLast().storesOutput()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"#0 2 * * mon b", "## */5 * * * * b", "# @daily b", "# -~ 2 1,15 jan * b"})
    void endsSilentlyAtCommentedOutJob(String comment) throws CrontabException {
        assertThat(USER.job(NAMED, comment, JOB).name()).startsWith("a-");
        assertThat(USER.job("# " + NAMED, comment, JOB).name()).startsWith("a-");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "# m h dom mon dow command",
                "# 5 times a day, it runs",
                "# @alice owns this",
                "# Incumbent runs this file",
                "# Incumbent: see the manual",
                "# incumbent cron --group=jobs FILE",
                "# INCUMBENT_ELECTION_GROUP=jobs",
                "#"
            })
    void continuesAfterOrdinaryComment(String comment) throws CrontabException {
        assertThat(USER.job(NAMED, comment, JOB).name()).isEqualTo("reconcile");
    }

    @Test
    void warnsIfItAppliesToNoJob() throws CrontabException {
        assertThat(USER.names(NAMED, " ", JOB)).doesNotContain("reconcile");
        assertThat(USER.warning(NAMED, " ", JOB)).contains("line 1", "no job follows");
        assertThat(USER.warning(JOB, NAMED)).contains("line 2", "no job follows");
        assertThat(USER.warning("#" + NAMED, JOB)).contains("line 1", "more than one #");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            incumbent name=x               | resembles an annotation
            Incumbent: name=x              | resembles an annotation
            incumbent : name=x             | resembles an annotation
            incumbant: timeout = 1m        | resembles an annotation
            @incumbent name=x              | resembles an annotation
            incumbent cron: name=x         | resembles an annotation
            incumbent:                     | key=value
            incumbent: name = x            | key=value
            incumbent: retries=3           | unknown key
            incumbent: name=x name=y       | already has the key name
            incumbent: name=               | name is invalid
            incumbent: name=a/b            | name is invalid
            incumbent: name=123            | name is invalid
            incumbent: timeout=soon        | timeout is invalid
            incumbent: timeout=            | timeout is invalid
            incumbent: timeout=-1m         | timeout is invalid
            incumbent: timeout=9999999999d | timeout is invalid
            incumbent: deadline=999ms      | deadline is invalid
            incumbent: output=no           | on or off
            """)
    void rejectsInvalidAnnotation(String comment, String expected) {
        assertThat(USER.error("# " + comment, JOB)).contains("line 1", expected);
    }

    @Test
    void rejectsDuplicateName() {
        assertThat(USER.error(NAMED, JOB, NAMED, "@hourly b")).contains("line 4: the job on line 2", "reconcile");
    }
}
