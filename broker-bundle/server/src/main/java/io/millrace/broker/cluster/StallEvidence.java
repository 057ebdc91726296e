package io.millrace.broker.cluster;

import io.millrace.broker.balance.DiskUsage;
import io.millrace.broker.balance.Stalls;
import io.millrace.broker.log.PartitionLog;
import io.millrace.broker.metadata.ClusterMetadata;
import io.millrace.broker.metadata.TopicImage;
import io.millrace.broker.replica.PartitionId;
import io.millrace.broker.replica.ReplicaManager;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;

/** Reads the state of this node's parts for {@link Stalls}. */
record StallEvidence(
        ClusterMetadata metadata,
        ReplicaManager replicas,
        ActiveController controller,
        BalancerDriver balancer,
        DiskUsages usages)
        implements Stalls.LocalState {

    @Override
    public long endOffset(TopicImage topic, int index) {
        return metadata.store()
                .log(new TopicPartition(topic.name(), index))
                .filter(PartitionLog::isOnline)
                .map(PartitionLog::endOffset)
                .orElse(-1L);
    }

    @Override
    public Optional<String> receiveError(TopicImage topic, int index) {
        return replicas.receiveError(new PartitionId(topic.id(), index))
                .or(() -> Optional.ofNullable(metadata.replicaErrors().get(topic.name())));
    }

    @Override
    public Optional<String> sendError(TopicImage topic, int index, int follower) {
        return replicas.sendError(new PartitionId(topic.id(), index), follower);
    }

    @Override
    public boolean isController() {
        return controller.isQuorumLeader();
    }

    @Override
    public Map<Integer, DiskUsage> disks() {
        return usages.collect(metadata.image());
    }

    @Override
    public Optional<String> balancerError() {
        return balancer.lastError();
    }
}
