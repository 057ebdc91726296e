package io.millrace.console.data;

import com.fasterxml.jackson.databind.node.ArrayNode;
import io.millrace.caller.KafkaClients;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeLogDirsOptions;
import org.apache.kafka.clients.admin.LogDirDescription;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.ApiException;

/** The log directories of all nodes, and the disk usage of each topic. Thread-safe. */
final class Disks {

    private static final long CACHE_TTL_NANOS = 3_000_000_000L;
    /** An unresponsive node must not delay the topic list for long. */
    private static final int TIMEOUT_MS = 5_000;

    /**
     * @param topics     the total bytes of all replicas, by topic
     * @param isComplete whether every node responded
     */
    record Usage(List<Disk> disks, Map<String, Long> topics, boolean isComplete) {

        /** Returns null if the size is unknown. */
        Long bytesOf(String topic) {
            return isComplete ? topics.getOrDefault(topic, 0L) : null;
        }
    }

    /** @param total -1 if unknown, as is {@code free} */
    record Disk(int node, String path, long total, long free, String error) {}

    private final KafkaClients clients;
    private Usage usage;
    private long refreshedAt;

    Disks(KafkaClients clients) {
        this.clients = clients;
    }

    synchronized Usage usage() throws InterruptedException {
        if (usage == null || System.nanoTime() - refreshedAt > CACHE_TTL_NANOS) {
            usage = describe();
            refreshedAt = System.nanoTime();
        }
        return usage;
    }

    private Usage describe() throws InterruptedException {
        Admin admin = clients.admin();
        List<Integer> nodes = KafkaClients.await(admin.describeCluster().nodes()).stream()
                .map(Node::id)
                .sorted()
                .toList();
        List<Disk> disks = new ArrayList<>();
        Map<String, Long> topics = new HashMap<>();
        Map<Integer, KafkaFuture<Map<String, LogDirDescription>>> responses = admin.describeLogDirs(
                        nodes, new DescribeLogDirsOptions().timeoutMs(TIMEOUT_MS))
                .descriptions();
        boolean isComplete = true;
        for (int node : nodes) {
            if (!succeeds(responses.get(node))) {
                isComplete = false;
                continue;
            }
            for (Map.Entry<String, LogDirDescription> directory :
                    KafkaClients.await(responses.get(node)).entrySet()) {
                LogDirDescription description = directory.getValue();
                disks.add(new Disk(
                        node,
                        directory.getKey(),
                        description.totalBytes().orElse(-1),
                        description.usableBytes().orElse(-1),
                        description.error() == null ? "" : description.error().getMessage()));
                description
                        .replicaInfos()
                        .forEach((partition, replica) -> topics.merge(partition.topic(), replica.size(), Long::sum));
            }
        }
        return new Usage(disks, topics, isComplete);
    }

    /** The topic list must still work if the user may not describe log directories, or the cluster cannot. */
    private static boolean succeeds(KafkaFuture<?> response) throws InterruptedException {
        try {
            KafkaClients.await(response);
            return true;
        } catch (ApiException _) {
            return false;
        }
    }

    void write(ArrayNode array) throws InterruptedException {
        for (Disk disk : usage().disks()) {
            array.addObject()
                    .put("node", disk.node())
                    .put("path", disk.path())
                    .put("total", disk.total())
                    .put("free", disk.free())
                    .put("error", disk.error());
        }
    }
}
