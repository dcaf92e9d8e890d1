package io.incumbent.run.process;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the check for interpreters. In the scripts, {@code DIR} is the first directory in PATH. */
@EnabledOnOs(OS.LINUX)
class ProgramFileTest {

    @TempDir
    private Path directory;

    @BeforeEach
    void createInterpreters() throws IOException {
        write("nested", "#!/missing/inner\n");
        write("sh", "#!/missing/shadow\n");
        write("perl", "#!/bin/sh\n");
        Files.writeString(directory.resolve("plain"), "");
    }

    private String write(String name, String content) throws IOException {
        var file = Files.writeString(directory.resolve(name), content, ISO_8859_1);
        return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"))
                .toString();
    }

    private String expand(String script) {
        return script.replace("DIR", directory.toString()).replace("<CR>", "\r");
    }

    private String find(String content) throws IOException {
        return ProgramFile.find(
                write("job", content), Optional.of(directory + ":/usr/bin:/bin"), ProgramDirectory.INHERITED);
    }

    private void assertRejected(String content, int exitCode, String message) {
        assertThatExceptionOfType(CommandLineException.class)
                .isThrownBy(() -> find(content))
                .withMessageContaining(message)
                .returns(exitCode, CommandLineException::exitCode);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            /missing                       | 127 | /missing,
            ' /missing -x '                | 127 | /missing,
            /usr/bin/env missing           | 127 | missing, which was not found in PATH
            /usr/bin/env -S missing -u     | 127 | missing,
            /usr/bin/env -S A=1 missing    | 127 | missing,
            /usr/bin/env sh -e             | 127 | env -S
            DIR/nested                     | 127 | /missing/inner
            /usr/bin/env nested            | 127 | /missing/inner
            DIR/plain                      | 126 | plain, which is not executable
            /usr/bin/env plain             | 126 | plain, which is not executable
            /usr                           | 126 | not executable
            /bin/sh<CR>                    | 126 | CRLF
            /bin/sh -e<CR>                 | 126 | CRLF
            /usr/bin/env sh<CR>            | 126 | CRLF
            """)
    void namesUnusableInterpreter(String line, int exitCode, String message) {
        assertRejected("#!" + expand(line) + "\ntrue\n", exitCode, message);
        assertRejected("#!" + expand(line), exitCode, message);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "true\n#!/missing",
                "#!\ntrue",
                "#! /bin/sh -e \n",
                "#!/bin/sh\0missing\n",
                "#!DIR/perl -w<CR>\n",
                "#!/usr/bin/env sh \t\n",
                "#!/usr/bin/env -S sh<CR>\n",
                "#!/usr/bin/env -S -u missing sh\n",
                "#!/usr/bin/env -S PATH=/opt/bin elsewhere\n",
                "#!/usr/bin/env -S A='x missing ' sh\n",
                "#!/usr/bin/env -S ${HOME}/bin/python\n",
                "#!/usr/bin/env -S sh\\_-e\n"
            })
    void acceptsScriptThatMayRun(String script) throws IOException {
        assertThat(find(expand(script))).endsWith("/job");
    }

    @Test
    void leavesTruncatedAndCircularShebangsToTheKernel() throws IOException {
        assertThat(find("#!/" + "x".repeat(300) + "\n")).endsWith("/job");
        assertThat(find(expand("#!DIR/job\n"))).endsWith("/job");
    }

    @Test
    void namesMissingLoaderOnlyForThisArchitecture() throws IOException {
        var shell = Files.readString(Path.of("/bin/sh"), ISO_8859_1);
        assumeTrue(shell.contains("/ld-"), "requires a dynamically linked shell");
        var broken = shell.replace("/ld-", "/no-");

        assertRejected(broken, 127, "/no-");
        assertThat(find(broken.substring(0, 18) + "\1\1" + broken.substring(20)))
                .endsWith("/job");
        assertThat(find(broken.substring(0, 70))).endsWith("/job");
    }
}
