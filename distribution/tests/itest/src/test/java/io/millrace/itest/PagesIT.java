package io.millrace.itest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.millrace.postgres.EmbeddedPostgres;
import io.millrace.testing.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs every command of the documentation in page order. Pages that continue with a running node share one. A block
 * that cannot run here, or needs preparation, has an override keyed by the start of the block: a comment skips the
 * block and says why, and a trailing plus runs the block after the override.
 */
@Timeout(value = 15, unit = TimeUnit.MINUTES)
@Order(1)
@Tag(Suite.COMPAT)
class PagesIT {

    private static final Path PROJECT = Path.of("..", "..", "..");
    private static final Path PLUGINS = Path.of("target", "plugins");

    /** Checks that a node accepts the block's settings. It then fails on purpose, on an added unknown setting. */
    private static final String SETTINGS =
            "mkdir -p read && cp $BLOCK read/millrace.properties && millrace start --data read/data --etc read";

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

    @TempDir
    private Path directory;

    private static Path[] jars(String plugin, String without) throws IOException {
        try (Stream<Path> jars = Files.list(PLUGINS.resolve(plugin))) {
            return jars.filter(jar -> !jar.endsWith(without)).toArray(Path[]::new);
        }
    }

    /** Publishes the artifacts that the pages install by Maven coordinates. */
    private UserRepository repository() throws IOException {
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

    private static void run(EmbeddedPostgres server, String database, String... statements) throws SQLException {
        try (Connection connection =
                        DriverManager.getConnection(server.url().replaceFirst("postgres$", database), "postgres", "");
                Statement statement = connection.createStatement()) {
            for (String sql : statements) {
                statement.execute(sql);
            }
        }
    }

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
    void theFirstStepsAndAClusterDoWhatTheirPagesSay() throws Exception {
        assertThat(PageExample.of(Files.readString(PROJECT.resolve("README.md"))).stream()
                        .flatMap(example -> example.command().lines()))
                .as("commands that need no other software")
                .allMatch(line ->
                        line.startsWith("./millrace ") || line.startsWith("./mvnw ") || line.startsWith("    "));
        try (PageReader reader = new PageReader(directory.resolve("reader"));
                UserRepository repository = repository();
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
                    "README.md",
                    directory.resolve("shop"),
                    Map.of(
                            "./millrace demo ", "# DemoIT",
                            "./millrace consume order-stats", "# DemoIT, while the demo runs"));
            reader.read(
                    "docs/cluster.md",
                    directory.resolve("shop"),
                    Map.of(
                            "./millrace start", "# README.md has started the same nodes",
                            "kafka-topics ", "millrace topic create orders\n+"));
            reader.read(
                    "docs/installation.md",
                    directory.resolve("installation"),
                    Map.of("sudo ", "# DebianPackageIT", "docker build", CONTAINERS + "+"));
            reader.assertAllExamplesPassed();
        }
    }

    @Test
    void databasesAreReadAndWrittenAsTheirPagesSay() throws Exception {
        assumeTrue(
                Stream.of(System.getenv("PATH").split(":"))
                        .anyMatch(programs -> Files.isExecutable(Path.of(programs, "psql"))),
                "psql is not installed");
        try (PageReader reader = new PageReader(directory.resolve("reader"));
                EmbeddedPostgres postgres = EmbeddedPostgres.start(directory.resolve("postgres"))) {
            run(postgres, "postgres", "CREATE ROLE \"user\" SUPERUSER LOGIN", "CREATE DATABASE copy");
            reader.with(Map.of(
                            "PGPORT", Integer.toString(postgres.port()), "PGHOST", "localhost", "PGUSER", "postgres"))
                    .where("localhost:5432", "localhost:" + postgres.port())
                    .where("0123456789ab", "...")
                    .where("4711", "...")
                    .where("0 bytes of the", "... of the")
                    .where("56 KiB of it for the slot", "...");
            reader.read(
                    "docs/jdbc.md",
                    directory.resolve("shop"),
                    Map.of("tar xzf", "tar() { true; } # The folder has what is in the archive.\n+"));
            reader.read(
                    "docs/capture.md",
                    directory.resolve("shop"),
                    Map.of(
                            "curl -X PUT", """
                                    millrace connector delete shop
                                    psql shop -c 'CREATE TABLE customers (id int PRIMARY KEY)' -c 'CREATE TABLE outbox (id uuid PRIMARY KEY)'
                                    +\
                                    """,
                            "$ millrace capture show",
                                    "until millrace capture show shop | grep 'read by process'; do true; done\n+",
                            "\"tables\": \"public.outbox\"", """
                                    curl -X PUT -H 'Content-Type: application/json' localhost:8083/connector-plugins/CdcSourceConnector/config/validate -d '{
                                      "connector.class": "io.millrace.cdc.CdcSourceConnector", "name": "events", "topic.prefix": "events",
                                      "database.url": "postgresql://user:password@localhost:5432/shop", '"$(cat $BLOCK)"'}' | grep '"error_count":0'\
                                    """,
                            "SELECT slot_name", """
                                    psql shop -c "SELECT pg_create_logical_replication_slot('old', 'pgoutput')" -c 'CREATE PUBLICATION old'
                                    sed 's/millrace_shop_[.]*/old/' $BLOCK | psql shop -v ON_ERROR_STOP=1\
                                    """,
                            "millrace plugin install mvn:io.debezium", "# needs a MariaDB; MySqlIT",
                            "GRANT SELECT", "# likewise"));
            reader.assertAllExamplesPassed();
        }
    }

    @Test
    void pluginsJobsAndAdministrationDoWhatTheirPagesSay() throws Exception {
        try (PageReader reader = new PageReader(directory.resolve("reader"));
                UserRepository repository = repository()) {
            reader.with(repository.environment())
                    .where("/path/to/millrace", Millrace.home().toString())
                    .where("/disks/", directory.resolve("disks") + "/")
                    .where("127.0.0.1:19092", reader.bootstrap());
            reader.read(
                    "docs/plugin-authors.md",
                    directory.resolve("authors"),
                    Map.of(
                            "export MILLRACE_HOME", """
                                    mvn() { # takes minutes
                                        mkdir -p target/classes target/tide-gauge-1.0.0-SNAPSHOT
                                        javac -d target/classes -cp "$MILLRACE_HOME/system/35-kafka/*" $(find src/main/java -name '*.java')
                                        cp -r src/main/resources/. target/classes
                                        jar --create --file target/tide-gauge-1.0.0-SNAPSHOT/tide-gauge.jar -C target/classes .
                                    }
                                    +\
                                    """,
                            "millrace start --background",
                                    "mkdir etc && echo 'log.dirs=/disks/a,/disks/b' > etc/millrace.properties\n+",
                            "try (PluginTestKit", "# PluginAuthorIT"));
            reader.read(
                    "docs/plugins.md",
                    directory.resolve("plugins"),
                    Map.of(
                            "millrace plugin install",
                            "cp "
                                    + PLUGINS.resolve("debezium-connector-postgres-plugin.tar.gz")
                                            .toAbsolutePath() + " .\n+"));
            reader.read("docs/console.md", directory.resolve("console"), Map.of());
            reader.read("docs/rest-proxy.md", directory.resolve("rest-proxy"), Map.of());
            reader.read(
                    "docs/streams.md",
                    directory.resolve("streams"),
                    Map.of(
                            "{\"name\": \"wordcount\"",
                                    "cp $BLOCK job.json\nmillrace job delete wordcount\nmillrace job create job.json",
                            "millrace plugin update", "cp wordcount-1.0.0.jar wordcount-1.1.0.jar\n+"));
            reader.read(
                    "docs/connectors.md",
                    directory.resolve("connectors"),
                    Map.of("./millrace plugin install", "millrace topic create orders\n+"));
            reader.read("docs/metrics.md", directory.resolve("metrics"), Map.of("scrape_configs:", "# MetricsIT"));
            reader.read("docs/configuration.md", directory.resolve("configuration"), Map.of());
            reader.read(
                    "docs/storage.md",
                    directory.resolve("storage"),
                    Map.of("log.dirs=", "# the node was started with it"));
            pay(reader.bootstrap());
            reader.read("docs/transactions.md", directory.resolve("transactions"), Map.of());
            reader.read("docs/limits-and-quotas.md", directory.resolve("limits"), Map.of());
            runOnExistingKafka(reader.bootstrap());
            reader.assertAllExamplesPassed();
        }
    }

    private void runOnExistingKafka(String kafka) throws Exception {
        try (PageReader reader = new PageReader(directory.resolve("other-reader"))) {
            reader.where("kafka1:9092,kafka2:9092", kafka).where("kafka1:9092", kafka);
            reader.read(
                    "docs/on-your-kafka.md",
                    directory.resolve("on-your-kafka"),
                    Map.of(
                            "./millrace start --background --connect-distributed",
                            """
                            ./millrace stop
                            printf '%%s\\n' bootstrap.servers=%s group.id=connect config.storage.topic=c offset.storage.topic=o status.storage.topic=s \\
                                key.converter=org.apache.kafka.connect.storage.StringConverter value.converter=org.apache.kafka.connect.storage.StringConverter \\
                                config.storage.replication.factor=1 offset.storage.replication.factor=1 status.storage.replication.factor=1 > connect-distributed.properties
                            +\
                            """.formatted(kafka),
                            "./millrace start --background --kafka kafka1:9092 --set group.id",
                            "# OnYourKafkaIT has three such nodes"));
            reader.assertAllExamplesPassed();
        }
    }

    @Test
    void aSecuredNodeDoesWhatItsPageSays() throws Exception {
        try (PageReader reader = new PageReader(directory.resolve("reader"))) {
            reader.where("PASSWORD", "$SECRET")
                    .where(
                            "kafka-acls.sh ...",
                            "kafka-acls --bootstrap-server " + reader.bootstrap()
                                    + " --command-config etc/tls/admin.properties")
                    .where("https://kafka.example.org:8083", "https://localhost:$HTTP_PORT");
            reader.read(
                    "docs/security.md",
                    directory.resolve("shop"),
                    Map.ofEntries(
                            Map.entry(
                                    "millrace start --secure --background\n",
                                    "mkdir etc && echo delegation.token.secret.key=A-LONG-RANDOM-TEXT >"
                                            + " etc/millrace.properties\n"
                                            + "+"),
                            Map.entry("security.protocol=SASL_SSL", """
                                SECRET=$(sed -n 's/.* password \\([^ ]*\\).*/\\1/p' $LAST)
                                cp etc/tls/ca.crt .
                                sed 's/[$]SECRET/'$SECRET/ $BLOCK > shop.properties
                                millrace produce orders tea --client-config shop.properties\
                                """),
                            Map.entry("kcat ", "command -v kcat || kcat() { true; }\n+"),
                            Map.entry("millrace secure --node kafka", "# listens at all addresses of this machine"),
                            Map.entry("listen=", SETTINGS),
                            Map.entry("millrace start --secure --background\nmillrace", "# SecurityIT"),
                            Map.entry("millrace secure --node a", "# SecuredMachinesIT"),
                            Map.entry("millrace secure --node b", "# likewise"),
                            Map.entry("listeners=", SETTINGS),
                            Map.entry("sasl.enabled.mechanisms=", SETTINGS),
                            Map.entry("delegation.token.secret.key=", "# the node was started with it"),
                            Map.entry("sasl.jaas.config=", """
                                set -- $(grep User:shop $LAST)
                                { grep -v jaas shop.properties; sed "s/TOKENID/$1/;s#HMAC#$2#" $BLOCK; } > token.properties
                                millrace produce orders cup --client-config token.properties\
                                """),
                            Map.entry(
                                    "curl --cacert",
                                    "SECRET=$(sed -n 's/.*password=\"\\([^\"]*\\).*/\\1/p'"
                                            + " etc/tls/admin.properties)\n"
                                            + "+"),
                            Map.entry("2026-", """
                                millrace produce salaries much --client-config shop.properties || true
                                grep "$(cut -d ' ' -f 2- $BLOCK)" data/logs/audit.log\
                                """)));
            reader.assertAllExamplesPassed();
        }
    }

    private static void pay(String bootstrap) {
        try (KafkaProducer<String, String> producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", bootstrap, "transactional.id", "payments"),
                new StringSerializer(),
                new StringSerializer())) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("orders", "ada", "paid"));
            producer.commitTransaction();
        }
    }
}
