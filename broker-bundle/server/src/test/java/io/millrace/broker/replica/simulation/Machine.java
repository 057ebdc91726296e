package io.millrace.broker.replica.simulation;

import java.util.function.Consumer;
import org.apache.kafka.common.Uuid;

/** A machine with a disk, on which a node's process may be running. */
final class Machine {

    final int id;
    final SimulatedCluster cluster;
    final NodeStorage storage;
    NodeProcess process;
    Uuid logDir;
    /** The epoch of the last registration, as stored in the data directory. */
    long epoch = -1;

    /** Whether it runs a release that knows no metadata version. */
    boolean hasOldRelease;
    /** The index up to which it has applied the metadata. */
    int applied;
    /** Whether its disk was replaced or has lost records, and the controller does not know yet. */
    boolean hasUnreportedLoss;

    private long pausedUntil;
    private long slowUntil;
    private long metadataDelayedUntil;

    Machine(int id, SimulatedCluster cluster) {
        this.id = id;
        this.cluster = cluster;
        this.logDir = cluster.uuid();
        this.storage = cluster.dataPlane.storage(this);
    }

    /** Only with {@link ModelLogs}. */
    ModelStorage model() {
        return (ModelStorage) storage;
    }

    void run(Consumer<NodeProcess> action) {
        if (process != null) {
            NodeProcess current = process;
            run(current, () -> action.accept(current));
        }
    }

    /** Runs the action on that process once it is not paused. Does nothing if the process is dead. */
    void run(NodeProcess target, Runnable action) {
        if (target != process) {
            return;
        }
        if (isPaused()) {
            cluster.scheduler.schedule(pausedUntil - cluster.scheduler.now(), () -> run(target, action));
        } else {
            storage.run(action);
        }
    }

    boolean isPaused() {
        return cluster.scheduler.now() < pausedUntil;
    }

    /** Whether it could respond to a message at once. */
    boolean isResponsive() {
        return process != null && !isPaused();
    }

    void pause(long duration) {
        cluster.trace(id, "is paused for %d ms", duration);
        pausedUntil = cluster.scheduler.now() + duration;
    }

    void slowDisk(long duration) {
        cluster.trace(id, "has a slow disk for %d ms", duration);
        slowUntil = cluster.scheduler.now() + duration;
    }

    void delayMetadata(long duration) {
        cluster.trace(id, "receives no metadata for %d ms", duration);
        metadataDelayedUntil = cluster.scheduler.now() + duration;
    }

    boolean receivesMetadata() {
        return cluster.scheduler.now() >= metadataDelayedUntil;
    }

    long diskDelay() {
        return 1L + cluster.random.nextInt(cluster.scheduler.now() < slowUntil ? 800 : 4);
    }

    void heal() {
        pausedUntil = 0;
        slowUntil = 0;
        metadataDelayedUntil = 0;
        start();
    }

    void start() {
        if (process == null) {
            hasOldRelease = cluster.startsOldRelease(this);
            process = new NodeProcess(this);
            cluster.trace(id, "starts with metadata up to %d", applied);
            storage.open(process);
            process.start();
        }
    }

    void kill() {
        if (process != null) {
            cluster.trace(id, "is killed");
            stop();
            storage.kill();
        }
    }

    void shutDown() {
        if (process != null) {
            cluster.trace(id, "shuts down");
            stop();
            storage.closeCleanly();
        }
    }

    /** Copies the data directory, whether the node runs or not, and returns the action that restores the copy. */
    Runnable backUp() {
        cluster.trace(id, "is backed up");
        Runnable restoreFiles = storage.backUp();
        Uuid savedLogDir = logDir;
        long savedEpoch = epoch;
        int savedApplied = applied;
        return () -> {
            logDir = savedLogDir;
            epoch = savedEpoch;
            applied = savedApplied;
            restoreFiles.run();
        };
    }

    void losePower() {
        cluster.trace(id, "loses power");
        stop();
        storage.losePower();
    }

    void loseDisk() {
        cluster.trace(id, "loses its disk");
        stop();
        storage.wipe();
        applied = 0;
        hasUnreportedLoss = true;
        if (cluster.defect != Defect.LOSS_NOT_REPORTED) {
            epoch = -1;
            logDir = cluster.uuid();
        }
    }

    private void stop() {
        process = null;
        pausedUntil = 0;
        applied -= Math.min(applied, cluster.random.nextInt(3));
        cluster.touchAll();
    }

    @Override
    public String toString() {
        return "node " + id;
    }
}
