package io.millrace.sql.session;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.sql.ast.Statement;
import io.millrace.sql.bind.Parameters;
import io.millrace.sql.catalog.Caller;
import io.millrace.sql.catalog.Cancellation;
import io.millrace.sql.catalog.Cursor;
import io.millrace.sql.exec.MemoryPool;
import io.millrace.sql.plan.Exprs;
import io.millrace.sql.type.SqlException;
import io.millrace.testing.Seed;
import io.millrace.testing.Suite;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Damaged statements are answered or rejected with an SQLSTATE. Nothing else is thrown. */
@Tag(Suite.SEEDED)
public class StatementFuzzTest {

    private static final Pattern TOKEN = Pattern.compile("\\w+|'[^']*'|\\S");
    private static final List<String> OTHER_STATEMENTS = List.of(
            "create source s (a int, t timestamp, primary key (a), watermark for t as t - interval '1' second) from"
                    + " topic 'x' with (format = json)",
            "create sink k from r into 'url' table public.x",
            "explain create materialized view v as select * from hop(p, at, '1 s', '2 s') x join p for system_time as"
                    + " of x.at y using (id)",
            "insert into r (a, c) values (1, default), ($1, 'x')",
            "show all",
            "set timezone to default",
            "describe p",
            "drop materialized view if exists a.b cascade");

    @Test
    void mutatedStatementsAreAnsweredOrRejected() {
        Random random = new Random(Seed.get());
        RandomText queries = new RandomText("queries.txt", random);
        RandomText expressions = new RandomText("expressions.txt", random);
        List<String> chosen = Exprs.concat(
                RandomText.read("statements.sql")
                        .lines()
                        .filter(line -> !line.contains("recursive"))
                        .toList(),
                OTHER_STATEMENTS);
        Supplier<String> statements = () -> switch (random.nextInt(5)) {
            case 0 -> queries.next(2);
            case 1 -> "create materialized view v as " + queries.next(2);
            case 2 -> "select " + expressions.next(2);
            default -> chosen.get(random.nextInt(chosen.size()));
        };
        Session session = session();
        Map<String, String> failures = new TreeMap<>();
        for (int i = Seed.count(300); i > 0; i--) {
            String sql = mutate(statements.get(), statements.get(), random);
            try {
                run(session, sql);
            } catch (RuntimeException e) {
                failures.merge(
                        e.getClass().getSimpleName() + " at "
                                + Arrays.stream(e.getStackTrace())
                                        .filter(frame -> frame.getClassName().startsWith("io.millrace"))
                                        .limit(2)
                                        .toList(),
                        sql,
                        (a, b) -> a.length() < b.length() ? a : b);
            }
        }
        failures.forEach((failure, sql) -> System.out.println(failure + "\n  " + sql));
        assertThat(failures.keySet()).isEmpty();
    }

    /** The entry point for Jazzer. */
    public static void fuzzerTestOneInput(byte[] bytes) {
        run(session(), new String(bytes, UTF_8));
    }

    private static Session session() {
        Session session = new Session(
                new MemoryBackend(), new Caller(null, ""), new SqlLimits(1, 1 << 20, new MemoryPool(1 << 20)));
        session.execute("create table p (id int primary key, name varchar(5), price numeric(6,2), tags text[], at"
                + " timestamp(0), doc jsonb); insert into p values (1, 'a', 1, '{a}', 'epoch', '{}')");
        for (String table : List.of("r", "s", "t", "e")) {
            session.execute("create table " + table + " (a int, b int, c text, d numeric); insert into " + table
                    + " values (1, 2, 'ab', 1.5), (2, null, null, null)");
        }
        return session;
    }

    private static void run(Session session, String sql) {
        try {
            for (Statement statement : session.parse(sql)) {
                session.describe(statement, List.of());
                // Changing the tables would make the later statements trivial.
                if (statement instanceof Statement.Select) {
                    try (Cursor rows = session.execute(statement, Parameters.none(), new Cancellation())
                            .cursor()) {
                        IntStream.range(0, 10).forEach(_ -> rows.next());
                    }
                }
            }
        } catch (SqlException e) {
            assertThat(e.position()).isBetween(0, sql.length() + 1);
        }
    }

    private static String mutate(String sql, String donor, Random random) {
        List<java.util.regex.MatchResult> own =
                TOKEN.matcher(sql + " ;").results().toList();
        List<java.util.regex.MatchResult> foreign =
                TOKEN.matcher(donor + " ' \" \\ $ /*").results().toList();
        int first = random.nextInt(own.size());
        int start = Math.min(sql.length(), own.get(first).start());
        int end = Math.min(
                sql.length(),
                random.nextInt(4) == 0
                        ? start
                        : own.get(Math.min(own.size() - 1, first + random.nextInt(5) / 3))
                                .end());
        return sql.substring(0, start)
                + (random.nextInt(4) == 0
                        ? ""
                        : " " + foreign.get(random.nextInt(foreign.size())).group() + " ")
                + sql.substring(end);
    }
}
