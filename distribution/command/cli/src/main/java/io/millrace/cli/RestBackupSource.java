package io.millrace.cli;

import io.millrace.api.broker.BackupPins;
import io.millrace.backup.Source;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Reads snapshots through a node's {@code /backups} routes. */
record RestBackupSource(Rest rest) implements Source {

    @Override
    public Snapshot snapshot() throws IOException {
        Map<?, ?> json = (Map<?, ?>) send("POST", "/backups?remote=true");
        List<Partition> partitions = new ArrayList<>();
        ((Map<?, ?>) json.get("partitions")).forEach((node, led) -> {
            for (Object each : (List<?>) led) {
                partitions.add(new Partition(
                        Integer.parseInt((String) node),
                        text(each, "topic"),
                        text(each, "topic_id"),
                        number(each, "partition").intValue(),
                        number(each, "leader_epoch").intValue(),
                        number(each, "start_offset").longValue(),
                        number(each, "end_offset").longValue(),
                        number(each, "bytes").longValue(),
                        Optional.ofNullable(((Map<?, ?>) each).get("remote")).map(RestBackupSource::remote)));
            }
        });
        List<File> files = new ArrayList<>();
        for (Object file : (List<?>) json.get("files")) {
            files.add(new File(text(file, "path"), number(file, "size").longValue(), text(file, "sha256")));
        }
        return new Snapshot(
                text(json, "id"),
                text(json, "cluster_id"),
                (Boolean) json.get("secured"),
                Base64.getDecoder().decode(text(json, "metadata")),
                partitions,
                files);
    }

    private static Remote remote(Object json) {
        return new Remote(
                text(json, "url"),
                number(json, "start_offset").longValue(),
                number(json, "end_offset").longValue(),
                Base64.getDecoder().decode(text(json, "segments")));
    }

    private static String text(Object json, String field) {
        return (String) ((Map<?, ?>) json).get(field);
    }

    private static Number number(Object json, String field) {
        return (Number) ((Map<?, ?>) json).get(field);
    }

    @Override
    public byte[] records(Snapshot snapshot, Partition partition, long offset) throws IOException {
        return (byte[]) send(
                "GET",
                "/backups/" + snapshot.id() + "/records?node=" + partition.node() + "&topic="
                        + Rest.encode(partition.topic()) + "&partition=" + partition.index() + "&offset=" + offset);
    }

    @Override
    public byte[] file(Snapshot snapshot, String path, long from) throws IOException {
        return (byte[]) send("GET", "/backups/" + snapshot.id() + "/files?path=" + Rest.encode(path) + "&from=" + from);
    }

    @Override
    public void pin(Snapshot snapshot, BackupPins.Holding holding) throws IOException {
        String nodes = snapshot.nodes().stream().map(String::valueOf).collect(Collectors.joining(","));
        try {
            rest.sendJson("POST", "/backups/" + snapshot.id() + "/pin?nodes=" + nodes, json(holding));
        } catch (Rest.Refusal e) {
            throw e.status() == 503 ? new UnavailableException(e.getMessage()) : e;
        }
    }

    @Override
    public void narrowPin(Snapshot snapshot, BackupPins.Holding holding) throws IOException {
        try {
            rest.sendJson("POST", "/backups/" + snapshot.id() + "/narrow", json(holding));
        } catch (Rest.Refusal e) {
            // An earlier release has no pins.
            if (e.status() != 404) {
                throw e;
            }
        }
    }

    private static Map<String, Object> json(BackupPins.Holding holding) {
        List<?> ranges = holding.ranges().stream()
                .map(range -> Map.of(
                        "topic_id", range.topicId(),
                        "partition", range.partition(),
                        "start_offset", range.startOffset(),
                        "end_offset", range.endOffset()))
                .toList();
        return Map.of(
                "repository", holding.repository(),
                "location", holding.location(),
                "sequence", holding.sequence(),
                "ranges", ranges);
    }

    @Override
    public void renew(Snapshot snapshot) throws IOException {
        send("POST", "/backups/" + snapshot.id() + "/renew");
    }

    @Override
    public void release(Snapshot snapshot) throws IOException {
        send("POST", "/backups/" + snapshot.id() + "/release");
    }

    private Object send(String method, String path) throws IOException {
        try {
            return rest.send(method, path, null);
        } catch (Rest.Refusal e) {
            throw e.status() == 503 ? new UnavailableException(e.getMessage()) : e;
        }
    }
}
