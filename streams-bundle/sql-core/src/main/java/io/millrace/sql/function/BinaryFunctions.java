package io.millrace.sql.function;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.sql.type.Bytes;
import io.millrace.sql.type.Identifiers;
import io.millrace.sql.type.SqlException;
import io.millrace.sql.type.SqlState;
import io.millrace.sql.type.TextFormat;
import io.millrace.sql.type.Values;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.UUID;

/** Functions on bytea, hashes and UUIDs. */
final class BinaryFunctions {

    private BinaryFunctions() {}

    static void declare(Routines routines) {
        routines.binary("||(bytea,bytea) bytea", BinaryFunctions::concat);
        routines.unary("length,octet_length(bytea) int4", (Bytes a) -> (long) a.value().length);
        routines.binary(
                "substr,substring(bytea,int4) bytea", (Bytes a, Long from) -> slice(a, from - 1, Long.MAX_VALUE));
        routines.strict(
                "substr,substring(bytea,int4,int4) bytea",
                in -> slice((Bytes) in.get(0), in.integer(1) - 1, in.integer(1) - 1 + in.integer(2)));
        routines.binary("encode(bytea,text) text", BinaryFunctions::encode);
        routines.binary("decode(text,text) bytea", BinaryFunctions::decode);
        routines.binary("convert_from(bytea,name) text", (Bytes a, String encoding) -> {
            requireUtf8(encoding);
            return TextFormat.decodeUtf8(a.value(), 0, a.value().length);
        });
        routines.binary("convert_to(text,name) bytea", (String a, String encoding) -> {
            requireUtf8(encoding);
            return new Bytes(a.getBytes(UTF_8));
        });
        routines.unary("md5(text) text", (String a) -> HexFormat.of().formatHex(digest("MD5", a.getBytes(UTF_8))));
        routines.unary("md5(bytea) text", (Bytes a) -> HexFormat.of().formatHex(digest("MD5", a.value())));
        for (int bits : new int[] {224, 256, 384, 512}) {
            routines.unary("sha" + bits + "(bytea) bytea", (Bytes a) -> new Bytes(digest("SHA-" + bits, a.value())));
        }
        routines.strict("gen_random_uuid() uuid", _ -> UUID.randomUUID());
    }

    private static void requireUtf8(String encoding) {
        if (!encoding.replace("-", "").equalsIgnoreCase("utf8")) {
            throw SqlException.unsupported("the encoding " + encoding);
        }
    }

    private static Bytes concat(Bytes left, Bytes right) {
        long length = (long) left.value().length + right.value().length;
        Values.checkLength(length);
        return new Bytes(ByteBuffer.allocate((int) length)
                .put(left.value())
                .put(right.value())
                .array());
    }

    private static Bytes slice(Bytes bytes, long from, long to) {
        if (to < from) {
            throw TextFunctions.negativeLength();
        }
        int length = bytes.value().length;
        return new Bytes(Arrays.copyOfRange(bytes.value(), Math.clamp(from, 0, length), Math.clamp(to, 0, length)));
    }

    private static String encode(Bytes bytes, String format) {
        Values.checkLength(bytes.value().length * 2L);
        return switch (Identifiers.lowerCase(format)) {
            case "hex" -> HexFormat.of().formatHex(bytes.value());
            // PostgreSQL also ends a last line that is full.
            case "base64" ->
                Base64.getMimeEncoder(76, new byte[] {'\n'}).encodeToString(bytes.value())
                        + (bytes.value().length > 0 && bytes.value().length % 57 == 0 ? "\n" : "");
            case "escape" -> {
                StringBuilder out = new StringBuilder();
                for (byte b : bytes.value()) {
                    out.append(
                            b <= 0
                                    ? "\\%03o".formatted(b & 0xff)
                                    : Character.toString(b).repeat(b == '\\' ? 2 : 1));
                }
                yield out.toString();
            }
            default -> throw unknownFormat(format);
        };
    }

    private static Bytes decode(String text, String format) {
        return switch (Identifiers.lowerCase(format)) {
            case "hex" -> TextFormat.parseHex(text);
            case "escape" -> TextFormat.parseEscaped(text);
            case "base64" -> {
                String digits = text.replaceAll("[ \\t\\r\\n]", "");
                if (digits.length() % 4 != 0 || !digits.matches("[A-Za-z0-9+/]*+={0,2}")) {
                    throw SqlState.INVALID_PARAMETER_VALUE.error("invalid base64 data");
                }
                yield new Bytes(Base64.getDecoder().decode(digits));
            }
            default -> throw unknownFormat(format);
        };
    }

    private static SqlException unknownFormat(String format) {
        return SqlState.INVALID_PARAMETER_VALUE.error("unrecognized encoding: \"" + format + "\"");
    }

    private static byte[] digest(String algorithm, byte[] bytes) {
        try {
            return MessageDigest.getInstance(algorithm).digest(bytes);
        } catch (NoSuchAlgorithmException e) {
            throw SqlException.unsupported(algorithm + " in this Java runtime");
        }
    }
}
