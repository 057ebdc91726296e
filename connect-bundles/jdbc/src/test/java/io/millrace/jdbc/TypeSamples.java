package io.millrace.jdbc;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Literals of every type that a column can have: the usual value first, then those at the edges. Arrays of these are made of them. */
final class TypeSamples {

    /** By the type's name as {@code format_type} gives it, some with a length. */
    static final Map<String, List<String>> LITERALS = new LinkedHashMap<>();

    /** Types without a sample, and why. */
    static final Map<String, String> UNTRIED = new LinkedHashMap<>();

    /** Extensions whose types are tried, too. */
    static final List<String> EXTENSIONS = List.of("hstore", "ltree", "citext", "cube", "seg", "isn", "intarray");

    /** What users make of the server's types. */
    static final List<String> OWN_TYPES = List.of(
            "CREATE TYPE \"Mood\" AS ENUM ('so so', 'Ok')",
            "CREATE DOMAIN positive AS integer CHECK (VALUE > 0)",
            "CREATE DOMAIN tags AS text[]",
            "CREATE DOMAIN iso_country AS char(2)",
            "CREATE DOMAIN moment AS timestamp",
            "CREATE DOMAIN price AS numeric(10,2)",
            "CREATE TYPE address AS (street text, zip int, tags text[])",
            "CREATE TYPE span AS RANGE (subtype = float8, multirange_type_name = spans)");

    static {
        for (String type : List.of("pg_node_tree", "pg_ndistinct", "pg_dependencies", "pg_mcv_list", "pg_brin_bloom_summary", "pg_brin_minmax_multi_summary",
                "gtsvector", "ghstore", "ltree_gist", "intbig_gkey")) {
            UNTRIED.put(type, "the server itself makes its values and reads none");
        }
        UNTRIED.put("refcursor", "the driver opens the cursor of that name when it reads the snapshot: a table with such a column cannot be captured");
        of("boolean", "t", "f");
        of("smallint", "7", "-32768", "32767");
        of("integer", "7", "-2147483648", "2147483647");
        of("bigint", "7", "-9223372036854775808", "9223372036854775807");
        of("real", "1.5", "NaN", "Infinity", "-Infinity", "1e-45", "3.4028235e38", "0.1", "-0");
        of("double precision", "1.5", "NaN", "Infinity", "-Infinity", "5e-324", "1.7976931348623157e308", "0.1", "-0");
        of("numeric", "12.50", "NaN", "Infinity", "-Infinity", "0.000000000000000000000000000000000001", "-1e60", "0", "100", "5.000");
        of("numeric(10,2)", "12.50", "NaN", "-99999999.99", "0");
        of("numeric(5,0)", "42", "-99999");
        of("numeric(3,5)", "0.00123");
        of("numeric(2,-3)", "45000");
        of("money", "12.50", "-92233720368547758.08", "92233720368547758.07");
        of("text", "plain", "", "NULL", "a\"b\\c{d,e}'f", " x ", "ü€😀\n\t", "\\x00");
        of("character varying", "plain", "");
        of("character varying(5)", "abcde", "");
        of("bpchar", "abc ", "");
        of("character(3)", "EUR", "é", "");
        of("name", "someone");
        of("\"char\"", "x");
        of("bytea", "\\x0102ff", "\\x", "\\x00");
        of("bit(1)", "1", "0");
        of("bit(3)", "101", "001", "000");
        of("bit(70)", "1".repeat(35) + "0".repeat(34) + "1");
        of("bit varying", "1011", "0001", "");
        of("bit varying(1)", "1", "0", "");
        of("date", "2026-03-01", "infinity", "-infinity", "0044-03-15 BC", "5874897-12-31", "4713-01-01 BC", "1500-02-28", "10000-01-01", "1969-12-31");
        String[] timestamps = {"2026-03-01 10:11:12.123456", "infinity", "-infinity", "0044-03-15 12:00 BC", "4713-01-01 00:00 BC",
            "1970-01-01 00:00:01", "1500-02-28 01:02:03", "9999-12-31 23:59:59", "1969-12-31 23:59:59.999999"};
        of("timestamp without time zone", timestamps);
        of("timestamp(0) without time zone", "2026-03-01 10:11:12", "infinity", "1970-01-01 00:00:01");
        of("timestamp(3) without time zone", "2026-03-01 10:11:12.123", "-infinity", "0044-03-15 12:00 BC", "1970-01-01 00:00:01");
        of("timestamp with time zone", timestamps);
        of("timestamp(0) with time zone", "2026-03-01 10:11:12+02", "infinity");
        of("time without time zone", "10:11:12.123456", "00:00", "24:00:00", "00:00:01", "23:59:59.999999");
        of("time(0) without time zone", "10:11:12", "24:00:00", "00:00:01");
        of("time with time zone", "10:11:12.123456+00", "23:59:59.999999+00");
        of("interval", "1 year 2 mons 3 days 04:05:06.789", "-1 mons +2 days -03:00", "0", "178000000 years", "-178000000 years", "1 mon", "00:00:00.000001", "30 days", "2000000 hours");
        of("uuid", "0b1de8a3-6f53-4d0b-8a58-1c3a6f5b0c11");
        of("json", "{\"a\" : 1,  \"a\": [1, 2.50]}", "null", "\"x\"", "1e400");
        of("jsonb", "{\"a\": [1, 2.50]}", "null", "\"x\"", "12345678901234567890.10", "[]");
        of("jsonpath", "$.a[*] ? (@ > 1)");
        of("xml", "<a b=\"c\">d</a>", "x &amp; y");
        of("point", "(1,2.5)", "(0.1,1e-300)", "(NaN,-0)", "(-0,Infinity)");
        of("lseg", "[(1,2),(3,4)]");
        of("path", "((1,2),(3,4))", "[(1,2),(3,4)]");
        of("box", "(3,4),(1,2)");
        of("polygon", "((1,2),(3,4),(5,6))");
        of("line", "{1,2,3}");
        of("circle", "<(1,2),3>");
        of("inet", "10.0.0.1", "10.0.0.0/8", "::1", "2001:db8::/32");
        of("cidr", "10.0.0.0/8", "2001:db8::/32");
        of("macaddr", "08:00:2b:01:02:03");
        of("macaddr8", "08:00:2b:01:02:03:04:05");
        of("int4range", "[1,5)", "empty", "(,)", "[3,)");
        of("int8range", "[1,5)", "empty");
        of("numrange", "(1.50,2]", "empty");
        of("daterange", "[2026-01-01,2026-02-01)", "[2026-01-01,infinity)");
        of("tsrange", "[\"2026-01-01 00:00:00\",\"2026-02-01 00:00:00.5\")");
        of("tstzrange", "[\"2026-01-01 00:00:00+00\",)");
        of("int4multirange", "{[1,5),[7,9)}", "{}");
        of("int8multirange", "{[1,5),[7,9)}");
        of("nummultirange", "{[1.50,5)}");
        of("datemultirange", "{[2026-01-01,2026-02-01)}");
        of("tsmultirange", "{[\"2026-01-01 00:00:00\",\"2026-02-01 00:00:00\")}");
        of("tstzmultirange", "{[\"2026-01-01 00:00:00+00\",\"2026-02-01 00:00:00+00\")}");
        of("tsvector", "'a':1A 'b c':2", "");
        of("tsquery", "'a' & !'b c'");
        of("oid", "7", "4294967295");
        of("xid", "7", "4294967295");
        of("xid8", "7", "18446744073709551615");
        of("cid", "7");
        of("tid", "(4294967294,65535)");
        of("oidvector", "1 2 3");
        of("int2vector", "1 2 3");
        of("regproc", "now", "-");
        of("regprocedure", "sum(integer)");
        of("regoper", "||/");
        of("regoperator", "+(integer,integer)");
        of("regclass", "pg_class", "-");
        of("regcollation", "\"C\"");
        of("regtype", "integer", "timestamp with time zone");
        of("regrole", "postgres");
        of("regnamespace", "pg_catalog");
        of("regconfig", "english");
        of("regdictionary", "simple");
        of("aclitem", "postgres=r/postgres");
        of("pg_lsn", "0/16AE7F8", "FFFFFFFF/FFFFFFFF");
        of("txid_snapshot", "10:20:10,14");
        of("pg_snapshot", "10:20:10,14");
        of("information_schema.yes_or_no", "YES");
        of("information_schema.cardinal_number", "7");
        of("information_schema.character_data", "x");
        of("information_schema.sql_identifier", "x");
        of("information_schema.time_stamp", "2026-03-01 10:11:12+00");
        of("hstore", "\"a b\"=>\"c\\\"d\", \"e\"=>NULL", "");
        of("ltree", "a.b.c", "");
        of("lquery", "a.*{1,2}.c");
        of("ltxtquery", "a & b");
        of("citext", "Plain", "");
        of("cube", "(1, 2),(3, 4)");
        of("seg", "1 .. 2");
        of("isbn", "978-0-393-04002-9");
        of("isbn13", "978-0-393-04002-9");
        of("ean13", "978-0-393-04002-9");
        of("ismn", "979-0-2306-7118-7");
        of("ismn13", "979-0-2306-7118-7");
        of("issn", "1436-4522");
        of("issn13", "1436-4522");
        of("upc", "220356483481");
        of("query_int", "1&2");
        of("\"Mood\"", "so so", "Ok");
        of("positive", "7");
        of("tags", "{a,\"b c\",NULL}", "{}");
        of("iso_country", "DE");
        of("moment", "2026-03-01 10:11:12.123456");
        of("price", "12.50");
        of("address", "(\"Main Street 1\",12345,\"{a,b}\")", "(,,)");
        of("span", "[1.5,2.5)");
        of("spans", "{[1.5,2.5)}");
        of("integer[][]", "{{1,2},{3,NULL}}", "[2:3]={1,2}", "{{{1}}}", "{}", "{1}");
        of("text[][]", "{{a,\"b c\"},{NULL,\"NULL\"}}", "{\"\"}");
        of("numeric(10,2)[]", "{1.50,NULL,NaN}");
        of("float(10)[]", "{0,-0,NULL,1.5}");
        of("float(40)[]", "{-0,0}", "{NaN,-0}");
        of("character(2)[]", "{DE,FR}");
        of("bit(3)[]", "{101,001}");
        of("timestamp(0) without time zone[]", "{\"2026-03-01 10:11:12\",infinity}");
    }

    private TypeSamples() {}

    private static void of(String type, String... literals) {
        LITERALS.put(type, List.of(literals));
    }
}
