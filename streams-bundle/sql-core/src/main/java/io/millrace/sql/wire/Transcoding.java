package io.millrace.sql.wire;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.sql.type.SqlException;
import io.millrace.sql.type.SqlState;
import io.millrace.sql.type.SqlType;
import io.millrace.sql.type.SqlType.Kind;
import io.millrace.sql.type.TextFormat;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.util.EnumSet;
import java.util.Set;

/** Converts text to and from the client's encoding. A character without an equivalent is an error. */
final class Transcoding {

    private static final Set<Kind> TEXTUAL =
            EnumSet.of(Kind.TEXT, Kind.VARCHAR, Kind.NAME, Kind.CHAR, Kind.JSON, Kind.JSONB, Kind.UNKNOWN);

    private Transcoding() {}

    static byte[] encode(String text, Charset charset) {
        if (!charset.equals(UTF_8) && !charset.newEncoder().canEncode(text)) {
            throw SqlState.UNTRANSLATABLE_CHARACTER.error(
                    "a character has no equivalent in " + charset + "; set client_encoding to UTF8");
        }
        return text.getBytes(charset);
    }

    static String decode(byte[] bytes, int offset, int length, Charset charset) {
        if (charset.equals(UTF_8)) {
            return TextFormat.decodeUtf8(bytes, offset, length);
        }
        try {
            byte[] utf8 = charset.newDecoder()
                    .decode(ByteBuffer.wrap(bytes, offset, length))
                    .toString()
                    .getBytes(UTF_8);
            return TextFormat.decodeUtf8(utf8, 0, utf8.length);
        } catch (CharacterCodingException e) {
            throw SqlState.UNTRANSLATABLE_CHARACTER.error("a byte in " + charset + " has no equivalent in UTF8");
        }
    }

    /** Converts a value in binary format. */
    static byte[] convert(SqlType type, byte[] value, Charset from, Charset to) {
        if (from.equals(to) || !TEXTUAL.contains(type.kind())) {
            return value;
        }
        if (type.array()) {
            throw SqlException.unsupported("an array of text in binary format with a client_encoding other than UTF8");
        }
        return encode(decode(value, 0, value.length, from), to);
    }
}
