package io.millrace.itest.plugins;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.itest.support.ClientSettings;
import io.millrace.itest.support.Hdfs;
import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.MySqlServer;
import io.millrace.itest.support.Pause;
import io.millrace.itest.support.PyIceberg;
import io.millrace.itest.support.Result;
import io.millrace.postgres.EmbeddedPostgres;
import io.millrace.testing.LiveFiles;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Assumptions;

/** The tables, topics and files that the corpus reads and writes. Each server starts on loopback at its first use. */
final class CorpusStores implements AutoCloseable {

    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    interface Writer {
        void write(List<String> records) throws Exception;
    }

    /**
     * A table, topic or the like. The writer or the reader is null if the corpus does not use that direction.
     *
     * @param address the server's port, or a path
     */
    record Store(String address, Writer writer, Callable<List<String>> reader) {}

    private final Path directory;
    private final String kafka;
    private final Map<String, String> ports = new HashMap<>();
    private final List<AutoCloseable> servers = new ArrayList<>();
    private Hdfs hdfs;

    CorpusStores(Path directory, String kafka) {
        this.kafka = kafka;
        this.directory = directory;
    }

    /** Creates an empty store. */
    Store create(String kind, String name, String bootstrap) throws Exception {
        return switch (kind) {
            case "topic" -> topic(name, bootstrap);
            case "Apache Kafka" -> topic("remote-" + name, kafka);
            case "file" -> file(Files.createFile(directory.resolve(name)));
            case "HDFS" -> icebergTable(name);
            case "PostgreSQL" -> table(port(kind), "jdbc:postgresql://127.0.0.1:%s/postgres?user=postgres", name);
            case "MariaDB" -> table(port(kind), "jdbc:mariadb://127.0.0.1:%s/corpus?user=root", name);
            case "MySQL" -> table(port(kind), "jdbc:mysql://127.0.0.1:%s/corpus?user=root", name);
            case "MongoDB" -> collection(port(kind), name);
            case "Mosquitto" -> subscription(port(kind), name);
            case "S3" -> bucket(port(kind), name);
            default -> throw new IllegalArgumentException("unknown store " + kind);
        };
    }

    private static Store topic(String name, String bootstrap) throws Exception {
        Map<String, Object> settings = ClientSettings.of(bootstrap, Map.of("isolation.level", "read_committed"));
        try (Admin admin = Admin.create(settings)) {
            admin.createTopics(List.of(new NewTopic(name, 1, (short) 1))).all().get();
        }
        Writer writer = records -> {
            try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
                for (String record : records) {
                    producer.send(new ProducerRecord<>(name, record)).get();
                }
            }
        };
        return new Store(bootstrap, writer, () -> {
            try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
                TopicPartition partition = new TopicPartition(name, 0);
                consumer.assign(List.of(partition));
                consumer.seek(partition, 0);
                long end = consumer.endOffsets(List.of(partition)).get(partition);
                List<String> records = new ArrayList<>();
                while (consumer.position(partition) < end) {
                    consumer.poll(Duration.ofMillis(100))
                            .forEach(record -> records.add(record.key() + " " + record.value()));
                }
                return records;
            }
        });
    }

    private static Store file(Path file) {
        return new Store(
                file.toString(),
                records -> Files.write(file, records, StandardOpenOption.APPEND),
                () -> Files.readAllLines(file));
    }

    private Store icebergTable(String name) throws Exception {
        PyIceberg.assumeInstalled();
        if (hdfs == null) {
            hdfs = new Hdfs(directory.resolve("HDFS"));
            servers.add(hdfs);
        }
        return new Store(
                hdfs.url() + "/warehouse",
                null,
                () -> hdfs.rows("/warehouse/corpus/" + name, 1, "id", "text").stream()
                        .sorted()
                        .toList());
    }

    /** The table has no primary key, so it shows duplicates. */
    private static Store table(String port, String urlFormat, String name) throws Exception {
        String url = urlFormat.formatted(port);
        sql(url, "CREATE TABLE " + name + " (id int, text varchar(100))");
        return new Store(
                port,
                rows -> sql(url, "INSERT INTO " + name + " VALUES " + String.join(", ", rows)),
                () -> sql(url, "SELECT concat(id, ' ', text) FROM " + name + " ORDER BY id"));
    }

    private static List<String> sql(String url, String sql) throws Exception {
        List<String> values = new ArrayList<>();
        try (Connection connection = DriverManager.getConnection(url);
                Statement statement = connection.createStatement()) {
            if (statement.execute(sql)) {
                ResultSet rows = statement.getResultSet();
                while (rows.next()) {
                    values.add(rows.getString(1));
                }
            }
        }
        return values;
    }

    private Store collection(String port, String name) {
        return new Store(
                port,
                documents -> mongo(port, "client.corpus.%s.insert_many(%s)".formatted(name, documents)),
                () -> mongo(
                        port, "for d in client.corpus.%s.find({}, {'_id': 0}).sort('id'): print(d)".formatted(name)));
    }

    private List<String> mongo(String port, String statement) throws Exception {
        Path script = Files.writeString(directory.resolve("statement.py"), """
                import pymongo
                client = pymongo.MongoClient('127.0.0.1', %s, directConnection=True)
                %s
                """.formatted(port, statement));
        return run("/usr/bin/python3", "-Xutf8", script.toString());
    }

    /** The first client opens a persistent session, so the second misses nothing while it starts. */
    private Store subscription(String port, String name) throws Exception {
        String subscribe = "mosquitto_sub -h 127.0.0.1 -p %s -q 2 -c -i reader-%2$s -t %2$s".formatted(port, name);
        run((subscribe + " -E").split(" "));
        Path output = directory.resolve(name + ".out");
        fork(subscribe, output);
        return new Store(port, null, () -> Files.readAllLines(output));
    }

    /** The server keeps each object in a file. */
    private Store bucket(String port, String name) throws IOException {
        Path bucket = Files.createDirectory(directory.resolve("S3").resolve(name));
        return new Store(port, null, () -> {
            List<String> lines = new ArrayList<>();
            for (Path object : LiveFiles.under(bucket)) {
                lines.addAll(
                        new String(Files.readAllBytes(object), UTF_8).lines().toList());
            }
            return lines.stream().sorted().toList();
        });
    }

    private String port(String kind) throws Exception {
        if (!ports.containsKey(kind)) {
            ports.put(kind, start(kind, Files.createDirectories(directory.resolve(kind))));
        }
        return ports.get(kind);
    }

    private String start(String kind, Path data) throws Exception {
        return switch (kind) {
            case "PostgreSQL" -> {
                EmbeddedPostgres server = EmbeddedPostgres.start(data);
                servers.add(server);
                sql(server.url() + "?user=postgres", "CREATE PUBLICATION dbz_publication FOR ALL TABLES");
                yield Integer.toString(server.port());
            }
            case "MariaDB", "MySQL" -> {
                MySqlServer server = kind.equals("MySQL") ? MySqlServer.start(data) : MySqlServer.startMariaDb(data);
                servers.add(server);
                server.run("CREATE DATABASE corpus");
                yield server.address().split(":", -1)[1];
            }
            case "MongoDB" -> {
                String port =
                        serve("mongod --bind_ip 127.0.0.1 --port %d --nounixsocket --dbpath MongoDB --replSet corpus");
                mongo(port, """
                        members = [{'_id': 0, 'host': '127.0.0.1:%s'}]
                        client.admin.command('replSetInitiate', {'_id': 'corpus', 'members': members})
                        pymongo.MongoClient(members[0]['host'], replicaSet='corpus').admin.command('ping')
                        """.formatted(port));
                yield port;
            }
            // Without a configuration file, Mosquitto listens only on loopback.
            case "Mosquitto" -> serve("/usr/sbin/mosquitto -p %d");
            case "S3" ->
                serve(
                        "rclone serve s3 S3 --config= --addr 127.0.0.1:%d --auth-key corpus,password --dir-cache-time 100ms");
            default -> throw new IllegalArgumentException("unknown server " + kind);
        };
    }

    private String serve(String command) throws IOException {
        int port = Millrace.freePort();
        Path output = directory.resolve(port + ".out");
        Process process = fork(command.formatted(port), output);
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (true) {
            try (var _ = new Socket(InetAddress.getLoopbackAddress(), port)) {
                return Integer.toString(port);
            } catch (IOException e) {
                if (!process.isAlive() || System.nanoTime() > deadline) {
                    throw new AssertionError(command + " failed to start: " + Files.readString(output), e);
                }
                Pause.aMoment();
            }
        }
    }

    private Process fork(String command, Path output) {
        try {
            Process process = new ProcessBuilder(command.split(" "))
                    .directory(directory.toFile())
                    .redirectErrorStream(true)
                    .redirectOutput(output.toFile())
                    .start();
            servers.add(() -> process.destroyForcibly().waitFor());
            return process;
        } catch (IOException e) {
            return Assumptions.abort(e.getMessage() + "; .ci/install compat installs it");
        }
    }

    private static List<String> run(String... command) throws Exception {
        Result result = Result.of(TIMEOUT, List.of(command), Map.of());
        assertThat(result.exitCode()).as(result.output()).isZero();
        return result.output().lines().toList();
    }

    @Override
    public void close() throws Exception {
        for (AutoCloseable server : servers.reversed()) {
            server.close();
        }
    }
}
