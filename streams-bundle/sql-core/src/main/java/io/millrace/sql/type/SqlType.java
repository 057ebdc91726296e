package io.millrace.sql.type;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A SQL type. NULL is Java's null, and {@link Kind} names the class of all other values. An array has one dimension,
 * starts at index 1, and is a {@code List<Object>} that may hold nulls. Values are never modified.
 *
 * @param precision the length of a varchar, the digits of a numeric, or the fractional digits of a time; -1 for no limit
 * @param scale     the fractional digits of a numeric that has a precision; otherwise 0
 * @param labels    those of a database's enum, in their order; otherwise empty. An enum is text that sorts by them.
 */
public record SqlType(Kind kind, boolean array, int precision, int scale, List<String> labels) {

    /** The base types, with PostgreSQL's names, object ids, sizes and type categories. */
    public enum Kind {
        /** {@code Boolean}. */
        BOOL("boolean", 16, 1000, 1, 'B'),
        /** {@code Long}, like the other integers. */
        INT2("smallint", 21, 1005, 2, 'N'),
        INT4("integer", 23, 1007, 4, 'N'),
        INT8("bigint", 20, 1016, 8, 'N'),
        /** {@code BigDecimal}, whose scale is the number of digits shown and never negative. */
        NUMERIC("numeric", 1700, 1231, -1, 'N'),
        /** {@code Float}. */
        FLOAT4("real", 700, 1021, 4, 'N'),
        /** {@code Double}. */
        FLOAT8("double precision", 701, 1022, 8, 'N'),
        /** {@code String}, like varchar, name, "char" and json. */
        TEXT("text", 25, 1009, -1, 'S'),
        VARCHAR("character varying", 1043, 1015, -1, 'S'),
        NAME("name", 19, 1003, 64, 'S'),
        CHAR("\"char\"", 18, 1002, 1, 'S'),
        /** {@link Bytes}. */
        BYTEA("bytea", 17, 1001, -1, 'U'),
        /** {@code java.util.UUID}. */
        UUID("uuid", 2950, 2951, 16, 'U'),
        /** {@code Long}: days since 1970, or one of the infinities of {@link DateTimes}. */
        DATE("date", 1082, 1182, 4, 'D'),
        /** {@code Long}: microseconds since midnight. */
        TIME("time without time zone", 1083, 1183, 8, 'D'),
        /** {@code Long}: microseconds since 1970, or one of the infinities of {@link DateTimes}. */
        TIMESTAMP("timestamp without time zone", 1114, 1115, 8, 'D'),
        TIMESTAMPTZ("timestamp with time zone", 1184, 1185, 8, 'D'),
        /** {@link Interval}. */
        INTERVAL("interval", 1186, 1187, 16, 'T'),
        JSON("json", 114, 199, -1, 'U'),
        /** {@link Jsonb}. */
        JSONB("jsonb", 3802, 3807, -1, 'U'),
        /** {@code Long}. */
        OID("oid", 26, 1028, 4, 'N'),
        /** {@link NamedOid}, like regtype and regnamespace. */
        REGCLASS("regclass", 2205, 2210, 4, 'N'),
        REGTYPE("regtype", 2206, 2211, 4, 'N'),
        REGNAMESPACE("regnamespace", 4089, 4090, 4, 'N'),
        /** {@code List}: an array that starts at index 0, like oidvector. Only the system catalogs have them. */
        INT2VECTOR("int2vector", 22, 0, -1, 'A'),
        OIDVECTOR("oidvector", 30, 0, -1, 'A'),
        /** {@code List}: an array element and its index, which only {@code _pg_expandarray} returns. */
        RECORD("record", 2249, 2287, -1, 'P'),
        /** A string constant, NULL or parameter whose context has not given it a type yet. */
        UNKNOWN("unknown", 705, 0, -2, 'X');

        private final String sqlName;
        private final int oid;
        private final int arrayOid;
        private final int size;
        private final char category;

        Kind(String sqlName, int oid, int arrayOid, int size, char category) {
            this.sqlName = sqlName;
            this.oid = oid;
            this.arrayOid = arrayOid;
            this.size = size;
            this.category = category;
        }

        /** The name in {@code pg_type}, such as {@code int4}. */
        public String typeName() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    public static final SqlType BOOL = of(Kind.BOOL);
    public static final SqlType INT2 = of(Kind.INT2);
    public static final SqlType INT4 = of(Kind.INT4);
    public static final SqlType INT8 = of(Kind.INT8);
    public static final SqlType NUMERIC = of(Kind.NUMERIC);
    public static final SqlType FLOAT4 = of(Kind.FLOAT4);
    public static final SqlType FLOAT8 = of(Kind.FLOAT8);
    public static final SqlType TEXT = of(Kind.TEXT);
    public static final SqlType VARCHAR = of(Kind.VARCHAR);
    public static final SqlType BYTEA = of(Kind.BYTEA);
    public static final SqlType UUID = of(Kind.UUID);
    public static final SqlType DATE = of(Kind.DATE);
    public static final SqlType TIME = of(Kind.TIME);
    public static final SqlType TIMESTAMP = of(Kind.TIMESTAMP);
    public static final SqlType TIMESTAMPTZ = of(Kind.TIMESTAMPTZ);
    public static final SqlType INTERVAL = of(Kind.INTERVAL);
    public static final SqlType JSON = of(Kind.JSON);
    public static final SqlType JSONB = of(Kind.JSONB);
    public static final SqlType OID = of(Kind.OID);
    public static final SqlType UNKNOWN = of(Kind.UNKNOWN);

    public SqlType {
        array |= kind.category == 'A';
    }

    public SqlType(Kind kind, boolean array, int precision, int scale) {
        this(kind, array, precision, scale, List.of());
    }

    public static SqlType enumOf(List<String> labels) {
        return new SqlType(Kind.TEXT, false, -1, 0, List.copyOf(labels));
    }

    public static SqlType of(Kind kind) {
        return new SqlType(kind, false, -1, 0);
    }

    public static SqlType numeric(int precision, int scale) {
        return new SqlType(Kind.NUMERIC, false, precision, scale);
    }

    public static SqlType varchar(int length) {
        return new SqlType(Kind.VARCHAR, false, length, 0);
    }

    /**
     * Reads the result of {@link #toString}.
     *
     * @throws IllegalArgumentException if it names no type
     */
    public static SqlType parse(String text) {
        String[] parts = text.replace("[]", "").split("[(,)]");
        return new SqlType(
                Kind.valueOf(parts[0].toUpperCase(Locale.ROOT)),
                text.endsWith("[]"),
                parts.length > 1 ? Integer.parseInt(parts[1]) : -1,
                parts.length > 2 ? Integer.parseInt(parts[2]) : 0,
                Arrays.stream(parts)
                        .skip(3)
                        .map(label -> URLDecoder.decode(label.substring(1), StandardCharsets.UTF_8))
                        .toList());
    }

    public static Optional<SqlType> ofOid(long oid) {
        for (Kind kind : Kind.values()) {
            if (oid != 0 && (kind.oid == oid || kind.arrayOid == oid)) {
                return Optional.of(new SqlType(kind, kind.arrayOid == oid, -1, 0));
            }
        }
        return Optional.empty();
    }

    /** Returns the type with this name in {@code pg_type}, or with one of the standard's names for it. */
    public static Optional<SqlType> named(String name) {
        String canonical = switch (name) {
            case "int" -> "int4";
            case "decimal", "dec" -> "numeric";
            case "float" -> "float8";
            // Drivers compare pg_type.typinput with a regproc constant.
            case "regproc" -> "name";
            default -> name;
        };
        return Arrays.stream(Kind.values())
                .filter(kind -> kind.typeName().equals(canonical) || kind.sqlName.equals(canonical))
                .findFirst()
                .map(SqlType::of);
    }

    public static List<String> names() {
        return Arrays.stream(Kind.values())
                .flatMap(kind -> Stream.of(kind.typeName(), kind.sqlName))
                .toList();
    }

    public SqlType arrayOf() {
        return new SqlType(kind, true, precision, scale);
    }

    public SqlType element() {
        return isVector() ? (kind == Kind.OIDVECTOR ? OID : INT2) : new SqlType(kind, false, precision, scale);
    }

    public boolean isVector() {
        return kind.category == 'A';
    }

    /** Returns this type without its precision, scale and labels. */
    public SqlType unconstrained() {
        return precision < 0 && !isEnum() ? this : new SqlType(kind, array, -1, 0);
    }

    /** Whether this is the given base type, and not an array of it. */
    public boolean is(Kind base) {
        return kind == base && !array;
    }

    public boolean isEnum() {
        return !labels.isEmpty();
    }

    public boolean isInteger() {
        return is(Kind.INT2) || is(Kind.INT4) || is(Kind.INT8);
    }

    public boolean isNumber() {
        return isInteger() || is(Kind.NUMERIC) || is(Kind.FLOAT4) || is(Kind.FLOAT8);
    }

    public boolean isString() {
        return category() == 'S';
    }

    public boolean isNamedOid() {
        return is(Kind.REGCLASS) || is(Kind.REGTYPE) || is(Kind.REGNAMESPACE);
    }

    /** Whether values can be compared, and so be sorted, grouped and joined on. */
    public boolean isComparable() {
        return kind != Kind.JSON;
    }

    public int oid() {
        return array && !isVector() ? kind.arrayOid : kind.oid;
    }

    /** Returns 0 if there are no arrays of this type. */
    public int arrayOid() {
        return array ? 0 : kind.arrayOid;
    }

    /** The size in bytes; negative if it varies. */
    public int size() {
        return array ? -1 : kind.size;
    }

    /** The type category of {@code pg_type.typcategory}. */
    public char category() {
        return array ? 'A' : kind.category;
    }

    /** The precision and scale in the encoding of {@code pg_attribute.atttypmod}. */
    public int modifier() {
        if (precision < 0) {
            return -1;
        }
        return switch (kind) {
            case NUMERIC -> (precision << 16 | scale) + 4;
            case VARCHAR -> precision + 4;
            default -> precision;
        };
    }

    /** The inverse of {@link #modifier}. */
    public SqlType withModifier(int modifier) {
        if (modifier < 0) {
            return unconstrained();
        }
        return switch (kind) {
            case NUMERIC -> new SqlType(kind, array, (modifier - 4) >> 16, (modifier - 4) & 0xffff);
            case VARCHAR -> new SqlType(kind, array, modifier - 4, 0);
            default -> new SqlType(kind, array, modifier, 0);
        };
    }

    /** Returns the name that PostgreSQL shows, such as {@code character varying(20)}. */
    public String sqlName() {
        int zone = kind.sqlName.indexOf(" with");
        String name = zone < 0
                ? kind.sqlName + limits()
                : kind.sqlName.substring(0, zone) + limits() + kind.sqlName.substring(zone);
        return array && !isVector() ? name + "[]" : name;
    }

    /** Returns the name in stored plans and function signatures, such as {@code varchar(20)[]}. It is valid SQL, except for an enum. */
    @Override
    public String toString() {
        if (isEnum()) {
            // Releases without enums read this as text.
            return labels.stream()
                    .map(label -> "=" + URLEncoder.encode(label, StandardCharsets.UTF_8))
                    .collect(Collectors.joining(",", "text(-1,0,", ")"));
        }
        return kind.typeName() + limits() + (array && !isVector() ? "[]" : "");
    }

    private String limits() {
        if (precision < 0) {
            return "";
        }
        return kind == Kind.NUMERIC ? "(" + precision + "," + scale + ")" : "(" + precision + ")";
    }
}
