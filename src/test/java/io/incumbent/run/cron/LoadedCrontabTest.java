package io.incumbent.run.cron;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.run.crontab.CronJob;
import io.incumbent.run.crontab.CrontabFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(OS.LINUX)
class LoadedCrontabTest {

    private Path file;
    private LoadedCrontab crontab;

    @BeforeEach
    void load(@TempDir Path directory) throws Exception {
        file = Files.writeString(directory.resolve("crontab"), "@daily first\n");
        crontab = new LoadedCrontab(new CrontabFile(file, false));
    }

    private boolean poll() {
        return crontab.poll("taken"::equals);
    }

    private List<String> commands() {
        return crontab.state().crontab().jobs().stream().map(CronJob::command).toList();
    }

    @Test
    void ignoresAFileThatIsBeingWritten() throws Exception {
        Files.writeString(file, "");
        assertThat(poll()).isFalse();
        Files.writeString(file, "@daily second\n");
        assertThat(poll()).isFalse();

        assertThat(poll()).isTrue();
        assertThat(commands()).containsExactly("second");
        assertThat(poll()).isFalse();
    }

    @Test
    void keepsTheLastValidFileUntilItIsRepaired() throws Exception {
        for (var invalid : List.of("@reboot second\n", "# incumbent: name=taken\n@daily second\n")) {
            Files.writeString(file, invalid);
            poll();
            assertThat(poll()).isTrue();
            assertThat(poll()).isFalse();
            assertThat(crontab.state().error().orElseThrow()).contains("line ");
        }
        Files.delete(file);
        poll();
        poll();
        assertThat(crontab.state().error().orElseThrow()).contains("no such file");
        assertThat(commands()).containsExactly("first");

        Files.writeString(file, "@daily first\n");
        poll();
        poll();
        assertThat(crontab.state().error()).isEmpty();
    }
}
