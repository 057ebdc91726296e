package io.millrace.sql.type;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.time.ZoneId;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** PostgreSQL's text format of each type. Neither texts nor values are null here. */
public final class TextFormat {

    private static final Pattern UUID_TEXT = Pattern.compile("(?:\\p{XDigit}{4}-?){7}\\p{XDigit}{4}");

    private TextFormat() {}

    /**
     * Reads a value. The type's precision and scale are not applied; a cast does that.
     *
     * @param zone the zone of a timestamptz that names none
     * @throws SqlException if the text is not valid for the type
     */
    public static Object parse(SqlType type, String text, ZoneId zone) {
        if (type.isVector()) {
            return parse(type.element().arrayOf(), "{" + Whitespace.trim(text).replaceAll("\\s+", ",") + "}", zone);
        }
        if (type.array()) {
            return ArrayText.parse(text, element -> parse(type.element(), element, zone));
        }
        return switch (type.kind()) {
            case BOOL -> parseBoolean(text);
            case INT2, INT4, INT8, OID -> Numbers.parseInteger(text, type.kind());
            case NUMERIC -> Numbers.parseNumeric(text);
            case FLOAT4, FLOAT8 -> Numbers.parseFloat(text, type.kind());
            case TEXT, VARCHAR, NAME, UNKNOWN -> text;
            case CHAR -> text.isEmpty() ? text : text.substring(0, text.offsetByCodePoints(0, 1));
            case BYTEA -> parseBytes(text);
            case UUID -> parseUuid(text);
            case DATE -> DateTimeText.parseDate(text);
            case TIME -> DateTimeText.parseTime(text);
            case TIMESTAMP -> DateTimeText.parseTimestamp(text, null);
            case TIMESTAMPTZ -> DateTimeText.parseTimestamp(text, zone);
            case INTERVAL -> IntervalText.parse(text);
            case JSON -> JsonReader.validate(text);
            case JSONB -> Jsonb.parse(text);
            case REGCLASS, REGTYPE, REGNAMESPACE, INT2VECTOR, OIDVECTOR, RECORD ->
                throw SqlException.unsupported("input of type " + type.sqlName());
        };
    }

    /** @param zone the zone in which a timestamptz is shown */
    public static String format(SqlType type, Object value, ZoneId zone) {
        if (type.isVector()) {
            return ((List<?>) value).stream().map(String::valueOf).collect(Collectors.joining(" "));
        }
        if (type.array()) {
            return ArrayText.format((List<?>) value, element -> format(type.element(), element, zone));
        }
        return switch (type.kind()) {
            case BOOL -> (Boolean) value ? "t" : "f";
            case NUMERIC -> ((BigDecimal) value).toPlainString();
            case FLOAT4, FLOAT8 -> Numbers.formatFloat((Number) value);
            case DATE -> DateTimeText.formatDate((Long) value);
            case TIME -> DateTimeText.formatTime((Long) value);
            case TIMESTAMP -> DateTimeText.formatTimestamp((Long) value, null, false);
            case TIMESTAMPTZ -> DateTimeText.formatTimestamp((Long) value, zone, false);
            case RECORD ->
                ((List<?>) value)
                        .stream().map(field -> Objects.toString(field, "")).collect(Collectors.joining(",", "(", ")"));
            default -> value.toString();
        };
    }

    static SqlException invalid(SqlType type, String text) {
        return SqlState.INVALID_TEXT_REPRESENTATION.error(
                "invalid input syntax for type " + type.sqlName() + ": \"" + text + "\"");
    }

    private static boolean parseBoolean(String text) {
        return switch (Whitespace.trim(text).toLowerCase(Locale.ROOT)) {
            case "t", "tr", "tru", "true", "y", "ye", "yes", "on", "1" -> true;
            case "f", "fa", "fal", "fals", "false", "n", "no", "of", "off", "0" -> false;
            default -> throw invalid(SqlType.BOOL, text);
        };
    }

    private static UUID parseUuid(String text) {
        String bare = text.startsWith("{") && text.endsWith("}") ? text.substring(1, text.length() - 1) : text;
        if (!UUID_TEXT.matcher(bare).matches()) {
            throw invalid(SqlType.UUID, text);
        }
        String digits = bare.replace("-", "");
        return new UUID(HexFormat.fromHexDigitsToLong(digits, 0, 16), HexFormat.fromHexDigitsToLong(digits, 16, 32));
    }

    /** Reads pairs of hexadecimal digits, with optional white space between the pairs. */
    public static Bytes parseHex(String digits) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try {
            for (String run : digits.split("[ \\t\\r\\n]+")) {
                out.writeBytes(HexFormat.of().parseHex(run));
            }
        } catch (IllegalArgumentException e) {
            throw SqlState.INVALID_PARAMETER_VALUE.error("invalid hexadecimal data");
        }
        return new Bytes(out.toByteArray());
    }

    private static Bytes parseBytes(String text) {
        return text.startsWith("\\x") ? parseHex(text.substring(2)) : parseEscaped(text);
    }

    /** Reads the escape format of bytea, in which a backslash precedes another one or three octal digits. */
    public static Bytes parseEscaped(String text) {
        byte[] in = text.getBytes(UTF_8);
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        int at = 0;
        while (at < in.length) {
            if (in[at] != '\\') {
                out.write(in[at++]);
            } else if (at + 1 < in.length && in[at + 1] == '\\') {
                out.write('\\');
                at += 2;
            } else if (at + 3 < in.length && new String(in, at + 1, 3, UTF_8).matches("[0-3][0-7][0-7]")) {
                out.write(Integer.parseInt(new String(in, at + 1, 3, UTF_8), 8));
                at += 4;
            } else {
                throw invalid(SqlType.BYTEA, text);
            }
        }
        return new Bytes(out.toByteArray());
    }

    /** Decodes UTF-8, and rejects what PostgreSQL's text cannot hold. */
    public static String decodeUtf8(byte[] bytes, int offset, int length) {
        try {
            String text = UTF_8.newDecoder()
                    .decode(ByteBuffer.wrap(bytes, offset, length))
                    .toString();
            if (text.indexOf(0) >= 0) {
                throw new CharacterCodingException();
            }
            return text;
        } catch (CharacterCodingException e) {
            throw SqlState.CHARACTER_NOT_IN_REPERTOIRE.error("invalid byte sequence for encoding \"UTF8\"");
        }
    }
}
