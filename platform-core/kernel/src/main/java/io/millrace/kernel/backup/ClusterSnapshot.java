package io.millrace.kernel.backup;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import io.millrace.api.broker.Snapshots;
import io.millrace.api.broker.Snapshots.Partition;
import io.millrace.api.cluster.ClusterNode;
import io.millrace.kernel.http.PeerNodes;
import java.io.IOException;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** Runs each step of a {@linkplain Snapshots snapshot} on all live nodes. */
record ClusterSnapshot(String id, Snapshots local, PeerNodes peers) {

    static final ObjectMapper JSON = new ObjectMapper()
            .setPropertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE)
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);

    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** @param partitions by the node that serves them */
    record Result(Snapshots.Metadata metadata, Map<Integer, List<Partition>> partitions) {}

    Result take() throws IOException, InterruptedException {
        List<ClusterNode> others = peers.others();
        onAll(others, "POST", "prepare");
        onAll(others, "POST", "pause");
        Map<Integer, List<Partition>> partitions = new TreeMap<>();
        for (Map.Entry<Integer, byte[]> cut : onAll(others, "POST", "cut").entrySet()) {
            partitions.put(cut.getKey(), List.of(JSON.readValue(cut.getValue(), Partition[].class)));
        }
        List<Partition> all = partitions.values().stream().flatMap(List::stream).toList();
        Snapshots.Metadata metadata = local.metadata(
                all.stream().mapToInt(Partition::leaderEpoch).max().orElse(0));
        checkComplete(metadata, all);
        return new Result(metadata, partitions);
    }

    /** A partition that two nodes report, or none, has changed its leader or is offline. */
    static void checkComplete(Snapshots.Metadata metadata, List<Partition> partitions) throws IOException {
        Set<String> reported = new HashSet<>();
        for (Partition partition : partitions) {
            String name = partition.topic() + "-" + partition.partition();
            Snapshots.Topic topic = metadata.topics().get(partition.topic());
            if (topic == null
                    || !topic.id().equals(partition.topicId())
                    || partition.partition() >= topic.partitions()
                    || !reported.add(name)) {
                throw new IOException("partition " + name + " or its leader changed during the snapshot");
            }
        }
        for (Map.Entry<String, Snapshots.Topic> topic : metadata.topics().entrySet()) {
            for (int index = 0; index < topic.getValue().partitions(); index++) {
                if (!reported.contains(topic.getKey() + "-" + index)) {
                    throw new IOException("partition " + topic.getKey() + "-" + index
                            + " has no leader, or was created during the snapshot");
                }
            }
        }
    }

    /** Runs a step on this node and the others at once, and returns the responses by node. */
    Map<Integer, byte[]> onAll(List<ClusterNode> others, String method, String step)
            throws IOException, InterruptedException {
        Map<Integer, Callable<byte[]>> calls = new TreeMap<>();
        calls.put(peers.self(), () -> onThisNode(step));
        others.forEach(node -> calls.put(node.id(), () -> call(node, method, step)));
        Map<Integer, Future<byte[]>> pending = new TreeMap<>();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            calls.forEach((node, call) -> pending.put(node, threads.submit(call)));
        }
        Map<Integer, byte[]> responses = new TreeMap<>();
        for (Map.Entry<Integer, Future<byte[]>> response : pending.entrySet()) {
            try {
                responses.put(response.getKey(), response.getValue().get());
            } catch (ExecutionException e) {
                throw new IOException(
                        "node " + response.getKey() + ": " + e.getCause().getMessage(), e);
            }
        }
        return responses;
    }

    byte[] onThisNode(String step) throws IOException, InterruptedException {
        List<Partition> result = List.of();
        switch (step) {
            case "prepare" -> local.prepare(id);
            case "pause" -> local.pause(id);
            case "cut" -> result = local.cut(id);
            case "confirm" -> local.confirm(id);
            case "renew" -> local.renew(id);
            case "release" -> local.release(id);
            default -> throw new IllegalArgumentException(step);
        }
        // Also loads the serializer before appends are paused.
        return JSON.writeValueAsBytes(result);
    }

    byte[] call(ClusterNode node, String method, String step) throws IOException, InterruptedException {
        HttpResponse<byte[]> response =
                peers.call(node, method, "/backups/" + id + "/" + step, Map.of(), BodyPublishers.noBody(), TIMEOUT);
        if (response.statusCode() == 404) {
            throw new IOException("its release cannot take part in a backup; upgrade it");
        }
        if (response.statusCode() != 200) {
            throw new IOException(
                    JSON.readTree(response.body()).path("message").asText("HTTP status " + response.statusCode()));
        }
        return response.body();
    }
}
