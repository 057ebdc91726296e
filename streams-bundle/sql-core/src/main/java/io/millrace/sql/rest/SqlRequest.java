package io.millrace.sql.rest;

import io.millrace.api.http.HttpError;
import io.millrace.sql.catalog.Memory;
import io.millrace.sql.type.Jsonb;
import io.millrace.sql.type.SqlException;
import io.millrace.sql.type.TextFormat;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.LinkedHashMap;
import java.util.Map;

/** The body of {@code POST /sql}. */
record SqlRequest(String sql, Map<String, String> settings) {

    private static final int CHUNK_BYTES = 8192;
    private static final long COPIES = 6;
    private static final int MAX_VALUES = 1000;

    /** @throws HttpError if the body is not a valid request */
    static SqlRequest read(InputStream body, int maxStatementBytes, Memory memory) throws IOException {
        // JSON's escapes make a statement longer.
        int maxBytes = (int) Math.min(Integer.MAX_VALUE - 1L, 2L * maxStatementBytes + 4096);
        byte[] bytes = readAtMost(body, maxBytes + 1, memory);
        if (bytes.length > maxBytes) {
            throw new HttpError(
                    413,
                    "the statement is larger than " + maxStatementBytes
                            + " bytes; split it, or raise sql.max.statement.bytes");
        }
        Object tree;
        try {
            tree = isFlat(bytes)
                    ? Jsonb.parse(TextFormat.decodeUtf8(bytes, 0, bytes.length)).root()
                    : null;
        } catch (SqlException e) {
            tree = null;
        }
        if (!(tree instanceof Map<?, ?> fields) || !(fields.get("sql") instanceof String sql)) {
            throw new HttpError(400, "the body must be a JSON object such as {\"sql\": \"SELECT 1\"}");
        }
        Map<String, String> settings = new LinkedHashMap<>();
        fields.forEach((name, value) -> {
            if (name.equals("settings")
                    && value instanceof Map<?, ?> given
                    && given.values().stream().allMatch(String.class::isInstance)) {
                given.forEach((setting, text) -> settings.put((String) setting, (String) text));
            } else if (!name.equals("sql")) {
                throw new HttpError(
                        400,
                        "the field \"" + name
                                + "\" is unknown or invalid; the fields are \"sql\", a string, and \"settings\", an"
                                + " object of strings");
            }
        });
        return new SqlRequest(sql, settings);
    }

    private static byte[] readAtMost(InputStream body, int limit, Memory memory) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        byte[] chunk;
        do {
            chunk = body.readNBytes(Math.min(CHUNK_BYTES, limit - bytes.size()));
            try {
                memory.reserve(COPIES * chunk.length);
            } catch (SqlException e) {
                // A client reads the error only after it has sent the whole body.
                body.skip(limit);
                throw e;
            }
            bytes.writeBytes(chunk);
        } while (chunk.length == CHUNK_BYTES);
        return bytes.toByteArray();
    }

    /** Whether the JSON text has few values. The tree of many takes far more memory than their text. */
    private static boolean isFlat(byte[] json) {
        int values = 0;
        boolean inString = false;
        boolean escaped = false;
        for (byte b : json) {
            inString ^= b == '"' && !escaped;
            escaped = b == '\\' && !escaped;
            values += !inString && (b == ',' || b == '[' || b == '{') ? 1 : 0;
        }
        return values <= MAX_VALUES;
    }
}
