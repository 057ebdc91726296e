package io.millrace.itest.docs;

import static io.millrace.itest.docs.PageFixtures.PROJECT;
import static io.millrace.itest.docs.PageFixtures.repository;
import static io.millrace.itest.docs.PageFixtures.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.PageExample;
import io.millrace.itest.support.Pause;
import io.millrace.itest.support.UserRepository;
import io.millrace.postgres.EmbeddedPostgres;
import io.millrace.testing.Suite;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands of the README and of the pages on getting started and migrating. See {@link PageFixtures}. */
@Timeout(value = 15, unit = TimeUnit.MINUTES)
@Tag(Suite.COMPAT)
class StartPagesIT {

    /**
     * A stand-in for a container engine. Checks that the distribution has what the Dockerfile copies and runs, and that
     * the published ports are the exposed ones. The container's command runs through {@link PageReader}'s
     * {@code millrace}, which checks its settings.
     */
    private static final String CONTAINERS = """
        docker() {
            file=$MILLRACE_HOME/Dockerfile
            all=$*
            case "$all" in
                "build "*) grep -qx 'COPY . /opt/millrace' "$file" && [ -x "$MILLRACE_HOME$(sed -n 's,.* ln -s /opt/millrace\\(/[^ ]*\\) .*,\\1,p' "$file")" ] ;;
                "exec millrace "*) shift 2; "$@" ;;
                *" millrace start "*) millrace start ${all#* millrace start } ;;
                *)
                    [ "$(echo "$all" | grep -o ':[0-9]* ' | tr -d ':\\n')" = "$(sed -n 's/^EXPOSE //p' "$file") " ]
                    millrace $(sed -n 's/^CMD //p' "$file" | tr -d '[],"') ;;
            esac
        }
        """;

    /** Gives the old cluster three records, of which the group has read two. */
    private static final String OLD_CLUSTER = """
        millrace topic create orders --bootstrap kafka1:9092
        millrace produce orders tea cup pot --bootstrap kafka1:9092
        millrace group reset billing --topic orders --to 2 --bootstrap kafka1:9092
        millrace start --background
        +\
        """;

    /** The group continues at its next record, and the topic is writable. */
    private static final String MIRRORED = """
        . $BLOCK
        [ "$(millrace consume orders --group billing | xargs)" = pot ]
        millrace produce orders lid\
        """;

    @TempDir
    private Path directory;

    /** Changes a row as soon as a replication slot is active. */
    private static void changeRowOnceCaptured(EmbeddedPostgres server) {
        try (Connection connection = DriverManager.getConnection(server.url(), "postgres", "");
                Statement statement = connection.createStatement()) {
            boolean seen = false;
            while (!seen) {
                Pause.aMoment();
                try (var slots = statement.executeQuery("SELECT 1 FROM pg_replication_slots WHERE active")) {
                    seen = slots.next();
                }
            }
            run(
                    server,
                    "shop",
                    "INSERT INTO orders VALUES (1, 9.50, 'new order')",
                    "UPDATE orders SET status = 'paid'");
        } catch (SQLException e) {
            // The page's example then fails, because no change arrives.
        }
    }

    @Test
    void theReadmeWorksInAFreshClone() throws Exception {
        assertThat(PageExample.of(Files.readString(PROJECT.resolve("README.md"))).stream()
                        .flatMap(example -> example.command().lines()))
                .as("commands that need no other software")
                .allMatch(line -> line.startsWith("./millrace ") || line.startsWith("./mvnw "));
        try (PageReader reader = new PageReader(directory.resolve("reader"))) {
            reader.read(
                    "README.md",
                    directory.resolve("clone"),
                    Map.of(
                            "CREATE SOURCE shop", "# TutorialIT",
                            "./millrace demo ", "# DemoIT",
                            "./millrace consume order_stats", "# DemoIT, while the demo runs"));
            reader.assertAllExamplesPassed();
        }
    }

    @Test
    void theQuickStartAndTheInstallationDoWhatTheirPagesSay() throws Exception {
        try (PageReader reader = new PageReader(directory.resolve("reader"));
                UserRepository repository = repository(directory);
                EmbeddedPostgres postgres = EmbeddedPostgres.start(directory.resolve("postgres"))) {
            run(postgres, "postgres", "CREATE ROLE \"user\" SUPERUSER LOGIN", "CREATE DATABASE shop");
            run(
                    postgres,
                    "shop",
                    "CREATE TABLE orders (id int PRIMARY KEY, amount numeric(9, 2), status text)",
                    "ALTER TABLE orders REPLICA IDENTITY FULL",
                    "CREATE TABLE customers (id int PRIMARY KEY)");
            Thread.ofVirtual().start(() -> changeRowOnceCaptured(postgres));
            reader.with(repository.environment())
                    .with(Map.of("LINES_TO_SEE", "2"))
                    .where("localhost:5432", "localhost:" + postgres.port());
            reader.read(
                    "docs/start/quickstart.md",
                    directory.resolve("shop"),
                    Map.of("CREATE TABLE sales", "millrace sql -f $BLOCK"));
            reader.read(
                    "docs/start/installation.md",
                    directory.resolve("installation"),
                    Map.of(
                            "./mvnw ", "# the build that runs this test",
                            "tar xzf", "tar() { ln -s $MILLRACE_HOME millrace-unpacked; }\n(. $BLOCK)",
                            "sudo ", "# DebianPackageIT",
                            "docker build", CONTAINERS + "millrace start --background\n+"));
            reader.assertAllExamplesPassed();
        }
    }

    /** The old cluster is a second node. */
    @Test
    void topicsAndGroupOffsetsMoveFromAnotherCluster() throws Exception {
        try (Millrace old = Millrace.start(directory.resolve("old"));
                PageReader reader = new PageReader(directory.resolve("reader"))) {
            reader.where("kafka1:9092", old.bootstrap());
            reader.read(
                    "docs/migrate/migrating.md",
                    directory.resolve("migration"),
                    Map.of("millrace mirror create", OLD_CLUSTER, "millrace mirror cutover", MIRRORED));
            reader.assertAllExamplesPassed();
        }
    }

    @Test
    void theBenchmarkCommandsNameExistingTests() throws Exception {
        List<String> tests = Pattern.compile("-Dit\\.test=(\\w+)")
                .matcher(Files.readString(PROJECT.resolve("docs/benchmarks.md")))
                .results()
                .map(found -> found.group(1))
                .toList();
        assertThat(tests)
                .isNotEmpty()
                .allSatisfy(test -> assertThat(
                                Path.of("../benchmarks/src/test/java/io/millrace/benchmarks", test + ".java"))
                        .exists());
    }
}
