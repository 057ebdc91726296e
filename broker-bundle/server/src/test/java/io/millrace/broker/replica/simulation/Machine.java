package io.millrace.broker.replica.simulation;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.apache.kafka.common.Uuid;

/** A machine with a disk, on which a node's process may be running. */
final class Machine {

    final int id;
    final SimulatedCluster cluster;
    final SimulatedLog[] logs;
    NodeProcess process;
    Uuid logDir;
    /** The epoch of the last registration, as stored in the data directory. */
    long epoch = -1;

    DataDirectory directory;
    /** Whether it runs a release that knows no metadata version. */
    boolean hasOldRelease;
    /** The index up to which it has applied the metadata. */
    int applied;
    /** Whether its disk was replaced or has lost records, and the controller does not know yet. */
    boolean hasUnreportedLoss;

    private long pausedUntil;
    private long slowUntil;
    private long metadataDelayedUntil;

    Machine(int id, SimulatedCluster cluster, int partitions) {
        this.id = id;
        this.cluster = cluster;
        this.logDir = cluster.uuid();
        this.directory = new DataDirectory(partitions);
        this.logs = new SimulatedLog[partitions];
        for (int partition = 0; partition < partitions; partition++) {
            logs[partition] = new SimulatedLog();
        }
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
            action.run();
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
            directory.open(logs);
            process = new NodeProcess(this);
            cluster.trace(id, "starts with metadata up to %d", applied);
            process.start();
        }
    }

    void kill() {
        if (process != null) {
            cluster.trace(id, "is killed");
            stop();
            for (SimulatedLog log : logs) {
                log.recover();
            }
        }
    }

    void shutDown() {
        if (process != null) {
            kill();
            cluster.trace(id, "has closed its logs");
            directory.closeCleanly(logs);
        }
    }

    /** A copy of the data directory, whether the node runs or not. */
    record Backup(Uuid logDir, DataDirectory directory, List<SimulatedLog> logs, long epoch, int applied) {}

    Backup backUp() {
        cluster.trace(id, "is backed up");
        List<SimulatedLog> copies = new ArrayList<>();
        for (SimulatedLog log : logs) {
            copies.add(new SimulatedLog());
            copies.getLast().restore(log);
        }
        return new Backup(logDir, directory.copy(), copies, epoch, applied);
    }

    void restore(Backup backup) {
        logDir = backup.logDir;
        directory = backup.directory.copy();
        epoch = backup.epoch;
        applied = backup.applied;
        for (int partition = 0; partition < logs.length; partition++) {
            logs[partition].restore(backup.logs.get(partition));
        }
    }

    void losePower() {
        cluster.trace(id, "loses power");
        stop();
        for (int partition = 0; partition < logs.length; partition++) {
            if (logs[partition].losePower(cluster.random)) {
                cluster.history(partition).unsyncedLost();
            }
        }
    }

    void loseDisk() {
        cluster.trace(id, "loses its disk");
        stop();
        for (SimulatedLog log : logs) {
            log.clear();
        }
        applied = 0;
        hasUnreportedLoss = true;
        directory.closeCleanly(logs);
        if (cluster.defect != Defect.LOSS_NOT_REPORTED) {
            directory = new DataDirectory(logs.length);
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
