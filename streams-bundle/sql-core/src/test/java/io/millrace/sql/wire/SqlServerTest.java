package io.millrace.sql.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.millrace.sql.catalog.Caller;
import io.millrace.sql.exec.MemoryPool;
import io.millrace.sql.session.MemoryBackend;
import io.millrace.sql.session.Sessions;
import io.millrace.sql.session.SqlLimits;
import io.millrace.testing.Suite;
import java.io.IOException;
import java.math.BigDecimal;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The listener, as PostgreSQL's JDBC driver sees it. */
class SqlServerTest {

    private static final InetSocketAddress ANY_PORT = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    private static final String ENDLESS = "select count(*) from generate_series(1, 9000000000000)";

    private final MemoryBackend backend = new MemoryBackend();
    private final List<Caller> callers = new CopyOnWriteArrayList<>();
    private final SqlLimits limits = new SqlLimits(2, 10_000, new MemoryPool(1 << 26));
    private volatile String password = "secret";
    private SqlServer server;

    @AfterEach
    void stop() throws IOException {
        server.close();
    }

    private void start(Authenticator authenticator, boolean local) throws IOException {
        server = new SqlServer(
                        ANY_PORT,
                        authenticator,
                        new Sessions(
                                caller -> {
                                    callers.add(caller);
                                    return backend;
                                },
                                limits),
                        _ -> local)
                .start();
    }

    private Authenticator secured(SSLContext tls) {
        return new Authenticator() {
            @Override
            public boolean isRequired() {
                return true;
            }

            @Override
            public Optional<String> logIn(String user, String given, String host) {
                return Optional.of("User:" + user).filter(_ -> given.equals(password));
            }

            @Override
            public String credentialVersion(String user) {
                return password;
            }

            @Override
            public Optional<SSLContext> tls() {
                return Optional.ofNullable(tls);
            }
        };
    }

    private Connection connect(String parameters) throws SQLException {
        return DriverManager.getConnection(
                "jdbc:postgresql://127.0.0.1:" + server.port() + "/db?user=ann&" + parameters);
    }

    private static List<String> column(ResultSet rows, String name) throws SQLException {
        List<String> values = new ArrayList<>();
        while (rows.next()) {
            values.add(rows.getString(name));
        }
        return values;
    }

    private static String state(org.assertj.core.api.ThrowableAssert.ThrowingCallable call) {
        return catchThrowableOfType(SQLException.class, call).getSQLState();
    }

    @Test
    void parametersAndResultsSurviveTheTextAndTheBinaryFormat() throws Exception {
        start(Authenticator.NONE, true);
        List<Object> values = List.of(
                true,
                7,
                1L << 40,
                1.5f,
                -0.1,
                new BigDecimal("-120000.00340"),
                new BigDecimal("0.00"),
                "€'",
                UUID.randomUUID(),
                LocalDate.of(1999, 12, 31),
                LocalTime.of(1, 2, 3, 4000),
                LocalDateTime.of(1969, 7, 20, 20, 17, 40, 1000),
                java.time.OffsetDateTime.parse("2024-03-31T01:00:00Z"));
        for (String mode : List.of("prepareThreshold=0", "prepareThreshold=-1")) {
            try (Connection connection = connect(mode);
                    PreparedStatement echo = connection.prepareStatement("select ?")) {
                for (Object value : values) {
                    echo.setObject(1, value);
                    ResultSet rows = echo.executeQuery();
                    assertThat(rows.next()).isTrue();
                    assertThat(rows.getObject(1, value.getClass())).as(mode).isEqualTo(value);
                }
                echo.setArray(1, connection.createArrayOf("int4", new Integer[] {1, null}));
                ResultSet rows = echo.executeQuery();
                assertThat(rows.next()).isTrue();
                assertThat(rows.getArray(1).getArray()).isEqualTo(new Integer[] {1, null});
            }
        }
    }

    @Test
    void metadataListsTablesColumnsAndKeys() throws Exception {
        start(Authenticator.NONE, true);
        backend.session()
                .execute("create table shop.orders (n int, id bigint, total numeric(8,2) default 0, tags text[],"
                        + " primary key (id, n)); create materialized view v as select 1 a");
        try (Connection connection = connect("")) {
            DatabaseMetaData metadata = connection.getMetaData();
            assertThat(column(metadata.getSchemas(), "TABLE_SCHEM")).contains("public", "shop");
            assertThat(column(metadata.getCatalogs(), "TABLE_CAT")).containsExactly("db");
            assertThat(column(
                            metadata.getTables(null, null, "%", new String[] {"TABLE", "MATERIALIZED VIEW"}),
                            "TABLE_NAME"))
                    .containsExactly("v", "orders");
            assertThat(column(metadata.getColumns(null, "shop", "orders", "%"), "TYPE_NAME"))
                    .containsExactly("int4", "int8", "numeric", "_text");
            assertThat(column(metadata.getPrimaryKeys(null, "shop", "orders"), "COLUMN_NAME"))
                    .containsExactly("id", "n");
            assertThat(column(metadata.getIndexInfo(null, "shop", "orders", false, false), "COLUMN_NAME"))
                    .containsExactly("id", "n");
            assertThat(column(metadata.getImportedKeys(null, "shop", "orders"), "FK_NAME"))
                    .isEmpty();
            assertThat(column(metadata.getTypeInfo(), "TYPE_NAME")).contains("jsonb");
        }
    }

    @Test
    void aReadOnlyTransactionFetchesInPartsAndCannotChangeAnything() throws Exception {
        start(Authenticator.NONE, true);
        try (Connection connection = connect("");
                java.sql.Statement statement = connection.createStatement()) {
            statement.execute("create table t (a int)");
            assertThat(statement.executeUpdate("insert into t values (1), (2)")).isEqualTo(2);
            connection.setReadOnly(true);
            connection.setAutoCommit(false);
            statement.setFetchSize(2);
            ResultSet endless = statement.executeQuery("select generate_series(1, 9000000000000)");
            for (int i = 1; i <= 5 && endless.next(); i++) {
                assertThat(endless.getInt(1)).isEqualTo(i);
            }
            assertThat(state(() -> statement.execute("delete from t"))).isEqualTo("25006");
            assertThat(state(() -> statement.execute("select 1"))).isEqualTo("25P02");
            connection.rollback();
            assertThat(column(statement.executeQuery("table t"), "a")).containsExactly("1", "2");
        }
    }

    @Test
    void aCancelRequestEndsTheStatementAndNotTheSession() throws Exception {
        start(Authenticator.NONE, true);
        try (Connection connection = connect("");
                java.sql.Statement statement = connection.createStatement()) {
            CompletableFuture<String> outcome = CompletableFuture.supplyAsync(
                    () -> state(() -> statement.execute(ENDLESS)), Thread.ofVirtual()::start);
            while (!outcome.isDone()) {
                connection.unwrap(org.postgresql.PGConnection.class).cancelQuery();
            }
            assertThat(outcome.get()).isEqualTo("57014");
            assertThat(connection.isValid(0)).isTrue();
        }
    }

    @Test
    void connectionsAndMessagesAreLimited() throws Exception {
        start(Authenticator.NONE, true);
        try (Connection first = connect("");
                Connection _ = connect("")) {
            assertThat(state(() -> connect(""))).isEqualTo("53300");
            assertThatThrownBy(() -> first.createStatement().execute("select '" + "x".repeat(20_000) + "'"))
                    .hasStackTraceContaining("sql.max.statement.bytes");
        }
    }

    @Test
    void aNodeThatIsNotSecuredRejectsOtherMachines() throws Exception {
        start(Authenticator.NONE, false);
        assertThat(state(() -> connect(""))).isEqualTo("28000");
        assertThat(callers).isEmpty();
    }

    @Test
    void aSessionNeedsThePasswordAndEndsWhenItChanges() throws Exception {
        start(secured(null), true);
        assertThat(state(() -> connect("password=wrong"))).isEqualTo("28P01");
        assertThat(callers).isEmpty();
        try (Connection connection = connect("password=secret")) {
            assertThat(callers).containsExactly(new Caller("User:ann", "127.0.0.1"));
            password = "other";
            assertThatThrownBy(() -> connection.createStatement().execute("select 1"))
                    .hasStackTraceContaining("connect again");
        }
    }

    @Test
    @Tag(Suite.COMPAT)
    void anotherMachineMustUseTls(@TempDir Path directory) throws Exception {
        Path store = directory.resolve("node.p12");
        assertThat(new ProcessBuilder(
                                System.getProperty("java.home") + "/bin/keytool",
                                "-genkeypair",
                                "-keyalg",
                                "EC",
                                "-dname",
                                "CN=localhost",
                                "-storepass",
                                "password",
                                "-keystore",
                                store.toString())
                        .start()
                        .waitFor())
                .isZero();
        javax.net.ssl.KeyManagerFactory keys = javax.net.ssl.KeyManagerFactory.getInstance("PKIX");
        keys.init(
                java.security.KeyStore.getInstance(store.toFile(), "password".toCharArray()), "password".toCharArray());
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(keys.getKeyManagers(), null, null);
        start(secured(tls), false);
        assertThatThrownBy(() -> connect("password=secret&sslmode=disable")).hasMessageContaining("need TLS");
        try (Connection connection = connect("password=secret&sslmode=require")) {
            assertThat(column(connection.createStatement().executeQuery("select current_user u"), "u"))
                    .containsExactly("ann");
        }
    }
}
