package io.millrace.broker.replica.simulation;

import io.millrace.broker.cluster.SimulatedEvidence;
import io.millrace.broker.control.Registration.LogCondition;
import io.millrace.broker.control.ReplicaLogInfo;
import io.millrace.broker.control.StorageReport;
import io.millrace.broker.log.LogConfig;
import io.millrace.broker.log.PartitionLog;
import io.millrace.broker.log.SteppedStore;
import io.millrace.broker.log.clean.LogCleaner;
import io.millrace.broker.log.file.DurableFile;
import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.TieredTopics;
import io.millrace.broker.replica.PartitionId;
import io.millrace.broker.replica.SteppedReplicas;
import io.millrace.testing.disk.SimulatedDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/** A machine's {@link SimulatedDisk}, with the product's log store, cleaner and replicas on it. */
final class RealStorage implements NodeStorage {

    /** Directory locks are per path in the whole JVM, and simulations run in parallel. */
    private final String directory;

    private final Machine machine;
    private final SimulatedCluster cluster;
    private final RealLogs logs;
    private final Map<Integer, RealReplica> hosted = new TreeMap<>();
    /** A log is audited again when it has shrunk. */
    private final Map<PartitionLog, Long> auditedSizes = new HashMap<>();

    private SimulatedDisk disk;

    /** Null while no process has the logs open, as are the next three fields. */
    private SteppedStore store;

    private SimulatedEvidence evidence;
    private SteppedReplicas replicas;
    private LogCleaner cleaner;
    private boolean isWriteScheduled;
    /** Null unless a process runs, and the run has a remote tier. */
    NodeTiers tiers;

    RealStorage(Machine machine, RealLogs logs) {
        this.machine = machine;
        this.cluster = machine.cluster;
        this.logs = logs;
        this.directory = "thread-" + Thread.currentThread().threadId() + "-node-" + machine.id;
        this.disk = new SimulatedDisk(logs.clock::millis);
    }

    @Override
    public void open(NodeProcess process) {
        Path data = disk.mount(directory);
        // Allowing this with several partitions would change the traces of the fixed seeds that found bugs.
        if (cluster.partitions() == 1 && logs.crashesDuringWork() && cluster.random.nextInt(4) == 0) {
            crashSoon();
        }
        tiers = logs.tier == null ? null : new NodeTiers(process, logs.tier);
        run(() -> {
            store = new SteppedStore(
                    logDirectory(data), logs.settings.store(), logs.clock, process::schedule, machine::diskDelay);
            evidence = new SimulatedEvidence(data, store.store());
            replicas =
                    new SteppedReplicas(machine.id, cluster.maxLagMs, logs.settings.maxFetchBytes(), tiers, logs.clock);
            store.store().logs().stream()
                    .sorted(Comparator.comparingInt(log -> log.topicPartition().partition()))
                    .forEach(this::audit);
        });
    }

    private static Path logDirectory(Path data) {
        try {
            Path created = Files.createDirectories(data.resolve("logs"));
            DurableFile.syncFolder(data);
            return created;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Kills the process, or cuts the power, in the middle of one of its next file operations. */
    void crashSoon() {
        NodeProcess doomed = machine.process;
        boolean losesPower = cluster.random.nextInt(3) > 0;
        int downtime = 1 + cluster.random.nextInt(cluster.random.nextBoolean() ? 100 : 3_000);
        disk.failAfter(
                1 + cluster.random.nextInt(40),
                () -> cluster.scheduler.schedule(0, () -> {
                    if (machine.process == doomed) {
                        cluster.trace(machine.id, "has crashed during a file operation");
                        if (losesPower) {
                            machine.losePower();
                        } else {
                            machine.kill();
                        }
                        cluster.scheduler.schedule(cluster.isQuiet() ? 1 : downtime, machine::start);
                    }
                }));
    }

    @Override
    public void run(Runnable event) {
        if (!disk.isMounted()) {
            return;
        }
        try {
            event.run();
        } catch (Violation e) {
            throw e;
        } catch (RuntimeException e) {
            if (disk.isMounted()) {
                throw new Violation(machine + " fails on a healthy disk: " + e, e);
            }
        }
    }

    @Override
    public boolean hasCrashed() {
        return !disk.isMounted();
    }

    @Override
    public void kill() {
        disk.unmount();
        if (store != null) {
            store.abandon();
        }
        forgetProcess();
    }

    @Override
    public void closeCleanly() {
        if (cluster.partitions() > 1) {
            disk.failAfter(0, () -> {});
        }
        if (store != null) {
            store.store().close();
        }
        disk.unmount();
        forgetProcess();
    }

    private void forgetProcess() {
        hosted.values().stream()
                .filter(replica -> replica.log.replica().damagedFrom().isPresent())
                .forEach(replica -> replica.history.interruptRepair());
        if (tiers != null) {
            tiers.kill();
        }
        tiers = null;
        if (cleaner != null) {
            cleaner.close();
        }
        store = null;
        evidence = null;
        replicas = null;
        cleaner = null;
        isWriteScheduled = false;
        hosted.clear();
        auditedSizes.clear();
    }

    @Override
    public void losePower() {
        kill();
        disk.losePower(cluster.random);
    }

    @Override
    public void wipe() {
        kill();
        disk = new SimulatedDisk(logs.clock::millis);
    }

    @Override
    public Runnable backUp() {
        SimulatedDisk backup = disk.copy();
        return () -> disk = backup.copy();
    }

    /** {@code ReplicaDamageSimulationTest} damages the files of real logs. */
    @Override
    public Optional<Runnable> damage(DiskFaults.Kind kind, int partition, Random random) {
        return Optional.empty();
    }

    @Override
    public boolean isCorrupt(int partition) {
        return false;
    }

    @Override
    public LogCondition logCondition() {
        return evidence.logCondition();
    }

    @Override
    public StorageReport report(Uuid incarnation) {
        return evidence.report(incarnation);
    }

    @Override
    public void registered(Uuid incarnation) {
        evidence.registered(incarnation);
    }

    @Override
    public void applyImage(ClusterImage image) {
        if (tiers != null) {
            tiers.applyImage(image);
        }
        LogConfig config = logs.settings.topic(TieredTopics.any(image));
        image.topic(SimulatedCluster.TOPIC).ifPresent(topic -> {
            for (int index = 0; index < topic.partitions(); index++) {
                TopicPartition partition = new TopicPartition(topic.name(), index);
                if (image.partition(topic, index).replicas().contains(machine.id)) {
                    RealReplica replica = hosted.computeIfAbsent(index, _ -> host(partition, topic.id(), config));
                    if (replica.log.config().tiered() != config.tiered()) {
                        replica.log.reconfigure(config);
                    }
                    replica.applyImage(image, topic);
                } else {
                    hosted.remove(index);
                    replicas.roles().stopReplica(partition);
                    store.store().delete(partition);
                }
                cluster.touch(index);
            }
        });
    }

    private RealReplica host(TopicPartition partition, Uuid topicId, LogConfig config) {
        PartitionLog log =
                store.store().reopen(List.of(partition), topicId, config).getFirst();
        return new RealReplica(this, machine.process, replicas, log, logs.history(partition.partition()));
    }

    Optional<RealReplica> replica(int partition) {
        return Optional.ofNullable(hosted.get(partition));
    }

    /** Returns empty unless a process has the log open, whether or not it has a role for it yet. */
    Optional<PartitionLog> log(int partition) {
        return store == null || !disk.isMounted()
                ? Optional.empty()
                : store.store().log(new TopicPartition(SimulatedCluster.TOPIC, partition));
    }

    RealStorage peer(Machine other) {
        return logs.of(other);
    }

    /** Lets the disk perform the requested writes after its delay. */
    void scheduleWrite() {
        if (!isWriteScheduled) {
            isWriteScheduled = true;
            machine.process.schedule(machine.diskDelay(), () -> {
                isWriteScheduled = false;
                store.write();
                hosted.values().forEach(RealReplica::onWritten);
            });
        }
    }

    @Override
    public void tick() {
        hosted.values().forEach(RealReplica::tick);
        if (tiers != null) {
            tiers.tick();
        }
        if (!hosted.isEmpty() && logs.settings.topic().compacted() && cluster.random.nextInt(10) == 0) {
            clean();
        }
        for (int partition = 0; partition < cluster.partitions(); partition++) {
            log(partition).ifPresent(log -> {
                if (!log.isOnline()) {
                    throw new Violation(machine + " has a healthy disk, but "
                            + store.store().troubles());
                }
                Long before = auditedSizes.put(log, log.size());
                if (before != null && log.size() < before) {
                    audit(log);
                }
            });
        }
    }

    private void clean() {
        if (cleaner == null) {
            cleaner = LogCleaner.start(store.store().compactedLogs(), logs.settings.cleaner(), logs.clock);
        }
        long before = cleaner.status().cleanings();
        try {
            cleaner.cleanNow();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
        if (disk.isMounted() && !cleaner.status().uncleanable().isEmpty()) {
            throw new Violation(machine + " cannot compact " + cleaner.status().uncleanable());
        }
        if (disk.isMounted() && cleaner.status().cleanings() > before) {
            cluster.trace(machine.id, "has compacted");
            hosted.values().forEach(replica -> audit(replica.log));
        }
    }

    void audit(PartitionLog log) {
        int partition = log.topicPartition().partition();
        cluster.trace(machine.id, "is audited; %s has %s", log.topicPartition(), summary(log));
        auditedSizes.put(log, log.size());
        LogAudit audit = new LogAudit(machine, log, logs.history(partition));
        if (logs.mayLead(machine, partition)) {
            audit.checkComplete(logs.settings, logs.clock.millis());
        }
        if (logs.tier != null) {
            logs.tier.audit(partition).checkReplica(machine, log);
        }
    }

    @Override
    public Optional<ReplicaLogInfo> describe(int partition) {
        return replica(partition)
                .flatMap(replica -> replicas.describe(new PartitionId(replica.log.topicId(), partition)));
    }

    @Override
    public String summary(int partition) {
        return log(partition).map(RealStorage::summary).orElse("no open log");
    }

    static String summary(PartitionLog log) {
        return "offsets " + log.startOffset() + " to " + log.endOffset() + " (stored " + log.storedOffset()
                + ", high watermark " + log.highWatermark() + ", epoch " + log.leaderEpoch() + ", " + log.segments()
                + " segments)";
    }
}
