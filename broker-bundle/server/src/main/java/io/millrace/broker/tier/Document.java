package io.millrace.broker.tier;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.api.text.FieldLine;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.zip.CRC32C;

/**
 * The text format of manifests, pages, indexes and pins. Each line has a kind and {@code name=value} fields. The first
 * line has the version, and the last one a checksum of all others. Readers skip kinds and fields that they do not know.
 */
final class Document {

    private static final int VERSION = 1;
    private static final int CHECKSUM_LINE_BYTES = checksumLine(new byte[0], 0).length();

    /** An object that was read, but cannot be used. */
    static final class DamagedException extends IOException {
        private static final long serialVersionUID = 1;

        DamagedException(String key, String reason) {
            super("object " + key + " is damaged: " + reason);
        }
    }

    static final class Writer {
        private final List<FieldLine> lines = new ArrayList<>();

        Writer(String type) {
            line("millrace-" + type).field("version", VERSION);
        }

        Writer line(String kind) {
            lines.add(new FieldLine(kind));
            return this;
        }

        Writer field(String name, Object value) {
            lines.getLast().with(name, value);
            return this;
        }

        byte[] toBytes() {
            StringBuilder text = new StringBuilder();
            lines.forEach(line -> text.append(line).append('\n'));
            byte[] body = text.toString().getBytes(UTF_8);
            return text.append(checksumLine(body, body.length)).toString().getBytes(UTF_8);
        }
    }

    private final Map<String, List<String>> lines = new HashMap<>();

    private Document() {}

    /** @param decoder throws IllegalArgumentException for invalid content */
    static <T> T parse(String key, String type, byte[] bytes, Function<Document, T> decoder) throws DamagedException {
        int body = bytes.length - CHECKSUM_LINE_BYTES;
        if (body < 0 || !new String(bytes, body, CHECKSUM_LINE_BYTES, UTF_8).equals(checksumLine(bytes, body))) {
            throw new DamagedException(key, "its checksum does not match");
        }
        Document document = new Document();
        new String(bytes, 0, body, UTF_8).lines().forEach(document::add);
        try {
            int version = document.only("millrace-" + type).getInt("version");
            if (version != VERSION) {
                throw new IllegalArgumentException(
                        "it has format version " + version + ", which needs a newer release");
            }
            return decoder.apply(document);
        } catch (IllegalArgumentException e) {
            throw new DamagedException(key, e.getMessage());
        }
    }

    private void add(String line) {
        String kind = line.substring(0, Math.max(0, line.indexOf(' ')));
        lines.computeIfAbsent(kind, _ -> new ArrayList<>()).add(line);
    }

    <T> List<T> all(String kind, Function<FieldLine, T> decoder) {
        return lines.getOrDefault(kind, List.of()).stream()
                .map(FieldLine::parse)
                .map(decoder)
                .toList();
    }

    FieldLine only(String kind) {
        List<FieldLine> found = all(kind, line -> line);
        if (found.size() != 1) {
            throw new IllegalArgumentException("it has " + found.size() + " lines of the kind " + kind);
        }
        return found.getFirst();
    }

    private static String checksumLine(byte[] bytes, int length) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, 0, length);
        return "checksum crc32c=%08x\n".formatted(crc.getValue());
    }
}
