package io.millrace.backup;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/** An entry of a catalog or manifest: {@code kind name=value ...}. Readers ignore fields that they do not know. */
record Line(String kind, Map<String, String> fields) {

    Line(String kind) {
        this(kind, new LinkedHashMap<>());
    }

    static Line parse(String text) {
        String[] words = text.split(" ", -1);
        Line line = new Line(words[0]);
        for (int i = 1; i < words.length; i++) {
            String[] field = words[i].split("=", 2);
            line.with(field[0], URLDecoder.decode(field[1], StandardCharsets.UTF_8));
        }
        return line;
    }

    static List<Line> decompress(byte[] bytes) throws IOException {
        try (InputStream in = new GZIPInputStream(new ByteArrayInputStream(bytes))) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .map(Line::parse)
                    .toList();
        }
    }

    static byte[] compress(List<Line> lines) throws IOException {
        StringBuilder text = new StringBuilder();
        lines.forEach(line -> text.append(line).append('\n'));
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (OutputStream out = new GZIPOutputStream(bytes)) {
            out.write(text.toString().getBytes(StandardCharsets.UTF_8));
        }
        return bytes.toByteArray();
    }

    Line with(String name, Object value) {
        fields.put(name, value.toString());
        return this;
    }

    String text(String name) {
        if (!fields.containsKey(name)) {
            throw new IllegalArgumentException("an entry '" + kind + "' lacks the field '" + name + "'");
        }
        return fields.get(name);
    }

    long number(String name) {
        return Long.parseLong(text(name));
    }

    int integer(String name) {
        return Integer.parseInt(text(name));
    }

    Instant time(String name) {
        return Instant.ofEpochMilli(number(name));
    }

    IllegalArgumentException unknown() {
        return new IllegalArgumentException("unknown entry '" + kind + "'");
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder(kind);
        fields.forEach((name, value) ->
                text.append(' ').append(name).append('=').append(URLEncoder.encode(value, StandardCharsets.UTF_8)));
        return text.toString();
    }
}
