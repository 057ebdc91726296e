package io.millrace.itest.support;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.stream.Stream;
import javax.tools.ToolProvider;

/** Compiles a stream job from source, without a build tool. */
public final class JobSource {

    private JobSource() {}

    /**
     * Compiles the job against the distribution's jars.
     *
     * @param text the source of one class in the default package
     * @return the plugin, {@code NAME-1.0.0.jar} with the class's name in lower case
     */
    public static Path compile(Path directory, String className, String text) throws IOException {
        Path source = Files.writeString(directory.resolve(className + ".java"), text);
        try (Stream<Path> jars = Stream.of("50-streams", "35-kafka")
                .flatMap(name -> jars(Millrace.home().resolve("system").resolve(name)))) {
            String classPath =
                    String.join(File.pathSeparator, jars.map(Path::toString).toList());
            Path classes = Files.createDirectories(directory.resolve(className + "-classes"));
            assertThat(ToolProvider.getSystemJavaCompiler()
                            .run(
                                    null,
                                    System.out,
                                    System.err,
                                    "-d",
                                    classes.toString(),
                                    "-cp",
                                    classPath,
                                    source.toString()))
                    .isZero();
            Path jar = directory.resolve(className.toLowerCase(Locale.ROOT) + "-1.0.0.jar");
            assertThat(java.util.spi.ToolProvider.findFirst("jar")
                            .orElseThrow()
                            .run(
                                    System.out,
                                    System.err,
                                    "--create",
                                    "--file",
                                    jar.toString(),
                                    "-C",
                                    classes.toString(),
                                    "."))
                    .isZero();
            return jar;
        }
    }

    private static Stream<Path> jars(Path directory) {
        try (Stream<Path> jars = Files.list(directory)) {
            return jars.toList().stream();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
