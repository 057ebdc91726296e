package io.millrace.itest.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.Result;
import io.millrace.itest.support.SecuredNode;
import io.millrace.itest.support.SqlConnection;
import io.millrace.postgres.EmbeddedPostgres;
import io.millrace.testing.Suite;
import java.io.File;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DatabaseMetaData;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** PostgreSQL's clients, with their default settings, get the same from a secured node as from PostgreSQL. */
@Tag(Suite.COMPAT)
class SqlDriversIT {

    private static final Path CLIENTS = Path.of("src", "test", "clients", "sql").toAbsolutePath();
    private static final String USER = SecuredNode.ADMIN;
    private static final int PORT = Millrace.freePort();

    /** These describe the server itself, or the row types that only PostgreSQL has, so they only have to succeed. */
    private static final Set<String> ABOUT_THE_SERVER = Set.of("""
        getURL getConnection getCatalogs getSchemas getTypeInfo getSQLKeywords getClientInfoProperties getTablePrivileges
        getColumnPrivileges getDatabaseProductVersion getDatabaseMajorVersion getDatabaseMinorVersion getUDTs\
        """.split("\\s"));

    private static EmbeddedPostgres postgres;
    private static SecuredNode node;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        postgres = EmbeddedPostgres.start(directory.resolve("postgres"));
        try (SqlConnection admin = SqlConnection.to(postgres, "postgres")) {
            admin.run("CREATE ROLE " + USER + " SUPERUSER LOGIN");
            admin.run("CREATE DATABASE millrace");
        }
        node = SecuredNode.start(directory, Map.of(), "--set", "sql.listen=127.0.0.1:" + PORT);
        node.await(
                "SQL", () -> node.send(USER, "POST", "/sql", "{\"sql\": \"\"}").statusCode() == 200);
        String objects = Files.readString(CLIENTS.resolve("clients.sql"));
        try (SqlConnection judge = toPostgres("");
                SqlConnection sql = toNode(USER, "")) {
            judge.run("CREATE SCHEMA shop; ALTER DATABASE millrace SET TimeZone = 'UTC';" + objects);
            for (String statement : objects.strip().split(";")) {
                sql.run(statement);
            }
        }
    }

    @AfterAll
    static void stop() throws Exception {
        try (EmbeddedPostgres _ = postgres;
                SecuredNode _ = node) {
            // Closes those that were started.
        }
    }

    private static SqlConnection toPostgres(String parameters) throws SQLException {
        return SqlConnection.to(postgres.port(), "millrace?user=" + USER + parameters);
    }

    private static SqlConnection toNode(String user, String parameters) throws SQLException {
        return SqlConnection.to(
                PORT,
                "millrace?user=" + user + "&password=" + node.password(user) + "&sslmode=verify-full&sslrootcert="
                        + node.file("etc/tls/ca.crt") + parameters);
    }

    @Test
    @Tag(Suite.E2E)
    void pythonsDriversAndLibrariesReadWriteAndReflect() throws Exception {
        assertSameOutput("python-sql-clients", CLIENTS.resolve("drivers.py").toString());
    }

    @Test
    @Tag(Suite.E2E)
    void psqlDescribesAndPgbenchRuns() throws Exception {
        assertSameOutput(
                "psql",
                "-X",
                "-v",
                "ON_ERROR_STOP=1",
                "-f",
                CLIENTS.resolve("psql.txt").toString());
        assertThat(run(
                        PORT,
                        "psql",
                        "-X",
                        "-v",
                        "ON_ERROR_STOP=1",
                        "-c\\du",
                        "-c\\dn",
                        "-c\\d revenue",
                        "-c\\l",
                        "-c\\dp",
                        "-c\\d+",
                        "-c\\d+ kinds"))
                .contains("admin=arwdD/admin");
        for (String protocol : List.of("simple", "prepared")) {
            assertThat(run(PORT, "pgbench", "-n", "-S", "-c2", "-t10", "-M", protocol))
                    .contains("actually processed: 20/20");
        }
    }

    @Test
    @Tag(Suite.E2E)
    void aNewlySecuredNodeOffersScram() throws Exception {
        try (SqlConnection sql = toNode(USER, "&sslNegotiation=direct&channelBinding=require")) {
            assertThat(sql.run("SELECT current_user")).containsExactly(USER);
        }
    }

    @Test
    @Tag(Suite.E2E)
    void jdbcsMetadataIsThatOfPostgresql() throws Exception {
        try (SqlConnection judge = toPostgres("&currentSchema=shop");
                SqlConnection sql = toNode(USER, "&currentSchema=shop")) {
            assertThat(metadata(sql)).containsExactlyEntriesOf(metadata(judge));
            assertThat(sql.run("SELECT count(*) FROM orders")).containsExactly("3");
            sql.jdbc().setSchema("public");
            assertThat(sql.jdbc().getSchema()).isEqualTo("public");
            sql.assertFails("TABLE orders", "42P01");
        }
    }

    @Test
    @Tag(Suite.E2E)
    void theCatalogsAndTheSearchPathFollowTheAcls() throws Exception {
        node.addUser("ann", ", \"read\": [\"revenue\", \"large\"]");
        try (SqlConnection ann = toNode("ann", "&currentSchema=shop,public")) {
            assertThat(ann.run("SELECT count(*), current_schema, to_regclass('shop.orders') FROM revenue"))
                    .containsExactly("2|public|null");
            assertThat(ann.run("SELECT relname, has_table_privilege(oid, 'SELECT'), has_table_privilege(oid, 'INSERT')"
                            + " FROM pg_class WHERE relnamespace::regnamespace::text IN ('public', 'shop')"))
                    .containsExactly("large|f|f", "revenue_pkey|f|f", "revenue|t|f");
            ann.assertFails("TABLE orders", "42501");
        }
    }

    @Test
    void nodePostgresReadsAndWrites(@TempDir Path directory) throws Exception {
        for (String file : List.of("package.json", "node-postgres.mjs")) {
            Files.copy(CLIENTS.resolve(file), directory.resolve(file));
        }
        run(
                postgres.port(),
                "npm",
                "install",
                "--prefix",
                directory.toString(),
                "--no-audit",
                "--no-fund",
                "--no-package-lock");
        assertSameOutput("node", directory.resolve("node-postgres.mjs").toString());
    }

    @Test
    void supersetBrowsesQueriesAndCharts() throws Exception {
        assertSameOutput(
                "python-superset", CLIENTS.resolve("superset_queries.py").toString());
    }

    /** Calls every method, about the table shop.orders where it takes names. */
    private static Map<String, List<String>> metadata(SqlConnection connection) throws Exception {
        Map<String, List<String>> answers = new TreeMap<>();
        for (Method method : DatabaseMetaData.class.getDeclaredMethods()) {
            Iterator<String> names =
                    Stream.of(null, "shop", "orders", null, "shop", "orders").iterator();
            Object[] arguments = Stream.of(method.getParameterTypes())
                    .map(type -> type == String.class
                            ? names.next()
                            : Map.of(int.class, 0, boolean.class, false).get(type))
                    .toArray();
            List<String> answer = new ArrayList<>();
            try {
                Object result = method.invoke(connection.jdbc().getMetaData(), arguments);
                if (!ABOUT_THE_SERVER.contains(method.getName())
                        && !method.getName().endsWith("NameLength")) {
                    answer.addAll(result instanceof ResultSet rows ? values(rows) : List.of(String.valueOf(result)));
                }
            } catch (InvocationTargetException e) {
                answer.add(e.getCause().toString());
            }
            answers.put(method.getName() + "/" + arguments.length, answer);
        }
        return answers;
    }

    private static List<String> values(ResultSet rows) throws SQLException {
        List<String> values = new ArrayList<>();
        while (rows.next()) {
            for (int i = 1; i <= rows.getMetaData().getColumnCount(); i++) {
                String column = rows.getMetaData().getColumnLabel(i);
                if (!column.matches("(?i)cardinality|pages")) {
                    values.add(column + "=" + rows.getString(i));
                }
            }
        }
        return values;
    }

    private static void assertSameOutput(String... command) throws Exception {
        assertThat(run(PORT, command)).isEqualTo(run(postgres.port(), command));
    }

    private static String run(int port, String... command) throws Exception {
        assumeTrue(
                Stream.of(System.getenv("PATH").split(File.pathSeparator))
                        .anyMatch(entry -> Files.isExecutable(Path.of(entry, command[0]))),
                command[0] + " is not on PATH; .ci/install provides it");
        Map<String, String> environment = new HashMap<>(Map.of(
                "PGHOST",
                "127.0.0.1",
                "PGPORT",
                Integer.toString(port),
                "PGDATABASE",
                "millrace",
                "PGUSER",
                USER,
                "PGPASSWORD",
                node.password(USER)));
        if (port == PORT) {
            String authority = node.file("etc/tls/ca.crt").toString();
            environment.putAll(
                    Map.of("PGSSLMODE", "verify-full", "PGSSLROOTCERT", authority, "NODE_EXTRA_CA_CERTS", authority));
        }
        Result result = Result.of(SqlConnection.LIMIT, List.of(command), environment);
        assertThat(result.exitCode()).as(result.output()).isZero();
        return result.output();
    }
}
