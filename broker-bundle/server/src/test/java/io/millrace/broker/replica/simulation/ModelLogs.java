package io.millrace.broker.replica.simulation;

import io.millrace.broker.metadata.PartitionState;
import java.util.List;

/** The data plane whose logs are arrays of numbers. */
final class ModelLogs implements DataPlane {

    private final SimulatedCluster cluster;
    private final Clients clients;

    ModelLogs(SimulatedCluster cluster) {
        this.cluster = cluster;
        this.clients = new Clients(cluster);
    }

    @Override
    public NodeStorage storage(Machine machine) {
        return new ModelStorage(cluster);
    }

    @Override
    public void startClients() {
        clients.start();
    }

    @Override
    public void stopClients() {
        clients.stop();
    }

    @Override
    public List<Invariant> invariants() {
        return List.of(
                new NoAcknowledgedLoss(),
                new LeaderInIsr(),
                new OneLeader(),
                new ReplicasEqual(),
                new MonotonicEpochs(),
                new MonotonicHighWatermark());
    }

    @Override
    public boolean isConverged(int partition) {
        PartitionState state = cluster.state(partition);
        long end = cluster.machines.get(state.leader()).model().logs[partition].endOffset();
        for (int node : state.replicas()) {
            Replica replica = cluster.machines.get(node).model().replicas[partition];
            long highWatermark = replica.asLeader() != null
                    ? replica.asLeader().state().highWatermark()
                    : replica.asFollower() != null ? replica.asFollower().highWatermark() : -1;
            if (replica.log.isCorrupt() || highWatermark != end || replica.log.endOffset() != end) {
                return false;
            }
        }
        return true;
    }
}
