package io.millrace.itest.sql;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.SqlConnection;
import io.millrace.postgres.EmbeddedPostgres;
import io.millrace.testing.SltRecord;
import io.millrace.testing.Suite;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.MathContext;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs RisingWave's streaming tests on a real node. It needs a download; CONTRIBUTING.md has the command.
 * {@code -Dslt.dir} is the directory {@code e2e_test/streaming} of the pinned commit. {@code -Dslt.files} is a pattern
 * for the paths in it; such a selection only has to be free of wrong answers.
 *
 * <p>PostgreSQL runs every statement too, with plain views for materialized ones. Where RisingWave's expected result
 * differs from PostgreSQL's answer, PostgreSQL decides. A query is rejected if it fails, or if a table that it may read
 * lacks a change that was rejected. Where PostgreSQL fails on a row, RisingWave makes a NULL and Millrace reports a bad row.
 */
@Tag(Suite.COMPAT)
class RisingWaveIT {

    private static final String COMMIT = "448c6570b1b9d636736708340f61a85900c2b7d7";

    /** The directories of {@code e2e_test} that hold the streaming tests and the files that they include. */
    private static final List<String> DIRECTORIES = List.of("streaming", "nexmark", "over_window", "tpch");

    private static final String DIGEST = "ab0b800b484e113ea220e61bb26d696e29d301d26a464abf0d97a232f85f8677";

    private static final Map<String, Integer> EXPECTED =
            Map.of("files", 128, "right", 691, "as PostgreSQL", 12, "rejected", 516, "rejected as bad rows", 4);

    /** Indexes, and the settings of RisingWave's planner and runtime, change no result. */
    private static final Pattern IGNORED = Pattern.compile(
            "(?is)\\s*(set\\s+(rw_|streaming_|implicit_flush|enable_|query_mode|visibility_mode)|(create|drop)\\s+index).*");

    private static final Pattern DEFINITION =
            Pattern.compile("(?is)\\s*(create\\s+(table|view|materialized|source)|drop)\\s.*");

    private final Map<String, Integer> counts = new TreeMap<>();
    private final Set<String> incompleteTables = new HashSet<>();
    private SqlConnection millrace;
    private SqlConnection postgres;
    private boolean flushed;

    @Test
    void noAnswerIsWrong(@TempDir Path directory) throws Exception {
        assumeTrue(System.getProperty("slt.dir") != null, "its .slt files are not downloaded: set -Dslt.dir");
        Path root = Path.of(System.getProperty("slt.dir"));
        assertThat(digest(root.toRealPath().getParent()))
                .as("%s must be e2e_test/streaming of RisingWave's commit %s, unchanged", root, COMMIT)
                .isEqualTo(DIGEST);
        int port = Millrace.freePort();
        try (Stream<Path> files = Files.walk(root);
                EmbeddedPostgres server = EmbeddedPostgres.start(directory.resolve("postgres"));
                Millrace node = Millrace.start(directory.resolve("data"), "--set", "sql.listen=127.0.0.1:" + port)) {
            for (Path file : files.sorted().toList()) {
                String name = root.relativize(file).toString();
                if (name.endsWith(".slt") && name.matches(System.getProperty("slt.files", ".*"))) {
                    try (SqlConnection tested = SqlConnection.to(node, port);
                            SqlConnection oracle = SqlConnection.to(server, "postgres")) {
                        millrace = tested;
                        postgres = oracle;
                        count("files");
                        run(name, file);
                        dropEverything();
                    }
                }
            }
        }
        System.out.println("RisingWave's streaming tests: " + counts);
        assertThat(counts).containsKey("right").doesNotContainKey("wrong");
        if (System.getProperty("slt.files") == null) {
            assertThat(counts)
                    .as("the counts, which docs/benchmarks.md also states")
                    .isEqualTo(EXPECTED);
        }
    }

    private static String digest(Path tests) throws IOException, GeneralSecurityException {
        MessageDigest digest = MessageDigest.getInstance("SHA-256");
        try (Stream<Path> files = Files.walk(tests)) {
            for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
                Path name = tests.relativize(file);
                if (DIRECTORIES.stream().anyMatch(name::startsWith)) {
                    digest.update((name + "\n").getBytes(UTF_8));
                    digest.update(Files.readAllBytes(file));
                }
            }
        }
        return HexFormat.of().formatHex(digest.digest());
    }

    private void count(String outcome) {
        counts.merge(outcome, 1, Integer::sum);
    }

    private void run(String name, Path file) throws IOException, SQLException {
        for (SltRecord record : SltRecord.parse(Files.readString(file), "millrace")) {
            if (record.is("include")) {
                Path pattern = file.toRealPath().resolveSibling(record.header().get(1));
                try (DirectoryStream<Path> included = Files.newDirectoryStream(
                        pattern.getParent(), pattern.getFileName().toString())) {
                    List<Path> parts = new ArrayList<>();
                    included.forEach(parts::add);
                    for (Path part : parts.stream().sorted().toList()) {
                        run(name, part);
                    }
                }
            } else if (record.is("statement") && !record.expectsError()) {
                for (String part : split(inStandardTypes(record.sql()))) {
                    execute(name, part);
                }
            } else if (record.is("query") && !record.expectsError()) {
                count(check(name, record));
            }
        }
    }

    private static String inStandardTypes(String sql) {
        return !sql.matches("(?is)\\s*create\\s+table.*")
                ? sql
                : sql.replaceAll("(?i) double(?=\\s*[,)])", " float8")
                        .replaceAll("(?i) string(?=\\s*[,)])", " text")
                        .replaceAll(",\\s*\\)", ")");
    }

    /** TPC-H's rows come in statements that exceed the limit on tokens. */
    private static List<String> split(String sql) {
        if (sql.length() < 100_000 || !sql.startsWith("INSERT")) {
            return List.of(sql);
        }
        String[] parts = sql.split("(?i)(?<=VALUES)", 2);
        return Stream.of(parts[1].split("(?<=\\)),\\s*\n"))
                .gather(Gatherers.windowFixed(1000))
                .map(rows -> parts[0] + String.join(",", rows))
                .toList();
    }

    private void execute(String name, String sql) throws SQLException {
        if (IGNORED.matcher(sql).matches()) {
            return;
        }
        flushed = false;
        try {
            millrace.run(sql);
            askPostgres(sql.replaceAll("(?i)materialized\\s+view", "view")
                    .replaceAll("(?i)append\\s+only|,\\s*watermark\\s+for[^,)]*", ""));
            if (!incompleteTables.isEmpty()) {
                incompleteTables.retainAll(names("TABLES"));
            }
        } catch (SQLException e) {
            report(name, sql, e);
            if (!DEFINITION.matcher(sql).matches()) {
                List<String> words = List.of(sql.toLowerCase(Locale.ROOT).split("\\W+"));
                names("TABLES").stream().filter(words::contains).forEach(incompleteTables::add);
            }
        }
    }

    private String check(String name, SltRecord query) {
        if (!incompleteTables.isEmpty()) {
            return "rejected";
        }
        try {
            if (!flushed) {
                millrace.run("FLUSH");
                flushed = true;
            }
            List<String> actual = lines(query, millrace.rows(query.sql()));
            if (actual.equals(normalized(query, query.expected()))) {
                return "right";
            }
            List<String> oracle = lines(query, askPostgres(query.sql()));
            if (oracle.toString().startsWith("[ERROR 22")
                    && millrace.run("SHOW MATERIALIZED VIEWS").stream().anyMatch(view -> view.contains("|22"))) {
                return "rejected as bad rows";
            }
            System.out.printf(
                    "%s %s: %s%n  RisingWave %s%n  PostgreSQL %s%n  Millrace   %s%n",
                    actual.equals(oracle) ? "DIFFERS" : "WRONG", name, query.sql(), query.expected(), oracle, actual);
            return actual.equals(oracle) ? "as PostgreSQL" : "wrong";
        } catch (SQLException e) {
            report(name, query.sql(), e);
            return "rejected";
        }
    }

    /** Errors of the connection and of the node itself are no rejections. */
    private static void report(String name, String sql, SQLException error) {
        assertThat(error.getSQLState()).as("%s: %s: %s", name, sql, error).doesNotMatch("(08|58|XX).*");
        String text = sql.replaceAll("\\s+", " ");
        System.out.printf(
                "REJECTED %s: %s %s: %.200s%n",
                name,
                error.getSQLState(),
                error.getMessage().lines().findFirst().orElse(""),
                text);
    }

    private List<List<String>> askPostgres(String sql) {
        try {
            return postgres.rows(sql);
        } catch (SQLException e) {
            return List.of(List.of("ERROR", e.getSQLState()));
        }
    }

    private static List<String> lines(SltRecord query, List<List<String>> rows) {
        return normalized(
                query,
                rows.stream()
                        .map(row -> String.join(
                                " ",
                                row.stream()
                                        .map(value -> value == null ? "NULL" : value.isEmpty() ? "(empty)" : value)
                                        .toList()))
                        .toList());
    }

    /** RisingWave writes offsets with minutes, and has decimals of another scale. Only ORDER BY fixes the order. */
    private static List<String> normalized(SltRecord query, List<String> lines) {
        Stream<String> rows = lines.stream()
                .map(line -> String.join(
                        " ",
                        SltRecord.words(line).stream()
                                .map(word -> word.matches("-?\\d+\\.\\d+")
                                        ? new BigDecimal(word, new MathContext(12))
                                                .stripTrailingZeros()
                                                .toPlainString()
                                        : word.replaceAll("(\\.\\d*[1-9])0+(?=$|\\+)", "$1")
                                                .replace("+00:00", "+00"))
                                .toList()));
        boolean ordered = !query.header().contains("rowsort") && query.sql().matches("(?is).*order\\s+by[^)]*");
        return (ordered ? rows : rows.sorted()).toList();
    }

    private List<String> names(String kinds) throws SQLException {
        return millrace.rows("SHOW " + kinds).stream().map(List::getFirst).toList();
    }

    private void dropEverything() throws SQLException {
        for (String kind : List.of("TABLE", "MATERIALIZED VIEW", "VIEW", "SOURCE")) {
            for (String name : names(kind + "S")) {
                millrace.run("DROP " + kind + " IF EXISTS \"" + name + "\" CASCADE");
            }
        }
        postgres.run("DROP SCHEMA public CASCADE; CREATE SCHEMA public");
        incompleteTables.clear();
    }
}
