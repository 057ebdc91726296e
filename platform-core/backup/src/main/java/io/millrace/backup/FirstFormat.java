package io.millrace.backup;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/** Reads the manifest of format 1, a text with positional fields, as a repository with one generation. */
record FirstFormat(Catalog catalog, Manifest manifest) {

    /** @param bytes without the last line, which is the checksum */
    static FirstFormat parse(byte[] bytes) {
        List<String> lines = new String(bytes, StandardCharsets.UTF_8).lines().toList();
        List<Manifest.File> files = new ArrayList<>();
        List<Manifest.Log> logs = new ArrayList<>();
        for (String line : lines.subList(2, lines.size())) {
            String[] fields = line.split(" ", line.startsWith("file ") ? 4 : -1);
            switch (fields[0]) {
                case "file" -> {
                    Blob content = file(fields[1], Long.parseLong(fields[2]));
                    files.add(new Manifest.File(fields[3], content.bytes(), content.sha256(), List.of(content)));
                }
                case "log" ->
                    logs.add(new Manifest.Log(
                            fields[1],
                            fields[2],
                            Integer.parseInt(fields[3]),
                            -1,
                            Long.parseLong(fields[4]),
                            Long.parseLong(fields[5]),
                            Integer.parseInt(fields[6]),
                            new ArrayList<>(),
                            Optional.empty()));
                case "chunk" ->
                    logs.getLast()
                            .chunks()
                            .add(new Manifest.Chunk(
                                    "logs/" + fields[1],
                                    Long.parseLong(fields[2]),
                                    Long.parseLong(fields[3]),
                                    Long.parseLong(fields[4]),
                                    Integer.parseInt(fields[5])));
                default -> throw Lines.unknown(fields[0]);
            }
        }
        String[] cluster = lines.get(1).split(" ", -1);
        String clusterId = cluster[1];
        Instant time = Instant.parse(cluster[2]);
        Manifest manifest = new Manifest(Boolean.parseBoolean(cluster[3]), file(cluster[4], -1), files, logs);
        Blob self = new Blob(Keys.CATALOG, bytes.length, Blob.sha256(bytes));
        Generation generation = new Generation(clusterId, time, time, logs.size(), manifest.bytes(), self);
        String id = UUID.nameUUIDFromBytes(bytes).toString();
        return new FirstFormat(
                new Catalog(id, 0, Duration.ZERO, Instant.EPOCH, Map.of(clusterId, time), List.of(generation)),
                manifest);
    }

    private static Blob file(String sha256, long bytes) {
        return new Blob("files/" + sha256, bytes, sha256);
    }
}
