package io.incumbent.run.cron;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.run.crontab.CronJob;
import io.incumbent.run.crontab.CrontabException;
import io.incumbent.run.crontab.CrontabFile;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@EnabledOnOs(OS.LINUX)
class LineageTest {

    private static List<CronJob> jobs(String lines) throws CrontabException {
        return new CrontabFile(Path.of("crontab"), false)
                .parse(lines.replace(" / ", "\n"))
                .jobs();
    }

    /** The first job of the first file is running. The result is for the last job of the last file. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            @daily backup                      | @daily backup   | @hourly backup                         | true
            @daily backup                      | @daily backup   | # incumbent: name=a / @daily backup    | true
            @daily backup 1                    | @daily backup 2 | @hourly backup 2                       | true
            @daily backup                      | @daily backup   | @daily report                          | false
            @daily backup / @hourly backup     | @hourly backup  | @hourly backup                         | false
            @daily backup                      | @daily backup   | @daily backup / @hourly backup         | false
            """)
    void editedJobDoesNotOverlapItsPredecessor(String first, String second, String third, boolean overlaps)
            throws CrontabException {
        var running = Set.of(jobs(first).getFirst().name());

        var lineage = Lineage.NONE
                .afterReload(jobs(first), jobs(second), running)
                .afterReload(jobs(second), jobs(third), running);

        assertThat(lineage.overlaps(jobs(third).getLast().name(), running)).isEqualTo(overlaps);
    }
}
