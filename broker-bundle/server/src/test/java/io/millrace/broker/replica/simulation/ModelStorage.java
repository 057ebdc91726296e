package io.millrace.broker.replica.simulation;

import io.millrace.broker.control.Registration.LogCondition;
import io.millrace.broker.control.ReplicaLogInfo;
import io.millrace.broker.control.StorageReport;
import io.millrace.broker.metadata.ClusterImage;
import java.util.Arrays;
import java.util.Optional;
import java.util.Random;
import org.apache.kafka.common.Uuid;

/** A machine's {@link SimulatedLog}s and {@link Replica}s. */
final class ModelStorage implements NodeStorage {

    final SimulatedLog[] logs;
    /** Those of the latest process. */
    final Replica[] replicas;

    DataDirectory directory;
    private final SimulatedCluster cluster;

    ModelStorage(SimulatedCluster cluster) {
        this.cluster = cluster;
        this.directory = new DataDirectory(cluster.partitions());
        this.replicas = new Replica[cluster.partitions()];
        this.logs = new SimulatedLog[cluster.partitions()];
        Arrays.setAll(logs, _ -> new SimulatedLog());
    }

    @Override
    public void open(NodeProcess process) {
        directory.open(logs);
        Arrays.setAll(replicas, partition -> new Replica(process, partition));
    }

    @Override
    public void kill() {
        for (SimulatedLog log : logs) {
            log.recover();
        }
    }

    @Override
    public void closeCleanly() {
        kill();
        directory.closeCleanly(logs);
    }

    @Override
    public void losePower() {
        for (int partition = 0; partition < logs.length; partition++) {
            if (logs[partition].losePower(cluster.random)) {
                cluster.history(partition).unsyncedLost();
            }
        }
    }

    @Override
    public void wipe() {
        for (SimulatedLog log : logs) {
            log.clear();
        }
        directory.closeCleanly(logs);
        if (cluster.defect != Defect.LOSS_NOT_REPORTED) {
            directory = new DataDirectory(logs.length);
        }
    }

    @Override
    public Runnable backUp() {
        ModelStorage backup = new ModelStorage(cluster);
        backup.restore(this);
        return () -> restore(backup);
    }

    private void restore(ModelStorage other) {
        directory = other.directory.copy();
        for (int partition = 0; partition < logs.length; partition++) {
            logs[partition].restore(other.logs[partition]);
        }
    }

    @Override
    public Optional<Runnable> damage(DiskFaults.Kind kind, int partition, Random random) {
        SimulatedLog log = logs[partition];
        long offset = random.nextLong(Math.max(1, log.endOffset()));
        return switch (kind) {
            case SHORT_FILE -> Optional.of(() -> log.truncate(offset, true));
            case HOLE -> Optional.of(() -> log.corrupt(offset, true));
            case FLIPPED_BIT -> Optional.of(() -> log.corrupt(offset, false));
            case RESTORE, UNREGISTER -> Optional.empty();
        };
    }

    @Override
    public boolean isCorrupt(int partition) {
        return logs[partition].isCorrupt();
    }

    @Override
    public LogCondition logCondition() {
        return directory.kept();
    }

    @Override
    public StorageReport report(Uuid incarnation) {
        return directory.report(incarnation);
    }

    @Override
    public void registered(Uuid incarnation) {
        directory.registered(incarnation);
    }

    @Override
    public void applyImage(ClusterImage image) {
        for (Replica replica : replicas) {
            replica.applyImage(image);
        }
    }

    @Override
    public void tick() {
        for (Replica replica : replicas) {
            replica.tick();
        }
    }

    @Override
    public Optional<ReplicaLogInfo> describe(int partition) {
        return replicas[partition].describe();
    }

    @Override
    public String summary(int partition) {
        return "offsets up to " + logs[partition].endOffset();
    }
}
