package io.millrace.sql.job;

import java.util.Random;

/**
 * Generates queries over the tables t0, t1 and t2, and the append-only e0 and e1. Every subquery has the columns a and b
 * (integer), n (numeric with two digits) and s (text), so that any can be the input of any other.
 */
final class RandomViews {

    /** A time after all events. The last events have it, so that all earlier windows close. */
    static final String END = "2026-01-02 00:00:00";

    /** @param closing whether it has its final rows only once the watermark has passed them */
    record View(String query, String oracle, boolean closing) {}

    private final Random random;

    RandomViews(Random random) {
        this.random = random;
    }

    private String oneOf(String... choices) {
        return choices[random.nextInt(choices.length)];
    }

    View next() {
        if (random.nextInt(5) == 0) {
            return timed();
        }
        String input = "(" + query(1 + random.nextInt(3)) + ") x";
        String query = switch (random.nextInt(8)) {
            case 0 ->
                "SELECT a, count(*) c, avg(n) m, string_agg(s, ',' ORDER BY s DESC) l, array_agg(DISTINCT b) bs,"
                        + " bool_and(b > 1) o, bit_and(b - 2) x, bit_xor(b) y FROM "
                        + input + " GROUP BY a";
            case 1 ->
                "SELECT s, sum(n::int::float8 / 4) f, min(n::float8) g, avg(DISTINCT b) d FROM " + input
                        + " GROUP BY ROLLUP (s)";
            case 2 ->
                "SELECT x.id, y.id AS other, x.s FROM t0 x " + oneOf("", "LEFT", "RIGHT", "FULL")
                        + " JOIN t1 y ON x.a = " + oneOf("y.id", "y.a");
            case 3 ->
                "SELECT y.id, y.a, x.c FROM t2 y " + oneOf("", "LEFT") + " JOIN (SELECT a, count(*) c FROM " + input
                        + " GROUP BY a) x ON x.a = y.a";
            default -> "SELECT * FROM " + input;
        };
        return new View(query, query, false);
    }

    String query(int depth) {
        if (depth == 0) {
            return "SELECT a, b, n, s FROM " + oneOf("t0", "t1", "t2", "t0", "t1", "e0");
        }
        String x = "(" + query(depth - 1) + ") x";
        String y = "(" + query(random.nextInt(depth)) + ") y";
        String on = oneOf("x.a = y.a", "x.a = y.b", "x.s = y.s AND x.b = y.b", "x.a + 1 = y.a", "x.n = y.n")
                + oneOf("", "", " AND x.b < y.b", " AND y.s <> 'a'", " AND x.n > 1");
        String order = oneOf("n", "n DESC", "s DESC NULLS LAST", "b NULLS FIRST", "-n");
        return switch (random.nextInt(17)) {
            case 0 -> "SELECT * FROM " + x + " WHERE " + condition();
            case 1 ->
                "SELECT " + oneOf("b", "a % 3", "coalesce(a, b)") + " AS a, " + oneOf("a", "length(s)", "nullif(b, 2)")
                        + " AS b, " + oneOf("-n", "n + a") + " AS n, " + oneOf("s", "s || 'x'") + " AS s FROM " + x;
            case 2, 3, 4 ->
                "SELECT " + oneOf("x.a", "y.a") + " AS a, " + oneOf("x.b", "y.b") + " AS b, "
                        + oneOf("x.n", "x.n + y.n") + " AS n, y.s FROM " + x + oneOf(" ", " LEFT ", " RIGHT ", " FULL ")
                        + "JOIN " + y + " ON " + on;
            case 5, 6 ->
                "SELECT a, " + aggregates() + " FROM " + x + " GROUP BY a"
                        + oneOf("", "", " HAVING count(*) > 1", " HAVING max(b) < 4");
            case 7 -> "SELECT min(a) AS a, " + aggregates() + " FROM " + x;
            case 8 ->
                "SELECT * FROM " + x + oneOf(" UNION ALL ", " UNION ALL ", " UNION ", " EXCEPT ", " INTERSECT ")
                        + "SELECT * FROM " + y;
            case 9 ->
                "SELECT * FROM " + x + " WHERE " + oneOf("", "NOT ") + "EXISTS (SELECT 1 FROM " + y + " WHERE " + on
                        + ")";
            case 10 ->
                "SELECT * FROM " + x + " WHERE a " + oneOf("", "NOT ") + "IN (SELECT b FROM " + y + " WHERE "
                        + condition() + ")";
            case 11 ->
                "SELECT * FROM " + x + " ORDER BY " + order + ", a, b, n, s LIMIT " + (1 + random.nextInt(6))
                        + " OFFSET " + random.nextInt(3);
            case 12 ->
                "SELECT a, " + oneOf("b", "r::int AS b") + ", n, s FROM (SELECT *, "
                        + oneOf(
                                "row_number() OVER (PARTITION BY a ORDER BY " + order + ", b, n, s)",
                                "rank() OVER (PARTITION BY s ORDER BY " + order + ")",
                                "dense_rank() OVER (ORDER BY " + order + ")")
                        + " r FROM " + x + ") z WHERE r <= " + (1 + random.nextInt(3));
            case 13 ->
                oneOf(
                        "SELECT DISTINCT a, b % 2 AS b, n, s FROM " + x,
                        "SELECT DISTINCT ON (a) * FROM " + x + " ORDER BY a, " + order + ", b, n, s");
            case 14 ->
                "WITH c AS (SELECT * FROM " + x + ") SELECT x.a, y.b, x.n, y.s FROM c x " + oneOf("", "LEFT")
                        + " JOIN c y ON " + on;
            case 15 ->
                "SELECT a, (count(b) OVER (PARTITION BY a ORDER BY s))::int AS b, sum(n) OVER (PARTITION BY "
                        + oneOf("a", "b") + ") AS n, s FROM " + x;
            default ->
                "SELECT * FROM " + x + " WHERE n >= (SELECT " + oneOf("avg(n)", "min(n) + 1") + " FROM " + y + ")";
        };
    }

    private String condition() {
        return oneOf("a > 1", "b IS NOT NULL", "s IN ('a', 'b')", "n < 2 OR a = b", "NOT (a BETWEEN 1 AND 2)");
    }

    private String aggregates() {
        return "("
                + oneOf(
                        "count(*)",
                        "count(DISTINCT b)",
                        "sum(b)",
                        "sum(DISTINCT b)",
                        "count(*) FILTER (WHERE " + condition() + ")")
                + " % 5)::int AS b, " + oneOf("sum(n)", "min(n)", "max(n)", "round(avg(n), 2)", "sum(DISTINCT n)")
                + " AS n, " + oneOf("min(s)", "max(s)") + " AS s";
    }

    private View timed() {
        int seconds = 10 * (1 + random.nextInt(4));
        String length = "interval '" + seconds + " seconds'";
        String bin = "date_bin(" + length + ", ts, '1970-01-01')";
        String calls = oneOf(
                "count(*) c, sum(n) t", "count(DISTINCT b) c, max(s) m", "min(n) c, string_agg(s, '' ORDER BY s) l");
        String table = oneOf("e0", "e0", "t0");
        boolean closing = table.equals("e0") && random.nextBoolean();
        String[] windows = switch (random.nextInt(3)) {
            case 0 ->
                new String[] {
                    "tumble(" + table + ", ts, " + length + ")",
                    "(SELECT *, " + bin + " window_start, " + bin + " + " + length + " window_end FROM " + table
                            + " WHERE ts IS NOT NULL) w"
                };
            case 1 ->
                new String[] {
                    "hop(" + table + ", ts, " + length + ", 3 * " + length + ")",
                    "(SELECT *, " + bin + " - i * " + length + " window_start, " + bin + " + (3 - i) * " + length
                            + " window_end FROM " + table + ", generate_series(0, 2) i WHERE ts IS NOT NULL) w"
                };
            default ->
                new String[] {
                    "session(" + table + ", ts, " + length + ", a)",
                    "(SELECT *, min(ts) OVER (PARTITION BY a, g) window_start, max(ts) OVER (PARTITION BY a, g) + "
                            + length
                            + " window_end FROM (SELECT *, sum(starts) OVER (PARTITION BY a ORDER BY ts) g FROM"
                            + " (SELECT *, CASE WHEN ts < lag(ts) OVER (PARTITION BY a ORDER BY ts) + "
                            + length + " THEN 0 ELSE 1 END starts FROM " + table + " WHERE ts IS NOT NULL) p) q) w"
                };
        };
        String between = " ON x.a = y.a AND y.ts BETWEEN x.ts - " + length + " AND x.ts + interval '5 seconds'";
        String grouped = "SELECT a, window_start, window_end, " + calls + " FROM @ GROUP BY 1, 2, 3";
        String template = switch (random.nextInt(7)) {
            case 0 ->
                "SELECT x.id, y.id other, y.s FROM e0 x " + oneOf("", "LEFT", "RIGHT", "FULL") + " JOIN "
                        + oneOf("e1", "e0") + " y" + between;
            case 1 ->
                "SELECT x.id FROM e0 x WHERE " + oneOf("", "NOT ") + "EXISTS (SELECT 1 FROM e1 y"
                        + between.replace(" ON ", " WHERE ") + ")";
            case 2 -> null;
            case 3 ->
                "SELECT * FROM (SELECT *, rank() OVER (PARTITION BY window_end ORDER BY c DESC) r FROM (" + grouped
                        + ") g) z WHERE r <= 2";
            case 4 ->
                "SELECT x.a, x.window_end, y.top FROM (" + grouped + ") x JOIN (SELECT window_end, max(c) top FROM ("
                        + grouped + ") g GROUP BY 1) y ON x.window_end = y.window_end AND x.c >= y.top";
            default -> grouped;
        };
        if (template == null) {
            String kind = oneOf("", "LEFT");
            return new View(
                    "SELECT x.id, y.s FROM e0 x " + kind
                            + " JOIN e1 FOR SYSTEM_TIME AS OF x.ts y ON x.a = y.a AND y.b > 0",
                    "SELECT x.id, y.s FROM e0 x " + kind
                            + " JOIN LATERAL (SELECT * FROM e1 WHERE a = x.a AND ts <= x.ts ORDER BY ts DESC LIMIT 1)"
                            + " y ON y.b > 0 WHERE x.ts < '"
                            + END + "'",
                    true);
        }
        String oracle = template.replace("@", windows[1]);
        return closing && template.contains("@")
                ? new View(
                        template.replace("@", windows[0]) + " EMIT ON WINDOW CLOSE",
                        "SELECT * FROM (" + oracle + ") o WHERE window_end < '" + END + "'",
                        true)
                : new View(template.replace("@", windows[0]), oracle, false);
    }
}
