package io.millrace.itest.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.Result;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The files that a secured node reads and leaves behind, in a directory that is laid out like an unpacked archive. */
class NodeFilesIT {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    @TempDir
    private static Path directory;

    private static Millrace node;

    @BeforeAll
    static void startSecuredNode() throws IOException {
        Files.setAttribute(directory, "unix:mode", 0755);
        for (String name : List.of("data", "disk", "etc", "shared")) {
            Files.setAttribute(
                    Files.createDirectory(directory.resolve(name)), "unix:mode", name.equals("shared") ? 01777 : 0755);
        }
        Path settings = directory.resolve("etc/millrace.properties");
        String logDirs = directory.resolve("disk") + "," + directory.resolve("shared");
        Files.writeString(settings, "\ufefflog.dirs=" + logDirs + "\r\n", StandardCharsets.UTF_16LE);
        Files.setAttribute(
                Files.writeString(directory.resolve("etc/db.properties"), "password=x\n"), "unix:mode", 0644);
        node = Millrace.fork(
                directory.resolve("data"),
                "start",
                "--secure",
                "--etc",
                settings.getParent().toString());
        node.await("the node is ready", TIMEOUT, () -> node.output().contains("Millrace ready"));
    }

    @AfterAll
    static void stopNode() {
        node.close();
    }

    @Test
    void dataAndSecretsArePrivateOrAFinding() throws Exception {
        for (String name : List.of("data", "disk", "etc/db.properties", "etc/tls/ca.key", "etc/tls/admin.properties")) {
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(directory.resolve(name))))
                    .as(name)
                    .endsWith("------");
        }
        Result status = command("status");
        assertThat(status.output()).containsOnlyOnce("other users can read " + directory);
        assertThat(status.output()).contains("chmod o-rwx " + directory.resolve("shared"));
        assertThat(status.exitCode()).isEqualTo(3);
    }

    @Test
    void aScriptIsReadExactlyOrRefused() throws Exception {
        Path script = directory.resolve("a.sql");
        String text = "-- cities\rSELECT 'Z\u00fcrich' = 'Z' || chr(252) || 'rich' AS same;\r";
        Files.writeString(script, "\ufeff" + text + "\ufeff" + text, StandardCharsets.UTF_16BE);
        assertThat(command("sql", "--json", "-f", script.toString()))
                .isEqualTo(new Result(0, "{\"same\":true}\n".repeat(2)));
        Files.writeString(script, text, StandardCharsets.ISO_8859_1);
        Result refused = command("sql", "-f", script.toString());
        assertThat(refused.output()).startsWith("millrace: " + script + ": line 2 is not UTF-8");
        assertThat(refused.exitCode()).isEqualTo(1);
    }

    @Test
    void theBuildContextHasTheProgramButNothingThatTheNodeWrote() throws IOException {
        assertThat(files(directory, true)).isEmpty();
        assertThat(files(directory, false)).contains("etc/tls/ca.key", "data/run/rest.secret");
        assertThat(files(Millrace.home(), false))
                .as("shipped, but not in the image")
                .allMatch(name -> name.matches("\\.dockerignore|Dockerfile|compose.yaml|(cache|etc|helm)/.*"))
                .contains("etc/millrace.properties")
                .doesNotContain("etc/logback.xml");
    }

    /** As in Docker, the last rule that matches a file or one of its directories decides. */
    private static List<String> files(Path root, boolean inContext) throws IOException {
        List<String> rules = Files.readAllLines(Millrace.home().resolve(".dockerignore")).stream()
                .filter(line -> !line.startsWith("#"))
                .toList();
        List<String> found = new ArrayList<>();
        try (Stream<Path> tree = Files.walk(root)) {
            for (Path file :
                    tree.filter(Files::isRegularFile).map(root::relativize).toList()) {
                boolean isIncluded = true;
                for (String rule : rules) {
                    String glob = "glob:" + rule.replaceFirst("^!", "") + "{,/**}";
                    isIncluded = FileSystems.getDefault().getPathMatcher(glob).matches(file)
                            ? rule.startsWith("!")
                            : isIncluded;
                }
                if (isIncluded == inContext) {
                    found.add(file.toString());
                }
            }
        }
        return found;
    }

    private static Result command(String... arguments) throws IOException, InterruptedException {
        List<String> line = new ArrayList<>(List.of(arguments));
        line.addAll(List.of("--data", directory.resolve("data").toString()));
        return Millrace.command(TIMEOUT, line.toArray(String[]::new));
    }
}
