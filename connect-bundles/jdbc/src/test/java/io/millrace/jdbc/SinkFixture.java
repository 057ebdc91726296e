package io.millrace.jdbc;

import io.millrace.postgres.EmbeddedPostgres;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.connect.sink.ErrantRecordReporter;
import org.apache.kafka.connect.sink.SinkRecord;
import org.apache.kafka.connect.sink.SinkTaskContext;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** A database of its own for each test, on one PostgreSQL for all classes; sink tasks that write there, and what they reported. */
final class SinkFixture implements BeforeEachCallback, AfterEachCallback {

    private static int databases;

    private final List<JdbcSinkTask> tasks = new ArrayList<>();
    private final List<SinkRecord> reported = new ArrayList<>();
    private final List<String> problems = new ArrayList<>();
    private Server server;
    private String database;
    private long offset;
    private int partitions = 1;

    /** The server of the whole run, which JUnit closes in the end. */
    private record Server(EmbeddedPostgres postgres, Path folder) implements AutoCloseable {

        static Server start() {
            try {
                Path folder = Files.createTempDirectory("jdbc-sink");
                return new Server(EmbeddedPostgres.start(folder.resolve("postgres")), folder);
            } catch (IOException e) {
                throw new java.io.UncheckedIOException(e);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IllegalStateException(e);
            }
        }

        @Override
        public void close() throws IOException {
            postgres.stop();
            try (java.util.stream.Stream<Path> files = Files.walk(folder)) {
                files.sorted(java.util.Comparator.reverseOrder()).forEach(file -> file.toFile().delete());
            }
        }
    }

    @Override
    public void beforeEach(ExtensionContext context) throws SQLException {
        server = context.getRoot().getStore(ExtensionContext.Namespace.GLOBAL).computeIfAbsent(Server.class, _ -> Server.start(), Server.class);
        database = "postgres";
        String own = "sink_" + ++databases;
        execute("CREATE DATABASE " + own);
        database = own;
    }

    @Override
    public void afterEach(ExtensionContext context) {
        tasks.forEach(JdbcSinkTask::stop);
    }

    String url() {
        return server.postgres().url().replaceFirst("/[^/]*$", "/" + database);
    }

    int port() {
        return server.postgres().port();
    }

    /** The properties of a sink into this database, and the given ones, name and value in turn. */
    Map<String, String> properties(String... more) {
        Map<String, String> properties = new HashMap<>(Map.of("name", "sink-" + tasks.size(), "connection.url", url(), "connection.user", "postgres"));
        for (int i = 0; i < more.length; i += 2) {
            properties.put(more[i], more[i + 1]);
        }
        return properties;
    }

    /** A task that fails with the first record that is refused. */
    JdbcSinkTask task(String... more) {
        return start(null, more);
    }

    /** A task with {@code errors.tolerance=all}, whose refused records come to {@link #reported()}. */
    JdbcSinkTask tolerantTask(String... more) {
        return start((record, error) -> {
            reported.add(record);
            problems.add(error.getMessage());
            return CompletableFuture.completedFuture(null);
        }, more);
    }

    private JdbcSinkTask start(ErrantRecordReporter reporter, String... more) {
        JdbcSinkTask task = new JdbcSinkTask();
        task.initialize((SinkTaskContext) Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {SinkTaskContext.class},
                (_, method, _) -> method.getName().equals("errantRecordReporter") ? reporter : null));
        task.usePartitionCounts(_ -> partitions);
        task.start(properties(more));
        tasks.add(task);
        return task;
    }

    /** Offsets of the records that were reported. */
    List<Long> reported() {
        return reported.stream().map(SinkRecord::kafkaOffset).toList();
    }

    List<String> problems() {
        return problems;
    }

    /** The next record of a topic, without schemas. */
    SinkRecord record(String topic, Object key, Object value) {
        return new SinkRecord(topic, 0, null, key, null, value, offset++);
    }

    /** A map that may hold nulls: name and value in turn. */
    static Map<String, Object> fields(Object... namesAndValues) {
        Map<String, Object> fields = new HashMap<>();
        for (int i = 0; i < namesAndValues.length; i += 2) {
            fields.put((String) namesAndValues[i], namesAndValues[i + 1]);
        }
        return fields;
    }

    /** @return the name of a role that may log in and nothing else */
    String createLogin() throws SQLException {
        String role = "login_of_" + database;
        execute("CREATE ROLE " + role + " LOGIN");
        return role;
    }

    void execute(String... statements) throws SQLException {
        try (Connection connection = connect("postgres"); Statement statement = connection.createStatement()) {
            for (String sql : statements) {
                statement.execute(sql);
            }
        }
    }

    /** Not through DriverManager: a task that stops takes its driver out of there. */
    Connection connect(String user) throws SQLException {
        Properties login = new Properties();
        login.setProperty("user", user);
        return new org.postgresql.Driver().connect(url(), login);
    }

    /** Rows as text, columns separated by {@code |}. */
    List<String> rows(String sql) throws SQLException {
        List<String> rows = new ArrayList<>();
        try (Connection connection = connect("postgres"); Statement statement = connection.createStatement(); ResultSet result = statement.executeQuery(sql)) {
            while (result.next()) {
                List<String> columns = new ArrayList<>();
                for (int i = 1; i <= result.getMetaData().getColumnCount(); i++) {
                    columns.add(String.valueOf(result.getString(i)));
                }
                rows.add(String.join("|", columns));
            }
        }
        return rows;
    }

    /** How many partitions every topic has. */
    void partitions(int count) {
        partitions = count;
    }
}
