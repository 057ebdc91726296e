package io.millrace.itest.capture;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Every column type of MariaDB and MySQL with extreme values. */
final class MySqlTypes {

    /** @param values SQL expressions */
    record Sample(String type, List<String> values) {}

    private static final String[] STRINGS = {"''", "'ü€😀'", "concat('a', char(0), '\\\\''\"')", "' a'"};
    private static final String[] BYTES = {"''", "x'00'", "x'ff0080'", "x'0100'"};

    private MySqlTypes() {}

    static List<Sample> of(boolean mariaDb) {
        List<Sample> samples = new ArrayList<>();
        Map.of("TINYINT", 8, "SMALLINT", 16, "MEDIUMINT", 24, "INT", 32, "BIGINT", 64).entrySet().stream()
                .sorted(Map.Entry.comparingByValue())
                .forEach(type -> {
                    BigInteger half = BigInteger.TWO.pow(type.getValue() - 1);
                    add(
                            samples,
                            type.getKey(),
                            half.negate().toString(),
                            half.subtract(BigInteger.ONE).toString(),
                            "0",
                            "-1");
                    add(
                            samples,
                            type.getKey() + " UNSIGNED",
                            "0",
                            half.toString(),
                            half.shiftLeft(1).subtract(BigInteger.ONE).toString());
                });
        add(samples, "INTEGER(5) ZEROFILL", "7", "4294967295");
        add(samples, "BOOLEAN", "true", "false", "127", "-128");
        add(samples, "BIT", "0", "1");
        add(samples, "BIT(12)", "0", "1", "b'100000000000'", "b'111111111111'");
        add(samples, "BIT(64)", "1", "x'8000000000000000'", "x'ffffffffffffffff'");
        add(
                samples,
                "DECIMAL(65,30)",
                "9".repeat(35) + "." + "9".repeat(30),
                "-" + "9".repeat(35) + "." + "9".repeat(30),
                "-0." + "0".repeat(29) + "1",
                "0");
        add(samples, "DEC(65)", "9".repeat(65), "-1");
        add(samples, "FLOAT", "123456.79", "16777216", "3.4028234e38", "-1.17549435e-38", "1e-45", "0.1");
        add(samples, "FLOAT(9,2)", "123456.79", "-0.01");
        add(samples, "DOUBLE", "1.7976931348623157e308", "-2.2250738585072014e-308", "4.9e-324", "0.1e0 + 0.2e0");
        add(samples, "DOUBLE PRECISION(12,4)", "12345678.1234");
        add(samples, "DATE", "'0001-01-01'", "'0069-12-31'", "'1582-10-10'", "'1969-12-31'", "'9999-12-31'");
        add(samples, "DATETIME", "'0001-01-01 00:00:00'", "'1969-12-31 23:59:59'", "'9999-12-31 23:59:59'");
        add(samples, "DATETIME(3)", "'1969-12-31 23:59:59.999'", "'2026-03-29 02:30:00.001'");
        add(
                samples,
                "DATETIME(6)",
                "'0001-01-01 00:00:00.000001'",
                "'1000-01-01 00:00:00.000249'",
                "'1969-12-31 23:59:59.999999'",
                "'9999-12-31 23:59:59.999999'",
                "'1582-10-10 12:00:00'");
        add(samples, "TIMESTAMP", "from_unixtime(1)", "from_unixtime(2147483647)");
        add(samples, "TIMESTAMP(6)", "from_unixtime(1.000001)", "from_unixtime(2147483647.999999)");
        add(samples, "TIME", "'838:59:59'", "'-838:59:59'", "'24:00:00'", "'-00:00:01'");
        add(samples, "TIME(1)", "'-00:00:00.1'", "'-01:30:00.9'", "'10:11:12.7'");
        add(samples, "TIME(4)", "'-00:00:00.0001'", "'23:59:59.9999'");
        add(samples, "TIME(6)", "'-00:00:00.000001'", "'838:59:58.999999'", "'-838:59:58.999999'", "'00:00:00.000249'");
        add(samples, "YEAR", "0", "1901", "2155");
        Stream.of("CHAR(5)", "CHAR(255)", "VARCHAR(300)", "TINYTEXT", "TEXT", "MEDIUMTEXT", "LONGTEXT")
                .forEach(type -> add(samples, type, STRINGS));
        add(samples, "VARCHAR(9) CHARACTER SET latin1", "'ü€ '", "_latin1 x'81'");
        add(samples, "VARCHAR(9) CHARACTER SET utf16", "'ü€😀'");
        add(samples, "NATIONAL CHAR(3)", "'ü€'");
        Stream.of("BINARY(4)", "VARBINARY(300)", "TINYBLOB", "BLOB", "MEDIUMBLOB", "LONGBLOB")
                .forEach(type -> add(samples, type, BYTES));
        add(samples, "MEDIUMBLOB", "repeat(x'ff00', 600000)");
        add(samples, "ENUM('red, dark', 'it''s', 'a\\\\b', '', 'ü', '5')", "1", "2", "3", "4", "5", "6");
        add(
                samples,
                IntStream.range(0, 62)
                        .mapToObj(i -> "'m" + i + "'")
                        .collect(Collectors.joining(", ", "SET('it''s', 'a\\\\b', ", ")")),
                "''",
                "3",
                "'m61'",
                "'it''s,m0,m61'");
        add(
                samples,
                "JSON",
                "'null'",
                "'\"ü😀\\\\n\"'",
                "'[]'",
                "'{\"a\": [1, 2.5, null, 18446744073709551615, -9223372036854775808], \"bb\": {\"c\": 1e300}}'");
        Map.of(
                        "GEOMETRY",
                        "POINT(1.5 -2)",
                        "POINT",
                        "POINT(1e-300 1e300)",
                        "LINESTRING",
                        "LINESTRING(0 0,1 1)",
                        "POLYGON",
                        "POLYGON((0 0,0 1,1 1,0 0))",
                        "MULTIPOINT",
                        "MULTIPOINT(0 0,1 1)",
                        "MULTILINESTRING",
                        "MULTILINESTRING((0 0,1 1))",
                        "MULTIPOLYGON",
                        "MULTIPOLYGON(((0 0,0 1,1 1,0 0)))",
                        "GEOMETRYCOLLECTION",
                        "GEOMETRYCOLLECTION(POINT(1 1))")
                .entrySet()
                .stream()
                .sorted(Map.Entry.comparingByKey())
                .forEach(type -> add(
                        samples,
                        type.getKey(),
                        "ST_GeomFromText('" + type.getValue() + "')",
                        "ST_GeomFromText('" + type.getValue() + "', 3857)"));
        if (mariaDb) {
            add(
                    samples,
                    "UUID",
                    "'3f2b8c1e-5a7d-4e9b-a1c4-6d0e2f8b7a00'",
                    "'00000000-0000-0000-0000-000000000000'",
                    "'ffffffff-ffff-ffff-ffff-ffffffffffff'",
                    "'123e4567-e89b-12d3-a456-426655440000'");
            add(samples, "INET4", "'0.0.0.0'", "'255.255.255.255'", "'10.0.0.0'");
            add(
                    samples,
                    "INET6",
                    "'::'",
                    "'::1'",
                    "'1::'",
                    "'::ffff:1.2.3.4'",
                    "'::1.2.3.4'",
                    "'1:0:2:3:4:5:6:7'",
                    "'1:0:0:2:0:0:3:ffff'");
        } else {
            add(samples, "VECTOR(2)", "string_to_vector('[1.5, -3.4e38]')");
        }
        return samples;
    }

    private static void add(List<Sample> samples, String type, String... values) {
        samples.add(new Sample(type, List.of(values)));
    }
}
