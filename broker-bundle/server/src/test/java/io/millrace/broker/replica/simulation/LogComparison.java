package io.millrace.broker.replica.simulation;

import io.millrace.broker.control.Decision;
import io.millrace.broker.control.ReplicaLogInfo;
import io.millrace.broker.control.UncleanRecovery;
import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.MetadataRecord;
import io.millrace.broker.metadata.PartitionState;
import io.millrace.broker.metadata.TopicImage;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.protocol.Errors;

/** Drives {@link UncleanRecovery}: queries the running replicas and decides on the responses that arrive in time. */
final class LogComparison {

    private static final long WAIT_MS = 30;

    private LogComparison() {}

    static void start(SimulatedController active, ClusterImage queried, TopicImage topic, int partition) {
        SimulatedCluster cluster = active.process.cluster;
        PartitionState state = queried.partition(topic, partition);
        Map<Integer, ReplicaLogInfo> logs = new HashMap<>();
        for (int node : state.replicas()) {
            cluster.network.send(
                    active.process.machine,
                    cluster.machines.get(node),
                    remote -> remote.machine
                            .storage
                            .describe(partition)
                            .ifPresent(log -> active.process.reply(remote, () -> logs.put(node, log))));
        }
        active.process.schedule(WAIT_MS, () -> {
            Map<Integer, ReplicaLogInfo> responses = Map.copyOf(logs);
            active.submit(
                    controller -> {
                        ClusterImage latest = controller.image();
                        boolean current = latest.partition(topic, partition).equals(state)
                                && state.replicas().stream()
                                        .allMatch(node -> latest.nodes()
                                                .node(node)
                                                .equals(queried.nodes().node(node)));
                        return new Decision(
                                Errors.NONE, current ? elect(cluster, latest, topic, partition, responses) : List.of());
                    },
                    _ -> {});
        });
    }

    private static List<MetadataRecord> elect(
            SimulatedCluster cluster,
            ClusterImage image,
            TopicImage topic,
            int partition,
            Map<Integer, ReplicaLogInfo> logs) {
        List<MetadataRecord> records = UncleanRecovery.of(image, topic, partition, logs);
        if (cluster.defect != Defect.LOGS_NOT_COMPARED || records.isEmpty()) {
            return records;
        }
        PartitionState state = image.partition(topic, partition);
        int first = state.lastKnownElr().stream()
                .filter(image.nodes()::isLive)
                .findFirst()
                .orElseThrow();
        return List.of(new MetadataRecord.PartitionSet(
                topic.id(), partition, state.withLeader(first, List.of(first), state.elr())));
    }
}
