package io.millrace.backup;

import io.millrace.api.text.FieldLine;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The table of contents of a generation. It has no time, so that of an idle cluster does not change.
 *
 * @param metadata the broker's metadata
 */
public record Manifest(boolean secured, Blob metadata, List<File> files, List<Log> logs) {

    /** @param path relative to the data directory, with slashes */
    public record File(String path, long size, String sha256, List<Blob> parts) {

        public File {
            require(path, "(plugins|streams)(/(?!\\.\\.?(/|$))[^/\\\\\\n]+)+");
        }
    }

    /**
     * A partition. Its first chunk may begin before the start offset.
     *
     * @param leaderEpoch -1 if it is unknown
     * @param lastCrc the CRC of the last batch, by which the next backup recognizes the log
     */
    public record Log(
            String topic,
            String topicId,
            int partition,
            int leaderEpoch,
            long startOffset,
            long endOffset,
            int lastCrc,
            List<Chunk> chunks,
            Optional<Remote> remote) {

        public Log {
            require(topic, "[\\w.-]+");
            require(topicId, "[\\w-]+");
        }

        public long bytes() {
            return chunks.stream().mapToLong(Chunk::bytes).sum();
        }

        Log with(Optional<Remote> other) {
            return new Log(topic, topicId, partition, leaderEpoch, startOffset, endOffset, lastCrc, chunks, other);
        }
    }

    /**
     * An object of whole record batches. In format 1 it may be longer than {@code bytes}.
     *
     * @param checksum see {@link Batch#extend}
     */
    public record Chunk(String key, long baseOffset, long nextOffset, long bytes, int checksum) {

        public Chunk {
            Keys.check(key);
        }
    }

    /** The offsets of a partition that are in remote storage, and the broker's opaque list of their segments. */
    public record Remote(String url, long startOffset, long endOffset, Blob segments) {}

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

    Stream<Blob> blobs() {
        return Stream.of(
                        Stream.of(metadata),
                        files.stream().flatMap(file -> file.parts.stream()),
                        logs.stream().flatMap(log -> log.remote.stream()).map(Remote::segments))
                .flatMap(blobs -> blobs);
    }

    List<FieldLine> lines() {
        List<FieldLine> lines = new ArrayList<>();
        lines.add(metadata.addTo(new FieldLine("metadata").with("secured", secured)));
        for (File file : files) {
            lines.add(new FieldLine("file")
                    .with("path", file.path)
                    .with("bytes", file.size)
                    .with("sha256", file.sha256));
            file.parts.forEach(part -> lines.add(part.addTo(new FieldLine("part"))));
        }
        for (Log log : logs) {
            lines.add(new FieldLine("log")
                    .with("topic", log.topic)
                    .with("topic_id", log.topicId)
                    .with("partition", log.partition)
                    .with("leader_epoch", log.leaderEpoch)
                    .with("start", log.startOffset)
                    .with("end", log.endOffset)
                    .with("last_crc", log.lastCrc));
            log.remote.ifPresent(remote -> lines.add(remote.segments.addTo(new FieldLine("remote")
                    .with("url", remote.url)
                    .with("start", remote.startOffset)
                    .with("end", remote.endOffset))));
            log.chunks.forEach(chunk -> lines.add(new FieldLine("chunk")
                    .with("key", chunk.key)
                    .with("base", chunk.baseOffset)
                    .with("next", chunk.nextOffset)
                    .with("bytes", chunk.bytes)
                    .with("checksum", chunk.checksum)));
        }
        return lines;
    }

    static Manifest of(List<FieldLine> lines) {
        List<File> files = new ArrayList<>();
        List<Log> logs = new ArrayList<>();
        for (FieldLine line : lines.subList(1, lines.size())) {
            switch (line.kind()) {
                case "file" ->
                    files.add(
                            new File(line.text("path"), line.getLong("bytes"), line.text("sha256"), new ArrayList<>()));
                case "part" -> files.getLast().parts.add(Blob.of(line));
                case "log" ->
                    logs.add(new Log(
                            line.text("topic"),
                            line.text("topic_id"),
                            line.getInt("partition"),
                            line.getInt("leader_epoch"),
                            line.getLong("start"),
                            line.getLong("end"),
                            line.getInt("last_crc"),
                            new ArrayList<>(),
                            Optional.empty()));
                case "remote" ->
                    logs.add(logs.removeLast()
                            .with(Optional.of(new Remote(
                                    line.text("url"), line.getLong("start"), line.getLong("end"), Blob.of(line)))));
                case "chunk" ->
                    logs.getLast()
                            .chunks
                            .add(new Chunk(
                                    line.text("key"),
                                    line.getLong("base"),
                                    line.getLong("next"),
                                    line.getLong("bytes"),
                                    line.getInt("checksum")));
                default -> throw Lines.unknown(line.kind());
            }
        }
        FieldLine first = lines.getFirst();
        return new Manifest(Boolean.parseBoolean(first.text("secured")), Blob.of(first), files, logs);
    }
}
