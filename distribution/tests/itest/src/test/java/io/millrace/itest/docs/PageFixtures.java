package io.millrace.itest.docs;

import io.millrace.itest.support.UserRepository;
import io.millrace.postgres.EmbeddedPostgres;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.stream.Stream;

/**
 * Shared by the tests that run the commands of the documentation in page order. A block that cannot run in a test, or
 * needs preparation, has an override keyed by the start of the block: a comment skips the block and says why, and a
 * trailing plus runs the block after the override.
 */
final class PageFixtures {

    static final Path PROJECT = Path.of("..", "..", "..");
    static final Path PLUGINS = Path.of("target", "plugins");

    /** Checks that a node accepts the block's settings. It then fails on purpose, on an added unknown setting. */
    static final String SETTINGS =
            "mkdir -p read && cp $BLOCK read/millrace.properties && millrace start --data read/data --etc read";

    private PageFixtures() {}

    private static Path[] jars(String plugin, String without) throws IOException {
        try (Stream<Path> jars = Files.list(PLUGINS.resolve(plugin))) {
            return jars.filter(jar -> !jar.endsWith(without)).toArray(Path[]::new);
        }
    }

    /** Publishes the artifacts that the pages install by Maven coordinates. */
    static UserRepository repository(Path directory) throws IOException {
        UserRepository repository = UserRepository.start(directory);
        repository.publish("org.apache.kafka", "connect-file", "4.3.1", PLUGINS.resolve("connect-file.jar"));
        repository.publish(
                "org.apache.kafka",
                "connect-mirror",
                "4.3.1",
                PLUGINS.resolve("connect-mirror/connect-mirror.jar"),
                jars("connect-mirror", "connect-mirror.jar"));
        repository.publish(
                "io.apicurio",
                "apicurio-registry-utils-converter",
                "2.6.13.Final",
                PLUGINS.resolve("apicurio-converter/apicurio-registry-utils-converter.jar"),
                jars("apicurio-converter", "apicurio-registry-utils-converter.jar"));
        return repository;
    }

    static void run(EmbeddedPostgres server, String database, String... statements) throws SQLException {
        try (Connection connection =
                        DriverManager.getConnection(server.url().replaceFirst("postgres$", database), "postgres", "");
                Statement statement = connection.createStatement()) {
            for (String sql : statements) {
                statement.execute(sql);
            }
        }
    }
}
