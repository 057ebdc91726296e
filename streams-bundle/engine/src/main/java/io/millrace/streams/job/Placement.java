package io.millrace.streams.job;

import io.millrace.api.cluster.Cluster;
import io.millrace.api.cluster.ClusterNode;
import io.millrace.streams.place.Places.Wish;
import io.millrace.streams.place.Places;
import io.millrace.streams.place.Share;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Decides which node runs which shard of each job. The node with the leader role assigns the shards to the live nodes.
 * It stores the assignment in the cluster metadata: for each job, the comma-separated node ids of its shards.
 * Thread-safe.
 */
final class Placement {

    static final String DUTY = "streams";
    private static final String PLACES = "job-places";
    /**
     * The kind of metadata value by which a node registers as a worker. The value is {@link #WORD}, followed by one
     * line {@code SHARD_COUNT JOB_NAME} for each job defined in a file on that node.
     */
    private static final String WORKERS = "job-workers";
    private static final String WORD = "shares";
    /** Six shards divide evenly among two, three or six nodes. Each shard commits its own transactions. */
    private static final int SHARES = 6;

    /** How this node runs jobs: not at all, as the only node, or by assigned shards. */
    enum Part { NOTHING, ALL, SHARES }

    private final Cluster cluster;
    private final IntSupplier id;
    /** The last known id of this node. */
    private final AtomicInteger self = new AtomicInteger(-1);

    /** @param id returns this node's id, or a negative number while the node is not in a cluster */
    Placement(Cluster cluster, IntSupplier id) {
        this.cluster = cluster;
        this.id = id;
    }

    private int self() {
        int now = id.getAsInt();
        return self.updateAndGet(before -> now < 0 ? before : now);
    }

    /**
     * Returns the mode for the current cluster state. A node that loses contact keeps running its shards, so a brief
     * loss of its lease interrupts nothing. If other nodes take the shards over, they fence this node, which finds out
     * when it reconnects.
     */
    Part part(Part before) {
        boolean has = cluster.has(DUTY);
        if (before == Part.ALL && cluster.nodes().size() == 1) {
            // Other nodes are about to join, or the only node that could take over the jobs has left.
            return Part.ALL;
        }
        if (cluster.isShared()) {
            return live().contains(self()) ? Part.SHARES : before;
        }
        return has ? Part.ALL : Part.NOTHING;
    }

    /** Explains why this node runs no jobs. */
    String elsewhere() {
        ClusterNode holder = cluster.isShared() ? null : cluster.holder(DUTY);
        return cluster.isShared() ? "this node cannot reach the cluster, so jobs run on the other nodes" : holder == null ? "no node runs jobs yet"
                : "jobs run on node " + holder.id();
    }

    private Set<Integer> live() {
        return cluster.nodes().stream().filter(ClusterNode::live).map(ClusterNode::id).collect(Collectors.toCollection(TreeSet::new));
    }

    /**
     * Returns the job's shards that are assigned to this node, or empty if the job has no assignment yet.
     *
     * @param sharded whether the job can be split into shards; otherwise one node runs all of it
     */
    Optional<Set<Share>> own(String job, boolean divided) {
        List<Integer> nodes = read(cluster.values(PLACES).get(job));
        int node = self();
        if (nodes.isEmpty()) {
            return Optional.empty();
        }
        if (!divided) {
            return Optional.of(nodes.getFirst() == node ? Set.of(Share.ALL) : Set.of());
        }
        return Optional.of(IntStream.range(0, nodes.size()).filter(number -> nodes.get(number) == node).mapToObj(number -> new Share(number, nodes.size()))
                .collect(Collectors.toCollection(TreeSet::new)));
    }

    private static List<Integer> read(byte[] value) {
        return value == null ? List.of() : Arrays.stream(text(value).split(",")).map(Integer::valueOf).toList();
    }

    private static String text(byte[] value) {
        return new String(value, StandardCharsets.UTF_8);
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    /**
     * Registers this node as a worker. If this node has the leader role, also assigns every shard to a node.
     *
     * @param restJobs the jobs created through the REST API, which all nodes know
     * @param jobs     the jobs of this node
     * @throws RuntimeException if the cluster metadata cannot be updated now
     */
    void decide(Collection<JobSpec> made, Collection<Job> jobs) {
        if (!cluster.isShared() || self() < 0) {
            return;
        }
        put(WORKERS, Integer.toString(self()), jobs.stream().filter(Job::isFromFile).map(Job::spec).map(spec -> "\n" + shares(spec) + " " + spec.name())
                .collect(Collectors.joining("", WORD, "")));
        if (!cluster.has(DUTY)) {
            return;
        }
        Map<String, List<Integer>> before = new TreeMap<>();
        cluster.values(PLACES).forEach((job, nodes) -> before.put(job, read(nodes)));
        Map<String, List<Integer>> next = Places.of(before, wishes(made));
        next.forEach((job, nodes) -> put(PLACES, job, nodes.stream().map(String::valueOf).collect(Collectors.joining(","))));
        before.keySet().stream().filter(job -> !next.containsKey(job)).forEach(job -> put(PLACES, job, ""));
    }

    /**
     * A job defined in a file runs on the nodes that have the file. A job created through the REST API runs on all
     * nodes except those where a file defines a job of the same name.
     */
    private Map<String, Wish> wishes(Collection<JobSpec> made) {
        Set<Integer> live = live();
        Map<String, byte[]> workers = cluster.values(WORKERS);
        // In a mixed-version cluster, nodes of older releases do not register and cannot run shards.
        live.removeIf(node -> !workers.containsKey(Integer.toString(node)));
        Map<String, Wish> wishes = new HashMap<>();
        workers.forEach((node, files) -> {
            if (live.contains(Integer.valueOf(node))) {
                text(files).lines().skip(1).map(line -> line.split(" ", 2)).forEach(job -> wishes.merge(job[1], new Wish(Integer.parseInt(job[0]), Set.of(Integer.valueOf(node))),
                        Placement::both));
            }
        });
        for (JobSpec spec : made) {
            Set<Integer> nodes = new TreeSet<>(live);
            nodes.removeAll(wishes.containsKey(spec.name()) ? wishes.get(spec.name()).nodes() : Set.of());
            if (!nodes.isEmpty()) {
                wishes.put(spec.name(), new Wish(shares(spec), nodes));
            }
        }
        return wishes;
    }

    private static Wish both(Wish one, Wish other) {
        Set<Integer> nodes = new TreeSet<>(one.nodes());
        nodes.addAll(other.nodes());
        return new Wish(Math.max(one.shares(), other.shares()), nodes);
    }

    /** Returns the job's shard count, which is at least its number of threads. */
    private static int shares(JobSpec spec) {
        String threads = spec.config().getOrDefault("num.stream.threads", "1").strip();
        return threads.matches("\\d{1,2}") ? Math.max(SHARES, Math.min(64, Integer.parseInt(threads))) : SHARES;
    }

    /** Writes the value if it has changed. An empty value deletes the entry. */
    private void put(String kind, String name, String value) {
        byte[] known = cluster.values(kind).get(name);
        if (!value.equals(known == null ? "" : text(known))) {
            cluster.put(kind, name, value.isEmpty() ? null : bytes(value));
        }
    }
}
