package io.millrace.itest.docs;

import static io.millrace.itest.docs.PageFixtures.PLUGINS;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.UserRepository;
import io.millrace.postgres.EmbeddedPostgres;
import io.millrace.testing.Suite;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the examples of the pages on connectors, plugins and the HTTP interfaces. See {@link PageFixtures}. */
@Timeout(value = 15, unit = TimeUnit.MINUTES)
@Order(1)
@Tag(Suite.COMPAT)
class GuidePagesIT {

    /** Builds the generated project without Maven, which takes minutes. PluginAuthorIT runs Maven itself. */
    private static final String MAVEN = """
        mvn() {
            mkdir -p target/classes target/tide-gauge-1.0.0-SNAPSHOT
            javac -d target/classes -cp "$MILLRACE_HOME/system/35-kafka/*" $(find src/main/java -name '*.java')
            cp -r src/main/resources/. target/classes
            jar --create --file target/tide-gauge-1.0.0-SNAPSHOT/tide-gauge.jar -C target/classes .
        }
        +\
        """;

    private static final String CAPTURED_TABLES = """
        millrace connector delete shop
        psql shop -c 'CREATE TABLE customers (id int PRIMARY KEY)' -c 'CREATE TABLE outbox (id uuid PRIMARY KEY)'
        +\
        """;

    private static final String VALIDATE_OUTBOX = """
        curl -X PUT -H 'Content-Type: application/json' \\
            localhost:8083/connector-plugins/CdcSourceConnector/config/validate -d '{
          "connector.class": "io.millrace.cdc.CdcSourceConnector", "name": "events", "topic.prefix": "events",
          "database.url": "postgresql://user:password@localhost:5432/shop", '"$(cat $BLOCK)"'}' \\
            | grep '"error_count":0'\
        """;

    private static final String DROP_UNUSED_SLOT = """
        psql shop -c "SELECT pg_create_logical_replication_slot('old', 'pgoutput')" -c 'CREATE PUBLICATION old'
        sed 's/millrace_shop_[.]*/old/' $BLOCK | psql shop -v ON_ERROR_STOP=1\
        """;

    private static final String STORE = """
        psql -c 'CREATE DATABASE store' -c 'CREATE DATABASE replica'
        psql store -c 'CREATE TABLE orders (id int PRIMARY KEY)' -c 'INSERT INTO orders SELECT generate_series(1, 1000)'
        +\
        """;

    private static final String WORKER_FILE = """
        millrace stop
        printf '%s\\n' bootstrap.servers=kafka1:9092 group.id=connect \\
            config.storage.topic=c offset.storage.topic=o status.storage.topic=s \\
            key.converter=org.apache.kafka.connect.storage.StringConverter \\
            value.converter=org.apache.kafka.connect.storage.StringConverter \\
            config.storage.replication.factor=1 offset.storage.replication.factor=1 \\
            status.storage.replication.factor=1 > connect-distributed.properties
        +\
        """;

    @TempDir
    private Path directory;

    @Test
    void jdbcAndCdcExamplesWork() throws Exception {
        assumeTrue(
                Stream.of(System.getenv("PATH").split(":"))
                        .anyMatch(programs -> Files.isExecutable(Path.of(programs, "psql"))),
                "psql is not installed");
        try (PageReader reader = new PageReader(directory.resolve("reader"));
                EmbeddedPostgres postgres = EmbeddedPostgres.start(directory.resolve("postgres"))) {
            PageFixtures.run(postgres, "postgres", "CREATE ROLE \"user\" SUPERUSER LOGIN");
            reader.with(Map.of(
                            "PGPORT", Integer.toString(postgres.port()), "PGHOST", "localhost", "PGUSER", "postgres"))
                    .where("localhost:5432", "localhost:" + postgres.port())
                    .where("0123456789ab", "...")
                    .where("4711", "...")
                    .where("0 bytes of WAL", "... of WAL")
                    .where("56 KiB of WAL for the slot", "... of WAL for the slot...");
            reader.read("docs/build/jdbc.md", directory.resolve("shop"), Map.of());
            reader.read(
                    "docs/build/capture.md",
                    directory.resolve("shop"),
                    Map.of(
                            "curl -X PUT",
                            CAPTURED_TABLES,
                            "$ millrace capture show",
                            "until millrace capture show shop | grep 'read by process'; do true; done\n+",
                            "SELECT slot_name",
                            DROP_UNUSED_SLOT,
                            "\"tables\": \"public.outbox\"",
                            VALIDATE_OUTBOX));
            reader.read(
                    "docs/build/capture-mysql.md",
                    directory.resolve("shop"),
                    Map.of("millrace plugin install", "# needs a MariaDB; MySqlIT", "GRANT SELECT", "# likewise"));
            reader.read(
                    "docs/build/copy.md",
                    directory.resolve("shop"),
                    Map.of("$ millrace copy create", STORE, "$ millrace copy status", "millrace copy verify store\n+"));
            reader.assertAllExamplesPassed();
        }
    }

    @Test
    void pluginConnectorAndHttpExamplesWork() throws Exception {
        try (PageReader reader = new PageReader(directory.resolve("reader"));
                UserRepository repository = PageFixtures.repository(directory)) {
            reader.with(repository.environment())
                    .where("/path/to/millrace", Millrace.home().toString())
                    .where("127.0.0.1:19092", reader.bootstrap());
            // This page starts the node that the others use.
            reader.read(
                    "docs/build/plugin-authors.md",
                    directory.resolve("authors"),
                    Map.of("export MILLRACE_HOME", MAVEN, "try (PluginTestKit", "# PluginAuthorIT"));
            Path archive =
                    PLUGINS.resolve("debezium-connector-postgres-plugin.tar.gz").toAbsolutePath();
            reader.read(
                    "docs/build/plugins.md",
                    directory.resolve("plugins"),
                    Map.of("millrace plugin install", "cp " + archive + " .\n+"));
            reader.read("docs/operate/console.md", directory.resolve("console"), Map.of());
            reader.read("docs/build/rest-proxy.md", directory.resolve("rest-proxy"), Map.of());
            reader.read(
                    "docs/reference/rest-api.md",
                    directory.resolve("rest-api"),
                    Map.of("{\"error_code\"", "command curl -s localhost:8083/jobs/wordcount | grep -Fxf $BLOCK"));
            reader.read(
                    "docs/build/connectors.md",
                    directory.resolve("connectors"),
                    Map.of("millrace plugin install", "millrace topic create orders\n+"));
            reader.assertAllExamplesPassed();
        }
    }

    @Test
    void examplesOnAnExistingClusterWork() throws Exception {
        try (Millrace kafka = Millrace.start(directory.resolve("kafka"));
                PageReader reader = new PageReader(directory.resolve("reader"))) {
            reader.where("kafka1:9092,kafka2:9092", kafka.bootstrap()).where("kafka1:9092", kafka.bootstrap());
            reader.read(
                    "docs/migrate/on-your-kafka.md",
                    directory.resolve("on-your-kafka"),
                    Map.of(
                            "millrace start --background --connect-distributed",
                            WORKER_FILE,
                            "millrace start --background --kafka kafka1:9092 --set group.id",
                            "# OnYourKafkaIT has three such nodes"));
            reader.assertAllExamplesPassed();
        }
    }
}
