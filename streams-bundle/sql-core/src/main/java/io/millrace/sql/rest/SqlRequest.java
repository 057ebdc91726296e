package io.millrace.sql.rest;

import io.millrace.api.http.HttpError;
import io.millrace.sql.type.Jsonb;
import io.millrace.sql.type.SqlException;
import io.millrace.sql.type.TextFormat;
import java.io.IOException;
import java.io.InputStream;
import java.util.LinkedHashMap;
import java.util.Map;

/** The body of {@code POST /sql}. */
record SqlRequest(String sql, Map<String, String> settings) {

    /** @throws HttpError if the body is not a valid request */
    static SqlRequest read(InputStream body, int maxStatementBytes) throws IOException {
        // JSON's escapes make a statement longer.
        int maxBytes = (int) Math.min(Integer.MAX_VALUE - 1L, 2L * maxStatementBytes + 4096);
        byte[] bytes = body.readNBytes(maxBytes + 1);
        if (bytes.length > maxBytes) {
            throw new HttpError(
                    413,
                    "the statement is larger than " + maxStatementBytes
                            + " bytes; split it, or raise sql.max.statement.bytes");
        }
        Object tree;
        try {
            tree = Jsonb.parse(TextFormat.decodeUtf8(bytes, 0, bytes.length)).root();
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
}
