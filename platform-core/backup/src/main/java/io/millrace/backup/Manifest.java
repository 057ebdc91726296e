package io.millrace.backup;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/**
 * The table of contents of a complete backup. It is a text of one entry per line, which begins with the format's
 * version and ends with the SHA-256 of all lines before.
 *
 * @param metadata the SHA-256 of the file with the broker's metadata
 */
public record Manifest(
        String clusterId, Instant time, boolean secured, String metadata, List<File> files, List<Log> logs) {

    private static final String FORMAT = "millrace-backup ";
    private static final int VERSION = 1;
    private static final String CHECKSUM = "sha256 ";

    /** @param path relative to the data directory, with slashes */
    public record File(String path, long size, String sha256) {

        public File {
            require(path, "(plugins|streams)(/(?!\\.\\.?(/|$))[^/\\\\\\n]+)+");
            require(sha256, "[0-9a-f]{64}");
        }
    }

    /** @param lastCrc the CRC of the last batch, by which the next backup recognizes the log */
    public record Log(
            String topic,
            String topicId,
            int partition,
            long startOffset,
            long endOffset,
            int lastCrc,
            List<Chunk> chunks) {

        public Log {
            require(topic, "[\\w.-]+");
            require(topicId, "[\\w-]+");
        }

        public long bytes() {
            return chunks.stream().mapToLong(Chunk::bytes).sum();
        }
    }

    /**
     * A file of record batches. Anything after its first {@code bytes} is left from an interrupted backup.
     *
     * @param checksum see {@link Batch#extend}
     */
    public record Chunk(String name, long baseOffset, long nextOffset, long bytes, int checksum) {

        public Chunk {
            require(name, "[\\w-]+\\.log");
        }
    }

    /** Names become paths, so they must not lead out of their directory. */
    private static void require(String name, String pattern) {
        if (!name.matches(pattern)) {
            throw new IllegalArgumentException("'" + name + "' is not a valid name in a backup");
        }
    }

    public long bytes() {
        return logs.stream().mapToLong(Log::bytes).sum()
                + files.stream().mapToLong(File::size).sum();
    }

    public byte[] encode() {
        StringBuilder text = new StringBuilder(FORMAT + VERSION + "\n");
        line(text, "cluster", clusterId, time, secured, metadata);
        files.forEach(file -> line(text, "file", file.sha256, file.size, file.path));
        for (Log log : logs) {
            line(text, "log", log.topic, log.topicId, log.partition, log.startOffset, log.endOffset, log.lastCrc);
            log.chunks.forEach(chunk ->
                    line(text, "chunk", chunk.name, chunk.baseOffset, chunk.nextOffset, chunk.bytes, chunk.checksum));
        }
        return (text + checksumLine(text.toString())).getBytes(StandardCharsets.UTF_8);
    }

    private static void line(StringBuilder text, String kind, Object... fields) {
        text.append(kind);
        for (Object field : fields) {
            text.append(' ').append(field);
        }
        text.append('\n');
    }

    private static String checksumLine(String text) {
        return CHECKSUM + sha256(text.getBytes(StandardCharsets.UTF_8)) + "\n";
    }

    /** @param name the file's name for errors */
    public static Manifest decode(byte[] bytes, String name) throws IOException {
        String text = new String(bytes, StandardCharsets.UTF_8);
        String first = text.lines().findFirst().orElse("");
        if (first.matches(FORMAT + "\\d+") && !first.equals(FORMAT + VERSION)) {
            throw new IOException(name + " has backup format " + first.substring(FORMAT.length())
                    + ", but this release reads only format " + VERSION + "; use the release that wrote it");
        }
        String content = text.substring(0, text.lastIndexOf("\n" + CHECKSUM) + 1);
        if (!text.equals(content + checksumLine(content))) {
            throw new IOException(name + " is damaged: its checksum does not match; use another backup");
        }
        try {
            return parse(content.lines().skip(1).toList());
        } catch (RuntimeException e) {
            throw new IOException(name + " is not a valid manifest: " + e.getMessage(), e);
        }
    }

    private static Manifest parse(List<String> lines) {
        List<File> files = new ArrayList<>();
        List<Log> logs = new ArrayList<>();
        for (String line : lines.subList(1, lines.size())) {
            String[] fields = line.split(" ", line.startsWith("file ") ? 4 : -1);
            switch (fields[0]) {
                case "file" -> files.add(new File(fields[3], Long.parseLong(fields[2]), fields[1]));
                case "log" ->
                    logs.add(new Log(
                            fields[1],
                            fields[2],
                            Integer.parseInt(fields[3]),
                            Long.parseLong(fields[4]),
                            Long.parseLong(fields[5]),
                            Integer.parseInt(fields[6]),
                            new ArrayList<>()));
                case "chunk" ->
                    logs.getLast()
                            .chunks
                            .add(new Chunk(
                                    fields[1],
                                    Long.parseLong(fields[2]),
                                    Long.parseLong(fields[3]),
                                    Long.parseLong(fields[4]),
                                    Integer.parseInt(fields[5])));
                default -> throw new IllegalArgumentException("unknown entry '" + fields[0] + "'");
            }
        }
        String[] cluster = lines.getFirst().split(" ", -1);
        require(cluster[4], "[0-9a-f]{64}");
        return new Manifest(
                cluster[1], Instant.parse(cluster[2]), Boolean.parseBoolean(cluster[3]), cluster[4], files, logs);
    }

    public static String sha256(byte[] bytes) {
        return HexFormat.of().formatHex(newDigest().digest(bytes));
    }

    public static MessageDigest newDigest() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }
}
