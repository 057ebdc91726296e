package io.millrace.sql.session;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.millrace.sql.type.SqlException;
import io.millrace.testing.SltRecord;
import io.millrace.testing.Suite;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.net.JarURLConnection;
import java.net.URL;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs SQLite's sqllogictest as one-time queries on tables in memory.
 *
 * <p>By default it runs a sample, whose counts are pinned. {@code -Dslt.files} is a pattern for the names of the files,
 * and {@code -Dslt.every=N} runs every Nth query. Any other selection only has to be free of wrong answers.
 */
@Tag(Suite.COMPAT)
class SqlLogicTest {

    /** The five files named select, and the first file of each generated series. */
    private static final String SAMPLE_FILES = "test/(select\\d|.*/slt_good_0)\\.test";

    private static final int SAMPLE_EVERY = 10;

    private final String selection = System.getProperty("slt.files", SAMPLE_FILES);
    private final int every = Integer.getInteger("slt.every", SAMPLE_EVERY);
    private final Map<String, Integer> rejections = new TreeMap<>();
    private final Map<String, String> examples = new TreeMap<>();
    private final List<String> wrong = new ArrayList<>();
    private int queries;
    private int right;

    @Test
    void noAnswerIsWrong() throws IOException, GeneralSecurityException {
        URL known = SqlLogicTest.class.getResource("/test/select1.test");
        assumeTrue(known != null, "sqllogictest is not on the class path: use -Pcompat or -Dtest=SqlLogicTest");
        int files = 0;
        try (ZipFile archive = ((JarURLConnection) known.openConnection()).getJarFile()) {
            for (ZipEntry entry : archive.stream().toList()) {
                if (entry.getName().endsWith(".test") && entry.getName().matches(selection)) {
                    try (InputStream in = archive.getInputStream(entry)) {
                        run(entry.getName(), SltRecord.parse(new String(in.readAllBytes(), UTF_8), "postgresql"));
                    }
                    files++;
                }
            }
        }
        rejections.forEach((reason, count) -> System.out.println(count + " " + reason + ": " + examples.get(reason)));
        wrong.stream().limit(50).forEach(System.out::println);
        int rejected = rejections.values().stream().mapToInt(Integer::intValue).sum();
        System.out.printf(
                "sqllogictest, %d files, 1 in %d of %d queries: %d right, %d rejected, %d wrong%n",
                files, every, queries, right, rejected, wrong.size());
        assertThat(right).isPositive();
        assertThat(wrong.size()).as("wrong answers").isZero();
        if (selection.equals(SAMPLE_FILES) && every == SAMPLE_EVERY) {
            assertThat(Map.of("right", right, "rejected", rejected))
                    .as("the counts, which docs/benchmarks.md also states")
                    .isEqualTo(Map.of("right", 23_163, "rejected", 71));
        }
    }

    private void run(String file, List<SltRecord> records) throws GeneralSecurityException {
        Session session = new MemoryBackend().session();
        session.execute("SET statement_timeout = 20000");
        // After a rejected change, the tables are no longer those that the expected results assume.
        SqlException lostChange = null;
        for (SltRecord record : records) {
            if (record.is("halt")) {
                return;
            }
            if (record.is("statement")
                    && !record.expectsError()
                    && !record.sql().matches("(?is)\\w+ (unique )?index .*")) {
                try {
                    session.execute(record.sql()).toList();
                } catch (SqlException e) {
                    lostChange = lostChange != null || record.sql().matches("(?is)\\w+ view .*") ? lostChange : e;
                }
            } else if (record.is("query") && queries++ % every == 0) {
                if (lostChange != null) {
                    reject(lostChange, "an earlier statement of " + file);
                } else {
                    check(file, session, record);
                }
            }
        }
    }

    private void check(String file, Session session, SltRecord query) throws GeneralSecurityException {
        try {
            List<String> values = values(query, session.execute(query.sql()).toList());
            if (values.equals(query.expected())) {
                right++;
            } else {
                wrong.add(file + ": " + query.sql() + "\n  expected " + query.expected() + "\n  got " + values);
            }
        } catch (SqlException e) {
            reject(e, query.sql());
        }
    }

    private void reject(SqlException error, String sql) {
        String reason = error.state().code() + " " + error.getMessage().replaceAll("\"[^\"]*\"", "_");
        rejections.merge(reason, 1, Integer::sum);
        examples.merge(reason, sql, (known, other) -> known.length() <= other.length() ? known : other);
    }

    /** Formats, sorts and hashes as the query's header and expected result ask for. */
    private static List<String> values(SltRecord query, List<Object[]> result) throws GeneralSecurityException {
        String types = query.header().get(1);
        Stream<String[]> rows = result.stream()
                .map(row -> IntStream.range(0, row.length)
                        .mapToObj(i -> text(types.charAt(i), row[i]))
                        .toArray(String[]::new));
        Stream<String> flat =
                (query.header().contains("rowsort") ? rows.sorted(Arrays::compare) : rows).flatMap(Stream::of);
        List<String> values = (query.header().contains("valuesort") ? flat.sorted() : flat).toList();
        if (query.expected().size() != 1 || !query.expected().getFirst().contains(" values hashing to ")) {
            return values;
        }
        MessageDigest digest = MessageDigest.getInstance("MD5");
        values.forEach(value -> digest.update((value + "\n").getBytes(UTF_8)));
        return List.of(values.size() + " values hashing to " + HexFormat.of().formatHex(digest.digest()));
    }

    private static String text(char type, Object value) {
        return switch (value) {
            case null -> "NULL";
            case Boolean flag -> flag ? "1" : "0";
            case Number number when type == 'I' -> Long.toString(number.longValue());
            case Number number
            when type == 'R' ->
                new BigDecimal(number.doubleValue())
                        .setScale(3, RoundingMode.HALF_EVEN)
                        .toString();
            case String text when text.isEmpty() -> "(empty)";
            default -> type == 'I' ? "0" : value.toString();
        };
    }
}
