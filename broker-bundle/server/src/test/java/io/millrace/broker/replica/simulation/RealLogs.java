package io.millrace.broker.replica.simulation;

import io.millrace.broker.log.PartitionLog;
import io.millrace.broker.metadata.PartitionState;
import java.time.Clock;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** The data plane with the product's logs, journal, compaction, retention and replicas, on simulated disks. */
final class RealLogs implements DataPlane {

    private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");

    final Clock clock;
    final StorageSettings settings;
    /** Null in runs without one. */
    final SimulatedTier tier;

    private final SimulatedCluster cluster;
    private final List<AppendHistory> histories;
    private final RealClients clients;
    private final boolean hasCrashes;
    private final boolean hasUncleanElections;
    /** The replicas that could lead when the invariants were last checked, by partition. */
    private final Map<Integer, Set<Integer>> eligible = new HashMap<>();

    /**
     * @param tierDefect null for a topic that is not tiered
     * @param hasUncleanElections besides those that a remote tier adds at random
     */
    RealLogs(SimulatedCluster cluster, TierDefect tierDefect, boolean hasUncleanElections) {
        this.hasUncleanElections = hasUncleanElections;
        this.cluster = cluster;
        InstantSource time = () -> START.plusMillis(cluster.scheduler.now());
        this.clock = time.withZone(ZoneOffset.UTC);
        this.settings = StorageSettings.draw(cluster.random, tierDefect != null);
        this.hasCrashes = cluster.random.nextBoolean();
        this.histories =
                Stream.generate(AppendHistory::new).limit(cluster.partitions()).toList();
        this.clients = new RealClients(cluster, this);
        this.tier = tierDefect == null ? null : new SimulatedTier(cluster, this, tierDefect);
        cluster.traceAll("%s", settings);
    }

    AppendHistory history(int partition) {
        return histories.get(partition);
    }

    RealStorage of(Machine machine) {
        return (RealStorage) machine.storage;
    }

    boolean crashesDuringWork() {
        return hasCrashes && !cluster.isQuiet();
    }

    boolean mayLead(Machine machine, int partition) {
        PartitionState state = cluster.state(partition);
        return !machine.hasUnreportedLoss
                && (state.isr().contains(machine.id) || state.elr().contains(machine.id));
    }

    @Override
    public NodeStorage storage(Machine machine) {
        return new RealStorage(machine, this);
    }

    @Override
    public void startClients() {
        if (tier != null) {
            tier.start();
        }
        if (hasUncleanElections) {
            new UncleanElections(cluster, this).start();
        }
        clients.start();
        crashNext();
    }

    private void crashNext() {
        if (crashesDuringWork()) {
            Machine machine = cluster.machines.get(cluster.random.nextInt(cluster.machines.size()));
            machine.run(_ -> of(machine).crashSoon());
            cluster.scheduler.schedule(1 + cluster.random.nextInt(2_000), this::crashNext);
        }
    }

    @Override
    public void stopClients() {
        clients.stop();
    }

    @Override
    public List<Invariant> invariants() {
        return List.of(new LeaderInIsr(), new MonotonicEpochs(), (_, partition) -> checkEligibleReplicas(partition));
    }

    /** Each has the acknowledged records on stable storage, and is audited when it becomes eligible. */
    private void checkEligibleReplicas(int partition) {
        history(partition).observe(cluster.state(partition));
        long acknowledged = history(partition)
                .lastAcknowledged()
                .map(batch -> batch.nextOffset)
                .orElse(0L);
        if (acknowledged == 0) {
            return;
        }
        Set<Integer> known = eligible.computeIfAbsent(partition, _ -> new HashSet<>());
        for (Machine machine : cluster.machines) {
            if (!mayLead(machine, partition)) {
                known.remove(machine.id);
                continue;
            }
            of(machine).log(partition).ifPresent(log -> {
                if (log.storedOffset() < acknowledged) {
                    throw new Violation(
                            machine + " may lead partition " + partition + ", which is acknowledged up to offset "
                                    + acknowledged + ", but has " + RealStorage.summary(log));
                }
                if (known.add(machine.id)) {
                    of(machine).run(() -> of(machine).audit(log));
                }
            });
        }
    }

    @Override
    public boolean isConverged(int partition) {
        PartitionState state = cluster.state(partition);
        long end = of(cluster.machines.get(state.leader()))
                .log(partition)
                .map(PartitionLog::endOffset)
                .orElse(-1L);
        return state.replicas().stream()
                        .map(node -> of(cluster.machines.get(node)))
                        .allMatch(storage -> storage.log(partition).isPresent()
                                && storage.replica(partition)
                                        .filter(replica -> replica.leaderEpoch() == state.leaderEpoch()
                                                && replica.log.endOffset() == end
                                                && replica.log.highWatermark() == end)
                                        .isPresent())
                && (tier == null || tier.isConverged(partition, cluster.machines.get(state.leader())));
    }

    @Override
    public void checkFinalState() {
        for (int partition = 0; partition < cluster.partitions(); partition++) {
            for (int node : cluster.state(partition).replicas()) {
                RealStorage storage = of(cluster.machines.get(node));
                storage.audit(storage.log(partition).orElseThrow());
            }
        }
        if (tier != null) {
            tier.checkFinalState();
        }
    }
}
