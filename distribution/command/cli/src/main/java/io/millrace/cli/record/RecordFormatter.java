package io.millrace.cli.record;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.header.Header;

/**
 * Formats records as lines.
 *
 * @param format a template with placeholders such as {@code %v}; null for the key (if any), a tab and the value
 * @param escape whether to escape unprintable bytes, because the output is a terminal
 */
public record RecordFormatter(String format, SerdeType keyType, SerdeType valueType, boolean escape) {

    /** The placeholders of a format, for help and error messages. */
    public static final String PLACEHOLDERS =
            "%%k key, %%v value, %%t topic, %%p partition, %%o offset, %%T timestamp, %%h headers, \\t, \\n";

    private static final byte[] EMPTY = {};

    /** @throws IllegalArgumentException for an unknown placeholder */
    public RecordFormatter {
        for (int i = 0; format != null && i < format.length(); i++) {
            char c = format.charAt(i);
            if (c == '%' || c == '\\') {
                i++;
                if (i == format.length() || (c == '%' ? "kvstpoTh%" : "tnr0\\").indexOf(format.charAt(i)) < 0) {
                    throw new IllegalArgumentException("'" + format.substring(i - 1, Math.min(i + 1, format.length()))
                            + "' is not a valid placeholder; use " + PLACEHOLDERS.replace("%%", "%"));
                }
            }
        }
    }

    /** Returns the formatted record, including the line feed. */
    public byte[] line(ConsumerRecord<byte[], byte[]> record) {
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        if (format == null) {
            if (record.key() != null) {
                line.writeBytes(text(record.key(), keyType));
                line.write('\t');
            }
            line.writeBytes(text(record.value(), valueType));
        } else {
            fill(line, record);
        }
        line.write('\n');
        return line.toByteArray();
    }

    private void fill(ByteArrayOutputStream line, ConsumerRecord<byte[], byte[]> record) {
        String rest =
                format.endsWith("\\n") && !format.endsWith("\\\\n") ? format.substring(0, format.length() - 2) : format;
        for (int i = 0; i < rest.length(); i++) {
            char c = rest.charAt(i);
            if (c == '\\') {
                line.write(
                        switch (rest.charAt(++i)) {
                            case 't' -> '\t';
                            case 'n' -> '\n';
                            case 'r' -> '\r';
                            case '0' -> 0;
                            default -> '\\';
                        });
            } else if (c == '%') {
                line.writeBytes(field(rest.charAt(++i), record));
            } else {
                int code = rest.codePointAt(i);
                i += Character.charCount(code) - 1;
                line.writeBytes(Character.toString(code).getBytes(StandardCharsets.UTF_8));
            }
        }
    }

    private byte[] field(char c, ConsumerRecord<byte[], byte[]> record) {
        return switch (c) {
            case 'k' -> text(record.key(), keyType);
            case 'v', 's' -> text(record.value(), valueType);
            case 't' -> bytes(record.topic());
            case 'p' -> bytes(Integer.toString(record.partition()));
            case 'o' -> bytes(Long.toString(record.offset()));
            case 'T' -> bytes(Long.toString(record.timestamp()));
            case 'h' -> headers(record);
            default -> bytes("%");
        };
    }

    private byte[] headers(ConsumerRecord<byte[], byte[]> record) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        for (Header header : record.headers()) {
            all.writeBytes(
                    bytes((all.size() == 0 ? "" : ",") + (escape ? Printable.of(header.key()) : header.key()) + "="));
            all.writeBytes(text(header.value(), SerdeType.TEXT));
        }
        return all.toByteArray();
    }

    private byte[] text(byte[] bytes, SerdeType type) {
        if (bytes == null) {
            return EMPTY;
        }
        Object deserialized = type.deserialize(bytes);
        return deserialized != null ? bytes(deserialized.toString()) : escape ? bytes(Printable.of(bytes)) : bytes;
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    /** Returns all fields of a record. Data that is not UTF-8 is in Base64, in a field that ends in {@code _base64}. */
    public Map<String, Object> fields(ConsumerRecord<byte[], byte[]> record) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("topic", record.topic());
        fields.put("partition", record.partition());
        fields.put("offset", record.offset());
        fields.put("timestamp", record.timestamp());
        put(fields, "key", record.key(), keyType);
        put(fields, "value", record.value(), valueType);
        List<Object> headers = new ArrayList<>();
        for (Header header : record.headers()) {
            Map<String, Object> described = new LinkedHashMap<>();
            described.put("name", header.key());
            put(described, "value", header.value(), SerdeType.TEXT);
            headers.add(described);
        }
        fields.put("headers", headers);
        return fields;
    }

    private static void put(Map<String, Object> fields, String name, byte[] bytes, SerdeType type) {
        Object deserialized = bytes == null ? null : type.deserialize(bytes);
        String text = bytes == null || deserialized != null ? null : Printable.utf8(bytes);
        if (bytes != null && deserialized == null && text == null) {
            fields.put(name + "_base64", Base64.getEncoder().encodeToString(bytes));
        } else {
            fields.put(name, deserialized != null ? deserialized : text);
        }
    }
}
