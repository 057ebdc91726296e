package io.millrace.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

class JobEnvironmentTest {

    @TempDir
    private Path directory;

    private Map<String, String> read(String file, String... options) throws IOException {
        Path path = Files.writeString(directory.resolve("env"), file, StandardCharsets.UTF_16);
        String[] line = Stream.concat(Stream.of(options), Stream.of("--env-file", path.toString()))
                .toArray(String[]::new);
        return CommandLine.populateCommand(new JobEnvironment(), line).read(Map.of("SHELL_ONLY", "inherited")::get);
    }

    @Test
    void aFileIsReadAsDockerAndShellsWriteItAndOptionsOverrideIt() throws IOException {
        String file =
                "# comment\r\n\r\nURL=a=b#c\r\n export CITY='Köln # 1' # note\r\nEMPTY=\r\nDIR=C:\\new\r\nPORT=1\r\nSHELL_ONLY";

        assertThat(read(file, "--env", "PORT=2", "--env", "TEXT=\"a\nb\""))
                .isEqualTo(Map.of(
                        "URL",
                        "a=b#c",
                        "CITY",
                        "Köln # 1",
                        "EMPTY",
                        "",
                        "DIR",
                        "C:\\new",
                        "PORT",
                        "2",
                        "SHELL_ONLY",
                        "inherited",
                        "TEXT",
                        "\"a\nb\""));
    }

    @ParameterizedTest
    @ValueSource(strings = {"PASSWORD = s3cret", "=s3cret", "s3cret", "PASSWORD=\"s3cret", "PASSWORD: s3cret"})
    void anInvalidLineIsNamedByItsNumberAndNotRepeated(String line) {
        assertThatThrownBy(() -> read("A=1\n" + line))
                .hasMessageContaining("env, line 2: ")
                .hasMessageNotContaining("s3cret");
    }
}
