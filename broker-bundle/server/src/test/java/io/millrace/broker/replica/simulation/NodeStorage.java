package io.millrace.broker.replica.simulation;

import io.millrace.broker.control.Registration.LogCondition;
import io.millrace.broker.control.ReplicaLogInfo;
import io.millrace.broker.control.StorageReport;
import io.millrace.broker.metadata.ClusterImage;
import java.util.Optional;
import java.util.Random;
import org.apache.kafka.common.Uuid;

/** A machine's disk, and the replicas of the process that runs on it. */
interface NodeStorage {

    /** Recovers the logs for a new process. */
    void open(NodeProcess process);

    void kill();

    void closeCleanly();

    void losePower();

    /** Replaces the disk of a stopped machine with an empty one. */
    void wipe();

    /** Copies the data directory, whether the node runs or not, and returns the action that restores the copy. */
    Runnable backUp();

    /** Draws the place of a fault, and returns the action that causes it; empty if such faults are not simulated. */
    Optional<Runnable> damage(DiskFaults.Kind kind, int partition, Random random);

    boolean isCorrupt(int partition);

    /** Runs one event of the process, which may crash in the middle of it. */
    default void run(Runnable event) {
        event.run();
    }

    /** Whether the process has crashed in the current event, so that it must have no more effects. */
    default boolean hasCrashed() {
        return false;
    }

    LogCondition logCondition();

    StorageReport report(Uuid incarnation);

    void registered(Uuid incarnation);

    void applyImage(ClusterImage image);

    void tick();

    /** Empty unless the node knows that the partition has no leader. */
    Optional<ReplicaLogInfo> describe(int partition);

    String summary(int partition);
}
