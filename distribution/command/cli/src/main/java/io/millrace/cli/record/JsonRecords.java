package io.millrace.cli.record;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;

/** Reads records from lines of JSON: the inverse of {@link RecordFormatter#fields}. */
public record JsonRecords(SerdeType keyType, SerdeType valueType) {

    /** How closely a line resembles an exported record. */
    public enum Resemblance {
        NONE,
        /** The line has only record fields, but it could also be the user's own object. */
        SOME,
        /** The line is output of {@code consume --json}, possibly with one or two fields removed. */
        EXPORTED
    }

    private static final JsonFactory JSON = JsonFactory.builder()
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxStringLength(Integer.MAX_VALUE)
                    .build())
            .build();
    private static final List<String> METADATA = List.of("topic", "partition", "offset", "timestamp", "headers");
    private static final List<String> CONTENT = List.of("key", "key_base64", "value", "value_base64");
    private static final int MIN_METADATA_FIELDS = 3;
    private static final long NO_TIMESTAMP = -1;

    public static Resemblance resemblance(byte[] line) {
        Set<String> fields = new HashSet<>();
        try (JsonParser json = JSON.createParser(new String(line, StandardCharsets.UTF_8))) {
            boolean isObject = json.nextToken() == JsonToken.START_OBJECT;
            while (isObject && json.nextToken() == JsonToken.FIELD_NAME) {
                fields.add(json.currentName());
                json.nextToken();
                json.skipChildren();
            }
        } catch (IOException _) {
            return Resemblance.NONE;
        }
        boolean hasValue = fields.contains("value") || fields.contains("value_base64");
        CONTENT.forEach(fields::remove);
        return !hasValue || !METADATA.containsAll(fields)
                ? Resemblance.NONE
                : fields.size() >= MIN_METADATA_FIELDS ? Resemblance.EXPORTED : Resemblance.SOME;
    }

    /**
     * @return a record whose key and value are still text, or raw bytes if they were in Base64
     * @throws IllegalArgumentException with the line and the field that is invalid
     */
    public InputRecord read(String label, byte[] line) {
        String text = Printable.utf8(line);
        if (text == null) {
            throw new IllegalArgumentException(label + " is not UTF-8; specify its encoding with --encoding");
        }
        try (JsonParser json = JSON.createParser(text)) {
            InputRecord record = record(label, json, text);
            if (json.nextToken() != null) {
                throw new IllegalArgumentException("unexpected content after the record; write one record per line");
            }
            return record;
        } catch (JsonProcessingException e) {
            throw new IllegalArgumentException(
                    label + " is not one JSON object: "
                            + Printable.of(
                                    e.getOriginalMessage().lines().findFirst().orElse(""))
                            + "; 'jq -c' writes one object per line",
                    e);
        } catch (IOException | IllegalArgumentException e) {
            throw new IllegalArgumentException(label + ": " + Printable.of(String.valueOf(e.getMessage())), e);
        }
    }

    private InputRecord record(String label, JsonParser json, String text) throws IOException {
        if (json.nextToken() != JsonToken.START_OBJECT) {
            throw new IllegalArgumentException(
                    "a record must be a JSON object such as {\"key\":\"k\",\"value\":\"v\"}");
        }
        Set<String> seen = new HashSet<>();
        byte[] key = null;
        byte[] value = null;
        Long partition = null;
        Long timestamp = null;
        List<Header> headers = List.of();
        while (json.nextToken() == JsonToken.FIELD_NAME) {
            String field = nextField(json, seen);
            switch (field) {
                case "key", "key_base64" -> key = content(json, text, field, keyType, "--key-as");
                case "value", "value_base64" -> value = content(json, text, field, valueType, "--value-as");
                case "partition" -> partition = number(json, field, 0, Integer.MAX_VALUE);
                case "timestamp" -> timestamp = number(json, field, NO_TIMESTAMP, Long.MAX_VALUE);
                case "headers" -> headers = headers(json, text);
                // These only describe where the record came from.
                case "topic", "offset" -> json.skipChildren();
                default ->
                    throw new IllegalArgumentException("a record has no field '" + field + "'; valid fields are "
                            + String.join(", ", CONTENT) + ", " + String.join(", ", METADATA)
                            + ". To write each line as a value, use --input lines");
            }
        }
        if (!seen.contains("value")) {
            throw new IllegalArgumentException("the field 'value' is missing; a tombstone has \"value\":null");
        }
        return new InputRecord(
                label,
                key,
                value,
                partition == null ? null : partition.intValue(),
                timestamp == null || timestamp == NO_TIMESTAMP ? null : timestamp,
                headers);
    }

    /** Returns the name of the current field and advances to its value. Rejects duplicates. */
    private static String nextField(JsonParser json, Set<String> seen) throws IOException {
        String field = json.currentName();
        String plain = field.endsWith("_base64") ? field.substring(0, field.length() - "_base64".length()) : field;
        if (!seen.add(plain)) {
            throw new IllegalArgumentException("'" + plain + "' and '" + plain + "_base64' are mutually exclusive");
        }
        json.nextToken();
        return field;
    }

    private static Long number(JsonParser json, String field, long min, long max) throws IOException {
        if (json.currentToken() == JsonToken.VALUE_NULL) {
            return null;
        }
        if (json.currentToken() != JsonToken.VALUE_NUMBER_INT
                || json.getNumberType() == JsonParser.NumberType.BIG_INTEGER
                || json.getLongValue() < min
                || json.getLongValue() > max) {
            throw new IllegalArgumentException("'" + field + "' must be an integer from 0 to " + max
                    + (field.equals("timestamp") ? ", in milliseconds since 1970" : ""));
        }
        return json.getLongValue();
    }

    private static List<Header> headers(JsonParser json, String text) throws IOException {
        List<Header> headers = new ArrayList<>();
        String expected = "'headers' must be a list such as [{\"name\":\"n\",\"value\":\"v\"}]";
        if (json.currentToken() == JsonToken.VALUE_NULL) {
            return headers;
        }
        if (json.currentToken() != JsonToken.START_ARRAY) {
            throw new IllegalArgumentException(expected);
        }
        while (json.nextToken() == JsonToken.START_OBJECT) {
            Set<String> seen = new HashSet<>();
            String name = null;
            byte[] value = null;
            while (json.nextToken() == JsonToken.FIELD_NAME) {
                String field = nextField(json, seen);
                switch (field) {
                    case "name" -> name = json.currentToken() == JsonToken.VALUE_STRING ? json.getText() : null;
                    case "value", "value_base64" -> value = content(json, text, field, SerdeType.TEXT, null);
                    default -> throw new IllegalArgumentException("a header has no field '" + field + "'; " + expected);
                }
            }
            if (name == null || !seen.contains("value")) {
                throw new IllegalArgumentException(expected);
            }
            headers.add(new RecordHeader(name, value));
        }
        if (json.currentToken() != JsonToken.END_ARRAY) {
            throw new IllegalArgumentException(expected);
        }
        return headers;
    }

    /** @param option the command-line option that sets the type; null if there is none */
    private static byte[] content(JsonParser json, String text, String field, SerdeType type, String option)
            throws IOException {
        JsonToken token = json.currentToken();
        if (token == JsonToken.VALUE_NULL) {
            return null;
        }
        if (field.endsWith("_base64")) {
            return base64(json, field, type, option);
        }
        if (token.isStructStart()) {
            // As written, so that no number is rounded.
            int start = (int) json.currentTokenLocation().getCharOffset();
            json.skipChildren();
            return utf8(
                    field,
                    text.substring(start, (int) json.currentTokenLocation().getCharOffset() + 1));
        }
        if (token.isNumeric() && type == SerdeType.TEXT) {
            throw new IllegalArgumentException("'" + field + "' is a number; put it in quotes to write it as text"
                    + (option == null ? "" : ", or pass the same " + option + " as to consume"));
        }
        return utf8(field, json.getText());
    }

    private static byte[] base64(JsonParser json, String field, SerdeType type, String option) throws IOException {
        if (type != SerdeType.TEXT) {
            throw new IllegalArgumentException("'" + field + "' is already binary; remove " + option);
        }
        if (json.currentToken() != JsonToken.VALUE_STRING) {
            throw new IllegalArgumentException("'" + field + "' must be a string");
        }
        try {
            return Base64.getDecoder().decode(json.getText());
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("'" + field + "' is not Base64", e);
        }
    }

    private static byte[] utf8(String field, String text) {
        try {
            ByteBuffer encoded = StandardCharsets.UTF_8.newEncoder().encode(CharBuffer.wrap(text.toCharArray()));
            byte[] bytes = new byte[encoded.remaining()];
            encoded.get(bytes);
            return bytes;
        } catch (CharacterCodingException e) {
            throw new IllegalArgumentException(
                    "'" + field + "' contains an unpaired surrogate, which UTF-8 cannot encode", e);
        }
    }
}
