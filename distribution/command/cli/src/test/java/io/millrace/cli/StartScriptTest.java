package io.millrace.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code bin/millrace} in folders as people call them, with a {@code java} that tells what it is given. */
class StartScriptTest {

    private static final Path SHIPPED = Path.of("../../assembly/src/main/millrace");

    @TempDir
    private Path folder;

    private Path jdk;

    @BeforeEach
    void makeJdk() throws IOException {
        jdk = folder.resolve("j d*k");
        Files.createDirectories(jdk.resolve("bin"));
        Files.writeString(jdk.resolve("release"), "IMPLEMENTOR=\"Some One\"\nJAVA_RUNTIME_VERSION=\"25+1\"\nJAVA_VERSION=\"25.0.1\"\n");
        Path java = Files.writeString(jdk.resolve("bin/java"), "#!/bin/sh\nfor word; do printf '%s\\n' \"$word\"; done\nprintf 'locale %s\\n' \"$LC_CTYPE\"\n");
        assertThat(java.toFile().setExecutable(true)).isTrue();
    }

    static Stream<List<String>> shells() {
        return Stream.of(List.of("/bin/sh"), List.of("dash"), List.of("bash", "--posix"), List.of("busybox", "sh"))
                .filter(shell -> shell.getFirst().startsWith("/") || Arrays.stream(System.getenv("PATH").split(":", -1))
                        .anyMatch(place -> Files.isExecutable(Path.of(place, shell.getFirst()))));
    }

    @ParameterizedTest
    @MethodSource("shells")
    void everyFolderNameIsTakenAsItIs(List<String> shell) throws Exception {
        for (String name : List.of("My Programs", "it's \"new\"", "Größe", "a*b [c]?", "-n", "$HOME `id` & ;", "C\\new")) {
            Path home = distribution(name);
            String script = home.resolve("bin/millrace").toString();
            List<String> status = command(shell, script, "status", "two words", "*");
            assertThat(run(Map.of(), status)).as(name).contains("-Dmillrace.home=" + home, home.resolve("lib/a b.jar").toString())
                    .endsWith("status", "two words", "*", "locale C.UTF-8").noneMatch(word -> word.startsWith("-XX:AOTCache"));
            Path cache = Files.createDirectory(home.resolve("cache"));
            Path commands = Files.createFile(cache.resolve("commands-Some_One_25+1_.aot"));
            Path start = Files.createFile(cache.resolve("Some_One_25+1_.aot"));
            assertThat(run(Map.of(), status)).as(name + ", once commands are recorded").contains("-XX:AOTCache=" + commands, "-Dmillrace.home=" + home);
            assertThat(run(Map.of(), command(shell, script, "start", "two words", "*"))).as(name + ", once its start is recorded")
                    .contains("-XX:AOTCache=" + start, "-XX:CompileCommandFile=" + home.resolve("lib/compile-commands"), "-Dmillrace.home=" + home)
                    .endsWith("start", "two words", "*", "locale C.UTF-8");
        }
    }

    @Test
    void itIsFoundThroughLinksAndRelativePaths() throws Exception {
        Path home = distribution("-n");
        Files.createDirectories(folder.resolve("elsewhere/-n/bin"));
        Files.createSymbolicLink(folder.resolve("first link"), Path.of("-n/bin/millrace"));
        Files.createSymbolicLink(folder.resolve("second"), folder.resolve("first link"));
        Files.createSymbolicLink(folder.resolve("third"), Path.of("-n/millrace"));
        for (String path : List.of("-n/bin/millrace", "./first link", "./second", "-n/millrace", "./third")) {
            assertThat(run(Map.of("CDPATH", folder.resolve("elsewhere").toString()), List.of(path, "status"))).as(path).contains("-Dmillrace.home=" + home);
        }
    }

    @Test
    void aBuildGetsAJdkWithACompiler() throws Exception {
        List<String> find = List.of(distribution("home").resolve("bin/millrace").toString(), "find-jdk");
        assertThat(run(Map.of(), find)).as("a runtime without javac").doesNotContain(jdk.toString());
        assertThat(Files.createFile(jdk.resolve("bin/javac")).toFile().setExecutable(true)).isTrue();
        assertThat(run(Map.of(), find)).containsExactly(jdk.toString());
    }

    @Test
    void optionsOfTheUserAreWordsAndNoPatterns() throws Exception {
        Path home = distribution("home");
        assertThat(run(Map.of("MILLRACE_OPTS", "-Dhosts=* /*"), List.of(home.resolve("bin/millrace").toString(), "status"))).contains("-Dhosts=*", "/*");
    }

    @Test
    void theRecordedStartKnowsNothingOfTheUsersConnectors() throws Exception {
        Path home = distribution("home");
        List<String> words = run(Map.of(), List.of(home.resolve("bin/millrace").toString(), "record-start"));
        assertThat(words).contains("--etc");
        assertThat(words.get(words.indexOf("--etc") + 1)).doesNotStartWith(home.toString()).endsWith("/etc");
    }

    @Test
    @Timeout(60)
    void theRecordedStartIsARestartUpToItsFirstRecord() throws Exception {
        Path home = distribution("home");
        // Like the JVM, it writes its cache when it exits. The cache lists the calls so far.
        Files.writeString(jdk.resolve("bin/java"), """
                #!/bin/sh
                for word; do
                    case ${previous:-} in io.millrace.cli.Main) command=$word ;; --data) data=$word ;; esac
                    case $word in -XX:AOTCacheOutput=*) cache=${word#*=} ;; esac
                    previous=$word
                done
                mkdir -p "$data/run"
                echo "$command" >> "$data/calls"
                trap '[ -z "${cache:-}" ] || cp "$data/calls" "$cache"' EXIT
                [ "$command" = start ] || exit 0
                trap 'rm "$data/run/instance.properties"; exit 0' TERM
                touch "$data/run/instance.properties"
                while [ -d "$data" ]; do sleep 0.1; done
                """);
        run(Map.of(), List.of(home.resolve("bin/millrace").toString(), "record-start"));
        assertThat(home.resolve("cache/Some_One_25+1_.aot")).content().isEqualToIgnoringWhitespace("start rehearse start produce");
        assertThat(home.resolve("cache").toFile().list()).containsExactlyInAnyOrder("Some_One_25+1_.aot", "commands-Some_One_25+1_.aot");
    }

    @Test
    @Timeout(30)
    void nodesThatStartMeanwhileLeaveTheRecordingToTheFirst() throws Exception {
        Path home = distribution("home");
        Path calls = folder.resolve("calls");
        Files.writeString(jdk.resolve("bin/java"), "#!/bin/sh\necho \"$*\" >> '" + calls + "'\n");
        Path recorder = Files.writeString(Files.createDirectory(home.resolve("cache")).resolve("Some_One_25+1_.aot.pid"), ProcessHandle.current().pid() + "\n");
        List<String> start = List.of(home.resolve("bin/millrace").toString(), "start");
        run(Map.of(), start);
        Files.delete(recorder);
        run(Map.of(), start);
        List<String> recorded = List.of();
        while (recorded.isEmpty()) {
            recorded = Files.readAllLines(calls).stream().filter(call -> call.contains("--etc")).toList();
        }
        assertThat(recorded).hasSize(1);
        assertThat(Files.readAllLines(calls)).hasSize(3);
    }

    @ParameterizedTest
    @ValueSource(strings = {"C", "POSIX", ""})
    void fileNamesAreInUtf8WhereNobodyChoseALanguage(String language) throws Exception {
        Path home = distribution("home");
        assertThat(run(Map.of("LANG", language, "LC_CTYPE", ""), List.of(home.resolve("bin/millrace").toString(), "status"))).endsWith("locale C.UTF-8");
    }

    @Test
    void aFolderThatNoClassPathCanNameIsRefused() throws Exception {
        Path home = distribution("12:30");
        assertThat(run(Map.of(), List.of(home.resolve("bin/millrace").toString(), "status"))).singleElement().asString().contains(home.toString(), "colon");
    }

    private static List<String> command(List<String> shell, String... words) {
        return Stream.concat(shell.stream(), Stream.of(words)).toList();
    }

    private Path distribution(String name) throws IOException {
        Path home = folder.toRealPath().resolve(name);
        Files.createDirectories(home.resolve("bin"));
        Files.createDirectories(home.resolve("lib"));
        Files.createFile(home.resolve("lib/a b.jar"));
        for (String script : List.of("bin/millrace", "millrace")) {
            Files.copy(SHIPPED.resolve(script), home.resolve(script));
            assertThat(home.resolve(script).toFile().setExecutable(true)).isTrue();
        }
        return home;
    }

    private List<String> run(Map<String, String> environment, List<String> command) throws IOException, InterruptedException {
        ProcessBuilder builder = new ProcessBuilder(command).directory(folder.toFile()).redirectErrorStream(true);
        builder.environment().keySet().removeAll(List.of("LC_ALL", "LC_CTYPE", "LANG", "MILLRACE_OPTS"));
        builder.environment().put("JAVA_HOME", jdk.toString());
        builder.environment().putAll(environment);
        Process process = builder.start();
        process.getOutputStream().close();
        List<String> lines = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).lines().toList();
        process.waitFor();
        return lines;
    }
}
