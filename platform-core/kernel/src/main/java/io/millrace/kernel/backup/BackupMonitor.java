package io.millrace.kernel.backup;

import io.millrace.api.cluster.Cluster;
import io.millrace.api.cluster.ClusterNode;
import io.millrace.api.health.HealthCheck;
import io.millrace.api.metrics.Meter;
import io.millrace.api.metrics.MeterSource;
import io.millrace.api.metrics.Meters;
import io.millrace.api.metrics.Tags;
import io.millrace.kernel.backup.ScheduleState.Member;
import io.millrace.kernel.backup.ScheduleState.Outcome;
import io.millrace.kernel.http.PeerNodes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.osgi.framework.BundleContext;

/**
 * Shares the state of the schedule through the cluster's replicated values, and reports it. Exists on every node of a
 * cluster in which any node has a schedule. Thread-safe.
 */
public final class BackupMonitor implements HealthCheck, MeterSource {

    /** The kind of the replicated values: each node's settings by its id, and the last outcome. */
    public static final String VALUES = "backup";

    private static final String OUTCOME = "outcome";
    /** Keeps an idle cluster from writing to its metadata log in every run. */
    private static final long REFRESH_MS = 15_000;

    private static final Meter AGE = Meter.gauge(
            "millrace_backup_age_seconds", "Time since the last generation of the scheduled backup was current");
    private static final Meter GENERATIONS =
            Meter.gauge("millrace_backup_generations", "Generations of this cluster that the scheduled backup keeps");

    private final PeerNodes peers;
    private final Instant since = Instant.now();
    /** Empty if this node has no schedule. */
    private volatile Optional<Member> self = Optional.empty();
    /** Empty unless this node runs the backups. */
    private volatile Optional<Outcome> own = Optional.empty();

    public BackupMonitor(PeerNodes peers) {
        this.peers = peers;
    }

    public BackupMonitor register(BundleContext context) {
        context.registerService(new String[] {HealthCheck.class.getName(), MeterSource.class.getName()}, this, null);
        return this;
    }

    void setSelf(Member member) {
        self = Optional.of(member);
    }

    void setOutcome(Optional<Outcome> outcome) {
        own = outcome;
    }

    /**
     * Publishes this node's settings, or withdraws those that it had before its restart.
     *
     * @throws RuntimeException if there is no quorum
     */
    public synchronized void publishSettings() {
        Cluster cluster = peers.cluster();
        int id = peers.self();
        if (cluster == null || id < 0) {
            return;
        }
        Optional<Member> member = self;
        if (!member.equals(read(cluster.values(VALUES), Integer.toString(id), Member.class))) {
            cluster.put(
                    VALUES,
                    Integer.toString(id),
                    member.map(BackupMonitor::write).orElse(null));
        }
        if (state().members().isEmpty() && cluster.values(VALUES).containsKey(OUTCOME)) {
            cluster.put(VALUES, OUTCOME, null);
        }
    }

    /** @throws RuntimeException if there is no quorum */
    void publishOutcome() {
        Cluster cluster = peers.cluster();
        if (cluster == null) {
            return;
        }
        Outcome published = read(cluster.values(VALUES), OUTCOME, Outcome.class).orElse(Outcome.NONE);
        Outcome outcome = own.orElse(published);
        if (!outcome.equals(published.with(outcome.currentMs(), published.failure()))
                || Math.abs(outcome.currentMs() - published.currentMs()) >= REFRESH_MS) {
            cluster.put(VALUES, OUTCOME, write(outcome));
        }
    }

    ScheduleState state() {
        Cluster cluster = peers.cluster();
        Map<String, byte[]> values = cluster == null ? Map.of() : cluster.values(VALUES);
        SortedMap<Integer, Member> members = new TreeMap<>();
        SortedSet<Integer> live = new TreeSet<>(List.of(peers.self()));
        for (ClusterNode node : cluster == null ? List.<ClusterNode>of() : cluster.nodes()) {
            read(values, Integer.toString(node.id()), Member.class).ifPresent(member -> members.put(node.id(), member));
            if (node.live()) {
                live.add(node.id());
            }
        }
        members.compute(peers.self(), (_, _) -> self.orElse(null));
        return new ScheduleState(
                members,
                live,
                own.or(() -> read(values, OUTCOME, Outcome.class)).orElse(Outcome.NONE),
                since);
    }

    @Override
    public List<Finding> findings() {
        return state().findings(Instant.now());
    }

    @Override
    public void tell(Meters meters) {
        if (!state().members().isEmpty()) {
            meters.gauge(AGE, Tags.NONE, () -> state().age(Instant.now()).toMillis() / 1000.0);
            meters.gauge(GENERATIONS, Tags.NONE, () -> state().outcome().generations());
        }
    }

    private static <T> Optional<T> read(Map<String, byte[]> values, String name, Class<T> type) {
        byte[] value = values.get(name);
        try {
            return value == null ? Optional.empty() : Optional.of(ClusterSnapshot.JSON.readValue(value, type));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static byte[] write(Object value) {
        try {
            return ClusterSnapshot.JSON.writeValueAsBytes(value);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
