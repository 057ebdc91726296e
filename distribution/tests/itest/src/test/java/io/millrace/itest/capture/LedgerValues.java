package io.millrace.itest.capture;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

/** Column types and their values: typical ones, edge cases, and large ones that PostgreSQL moves to TOAST storage. */
final class LedgerValues {

    /** Types for which a sink creates columns automatically. */
    private static final Map<String, List<String>> PLAIN = new LinkedHashMap<>();
    /** Types whose columns must already exist in the target. */
    private static final Map<String, List<String>> OTHERS = new LinkedHashMap<>();

    private static final int LARGE = 8;

    static {
        PLAIN.put("smallint", List.of("7", "-32768", "32767"));
        PLAIN.put("integer", List.of("7", "-2147483648", "2147483647"));
        PLAIN.put("bigint", List.of("7", "-9223372036854775808", "9223372036854775807"));
        PLAIN.put("numeric(12,2)", List.of("12.50", "-9999999999.99", "0"));
        PLAIN.put("numeric", List.of("1e-30", "12345678901234567890.10", "NaN"));
        PLAIN.put("real", List.of("0.1", "3.4028235e38"));
        PLAIN.put("double precision", List.of("0.1", "5e-324", "-Infinity"));
        PLAIN.put("boolean", List.of("t", "f"));
        PLAIN.put("text", List.of("", "ü€😀\n\t", "NULL", "a\"b\\c'd"));
        PLAIN.put("character varying(5)", List.of("", "abcde"));
        // In schemaless JSON, bytea cannot be distinguished from a string.
        OTHERS.put("bytea", List.of("\\x", "\\x00ff0102"));
        PLAIN.put("date", List.of("2026-03-01", "1500-02-28"));
        PLAIN.put(
                "timestamp with time zone", List.of("2026-03-01 10:11:12.123456+02", "1969-12-31 23:59:59.999999+00"));
        PLAIN.put("uuid", List.of("0b1de8a3-6f53-4d0b-8a58-1c3a6f5b0c11"));
        PLAIN.put("jsonb", List.of("{\"a\": [1, 2.50]}", "null", "[]", "\"x\""));
        OTHERS.put("character(3)", List.of("EUR", "é", ""));
        OTHERS.put(
                "timestamp without time zone",
                List.of("2026-03-01 10:11:12.123456", "infinity", "0044-03-15 12:00 BC"));
        OTHERS.put("time without time zone", List.of("10:11:12.123456", "24:00:00"));
        OTHERS.put("interval", List.of("1 year 2 mons 3 days 04:05:06.789", "-1 mons +2 days -03:00"));
        OTHERS.put("json", List.of("{\"a\" : 1,  \"a\": [1, 2.50]}", "null"));
        OTHERS.put("xml", List.of("<a b=\"c\">d</a>"));
        OTHERS.put("inet", List.of("10.0.0.0/8", "::1"));
        OTHERS.put("money", List.of("12.50", "-0.01"));
        OTHERS.put("bit varying", List.of("1011", "0001", ""));
        OTHERS.put("point", List.of("(1,2.5)"));
        OTHERS.put("tstzrange", List.of("[\"2026-01-01 00:00:00+00\",)", "empty"));
        OTHERS.put("int4multirange", List.of("{[1,5),[7,9)}", "{}"));
        OTHERS.put("integer[]", List.of("{1,NULL,3}", "{}", "{{1,2},{3,4}}"));
        OTHERS.put("text[]", List.of("{a,\"b c\",NULL,\"NULL\"}", "{}"));
        OTHERS.put("numeric(8,2)[]", List.of("{1.50,NULL,NaN}", "{}"));
        OTHERS.put("double precision[]", List.of("{0.1,NaN}"));
        OTHERS.put("timestamp with time zone[]", List.of("{\"2026-03-01 10:11:12.123456+00\",infinity}"));
        OTHERS.put("ledger_mood", List.of("so so", "Ok"));
        OTHERS.put("ledger_address", List.of("(\"Main Street 1\",12345)", "(,)"));
    }

    /** Creates the user-defined types among them. */
    static final List<String> CUSTOM_TYPES = List.of(
            "CREATE TYPE ledger_mood AS ENUM ('so so', 'Ok')", "CREATE TYPE ledger_address AS (street text, zip int)");

    private LedgerValues() {}

    static String plainType(Random random) {
        return pick(random, List.copyOf(PLAIN.keySet()));
    }

    static String type(Random random) {
        return random.nextInt(3) == 0 ? plainType(random) : pick(random, List.copyOf(OTHERS.keySet()));
    }

    static boolean isPlain(String type) {
        return PLAIN.containsKey(type);
    }

    /** Returns an SQL expression for a random value of the type. */
    static String value(Random random, String type) {
        if (random.nextInt(6) == 0) {
            return "NULL";
        }
        String largeText = "(SELECT string_agg(md5(n || '" + random.nextInt() + "'), '') FROM generate_series(1, "
                + (80 + random.nextInt(800)) + ") n)";
        if (random.nextInt(LARGE) == 0) {
            switch (type) {
                case "text":
                    return largeText;
                case "bytea":
                    return "decode(" + largeText + ", 'hex')";
                case "jsonb":
                    return "jsonb_build_object('large', " + largeText + ")";
                case "xml":
                    return "('<a>' || " + largeText + " || '</a>')::xml";
                case "integer[]", "numeric(8,2)[]", "double precision[]", "text[]":
                    return "(SELECT array_agg((hashint4(n + " + random.nextInt(1_000_000) + ") % 999999)::"
                            + type.replace("[]", "") + ") FROM generate_series(1, " + (1_000 + random.nextInt(3_000))
                            + ") n)";
                default:
                    break;
            }
        }
        return literal(random, type);
    }

    static String literal(Random random, String type) {
        List<String> literals = PLAIN.containsKey(type) ? PLAIN.get(type) : OTHERS.get(type);
        return literals == null ? "NULL" : "'" + pick(random, literals).replace("'", "''") + "'::" + type;
    }

    static <T> T pick(Random random, List<T> list) {
        return list.get(random.nextInt(list.size()));
    }
}
