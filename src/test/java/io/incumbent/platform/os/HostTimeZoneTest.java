package io.incumbent.platform.os;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class HostTimeZoneTest {

    private static final String STOCKHOLM = "TZif2 data\nCET-1CEST,M3.5.0,M10.5.0/3\n";

    @TempDir
    Path root;

    @BeforeEach
    void createFiles() throws IOException {
        write("zoneinfo/Europe/Stockholm", STOCKHOLM);
        write("zoneinfo/posix/Europe/Stockholm", STOCKHOLM);
        write("zoneinfo/right/Europe/Stockholm", "TZif2 leap seconds\n\n");
        write("copy", STOCKHOLM);
        write("fixed", "TZif2 data\nJST-9\n");
        write("custom", "TZif2 data\nEST5EDT,M3.2.0,M11.1.0\n");
        Files.createSymbolicLink(root.resolve("localtime"), Path.of("zoneinfo/Europe/Stockholm"));
        Files.createSymbolicLink(root.resolve("link"), Path.of("localtime"));
    }

    private void write(String name, String content) throws IOException {
        Files.createDirectories(root.resolve(name).getParent());
        Files.writeString(root.resolve(name), content);
    }

    private String resolve(Map<String, String> environment, String localtime) {
        return new HostTimeZone(environment, root.resolve(localtime), root.resolve("zoneinfo"))
                .resolve()
                .getId();
    }

    private String resolve(String variable, String value) {
        return resolve(Map.of(variable, value.replace("ROOT", root.toString())), "localtime");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            Asia/Tokyo                      | Asia/Tokyo
            :Asia/Tokyo                     | Asia/Tokyo
            EST5EDT                         | EST5EDT
            posix/Europe/Stockholm          | Europe/Stockholm
            ROOT/zoneinfo/Europe/Stockholm  | Europe/Stockholm
            :ROOT/zoneinfo/Europe/Stockholm | Europe/Stockholm
            :ROOT/link                      | Europe/Stockholm
            :ROOT/copy                      | Europe/Stockholm
            :ROOT/fixed                     | UTC+09:00
            ''                              | UTC
            UTC0                            | UTC
            GMT+3                           | UTC-03:00
            <+0530>-5:30                    | UTC+05:30
            """)
    void interpretsTzAsTheCLibraryDoes(String value, String zone) {
        assertThat(resolve("TZ", value)).isEqualTo(zone);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "CET-1CEST,M3.5.0,M10.5.0/3",
                "CET-1CEST",
                "Europe/Stokholm",
                "right/Europe/Stockholm",
                "GMT+99",
                ":ROOT/custom",
                ":ROOT/missing",
                "ROOT"
            })
    void rejectsWhatItCannotIdentify(String value) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> resolve("TZ", value))
                .withMessageContainingAll(" TZ=", "CRON_TZ=Europe/Berlin");
    }

    @Test
    void prefersCronTzAndFallsBackToLocaltime() {
        assertThat(resolve(Map.of("CRON_TZ", "Asia/Tokyo", "TZ", "invalid"), "localtime"))
                .isEqualTo("Asia/Tokyo");
        assertThat(resolve("CRON_TZ", "")).isEqualTo("Europe/Stockholm");
        assertThat(resolve(Map.of(), "missing")).isEqualTo("UTC");
        assertThatIllegalArgumentException().isThrownBy(() -> resolve(Map.of(), "custom"));
    }
}
