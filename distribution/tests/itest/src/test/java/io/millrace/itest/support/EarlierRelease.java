package io.millrace.itest.support;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** The distribution of an earlier commit, built once from the repository's history. It is kept in {@code target}, or in {@code -Dmillrace.earlier.cache}. */
public final class EarlierRelease {

    /** Names a built distribution to use instead, for a checkout without Git history. */
    private static final String PROPERTY = "millrace.earlier.home";

    private static final Path PROJECT =
            Path.of("..", "..", "..").toAbsolutePath().normalize();

    private EarlierRelease() {}

    public static Path of(String commit) throws IOException, InterruptedException {
        if (System.getProperty(PROPERTY) != null) {
            return Path.of(System.getProperty(PROPERTY)).toAbsolutePath();
        }
        Path sources = Path.of(System.getProperty("millrace.earlier.cache", "target"), "release-" + commit)
                .toAbsolutePath();
        Path built = sources.resolve("built");
        if (Files.notExists(built)) {
            String archive =
                    Files.createDirectories(sources).resolve("sources.tar").toString();
            // The suite may run as root in another user's clone.
            run(
                    "git",
                    "-c",
                    "safe.directory=" + PROJECT,
                    "-C",
                    PROJECT.toString(),
                    "archive",
                    "--output",
                    archive,
                    commit);
            run("tar", "-xf", archive, "-C", sources.toString());
            // The oldest releases have no switch for the linter, which takes most of their build time.
            Path pom = sources.resolve("pom.xml");
            Files.writeString(pom, Files.readString(pom).replaceAll("<arg>-Xplugin:ErrorProne[^<]*</arg>", ""));
            run(
                    "sh",
                    "-c",
                    "cd \"$0\" && ./mvnw -q -B -DskipLint -Dmaven.test.skip -Dassembly.skipAssembly -pl distribution/assembly -am"
                            + " package",
                    sources.toString());
            Files.createFile(built);
        }
        return sources.resolve("distribution/assembly/target/millrace");
    }

    private static void run(String... command) throws IOException, InterruptedException {
        // The Maven wrapper of an earlier release does not search for a JDK.
        Map<String, String> environment = Map.of("JAVA_HOME", System.getProperty("java.home"));
        Result result = Result.of(Duration.ofMinutes(20), List.of(command), environment);
        assertThat(result.exitCode())
                .as(
                        "%s: %s%nThis needs the repository's whole history (git fetch --unshallow), or -D%s=DIR",
                        String.join(" ", command), result, PROPERTY)
                .isZero();
    }
}
