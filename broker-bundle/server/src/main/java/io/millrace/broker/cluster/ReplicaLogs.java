package io.millrace.broker.cluster;

import io.millrace.broker.control.ReplicaLogInfo;
import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.MetadataVersion;
import io.millrace.broker.metadata.PartitionState;
import io.millrace.broker.replica.PartitionId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The log information that the live replicas of offline partitions report. */
final class ReplicaLogs {

    private static final Logger LOG = LoggerFactory.getLogger(ReplicaLogs.class);
    /** A replica responds only after it has applied the loss of the leader, which may take a moment. */
    private static final int ATTEMPTS = 20;

    private static final long RETRY_MILLIS = 50;

    /** Queries one node. The future fails on a timeout. */
    @FunctionalInterface
    interface Source {
        CompletableFuture<Map<PartitionId, ReplicaLogInfo>> describe(int node, List<PartitionId> partitions);
    }

    private final ClusterImage fetchImage;
    private final Map<PartitionId, Map<Integer, ReplicaLogInfo>> logs = new HashMap<>();
    private boolean complete;

    private ReplicaLogs(ClusterImage fetchImage) {
        this.fetchImage = fetchImage;
    }

    /**
     * Blocks until all live replicas have responded, or for about a second. Sends nothing while earlier releases may be
     * running.
     */
    static ReplicaLogs fetch(ClusterImage image, List<PartitionId> partitions, Source source)
            throws InterruptedException {
        ReplicaLogs logs = new ReplicaLogs(image);
        logs.complete = image.nodes().metadataVersion() < MetadataVersion.UNCLEAN_RECOVERY;
        List<Integer> unreachable = new ArrayList<>();
        for (int attempt = 0; attempt < ATTEMPTS && !logs.complete; attempt++) {
            Map<Integer, List<PartitionId>> missing = logs.missing(partitions);
            logs.complete = missing.isEmpty();
            missing.keySet().removeAll(unreachable);
            if (missing.isEmpty()) {
                break;
            }
            if (attempt > 0) {
                Thread.sleep(RETRY_MILLIS);
            }
            Map<Integer, CompletableFuture<Map<PartitionId, ReplicaLogInfo>>> responses = new HashMap<>();
            missing.forEach((node, ids) -> responses.put(node, source.describe(node, ids)));
            responses.forEach((node, response) -> {
                try {
                    response.join().forEach((partition, log) -> logs.add(partition, node, log));
                } catch (CompletionException | CancellationException e) {
                    LOG.debug("cannot fetch log information from node {}: {}", node, e.toString());
                    unreachable.add(node);
                }
            });
        }
        return logs;
    }

    private Map<Integer, List<PartitionId>> missing(List<PartitionId> partitions) {
        Map<Integer, List<PartitionId>> byNode = new HashMap<>();
        for (PartitionId partition : partitions) {
            for (int node : state(partition).replicas()) {
                if (fetchImage.nodes().isLive(node)
                        && !logs.getOrDefault(partition, Map.of()).containsKey(node)) {
                    byNode.computeIfAbsent(node, _ -> new ArrayList<>()).add(partition);
                }
            }
        }
        return byNode;
    }

    private void add(PartitionId partition, int node, ReplicaLogInfo log) {
        if (log.leaderEpoch() >= state(partition).leaderEpoch()) {
            logs.computeIfAbsent(partition, _ -> new HashMap<>()).put(node, log);
        }
    }

    private PartitionState state(PartitionId partition) {
        return fetchImage.partition(fetchImage.topic(partition.topic()).orElseThrow(), partition.index());
    }

    /** Returns whether every live replica has responded. */
    boolean isComplete() {
        return complete;
    }

    /** Returns whether the partition state and its replicas' registrations are unchanged since the fetch. */
    boolean isCurrent(ClusterImage latest, PartitionId partition) {
        PartitionState fetched = state(partition);
        return latest.topic(partition.topic())
                        .filter(topic ->
                                latest.partition(topic, partition.index()).equals(fetched))
                        .isPresent()
                && fetched.replicas().stream()
                        .allMatch(node -> latest.nodes()
                                .node(node)
                                .equals(fetchImage.nodes().node(node)));
    }

    /** Returns the logs by node id. */
    Map<Integer, ReplicaLogInfo> of(PartitionId partition) {
        return logs.getOrDefault(partition, Map.of());
    }
}
