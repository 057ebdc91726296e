package io.millrace.streams.job;

import io.millrace.api.cluster.Cluster;
import io.millrace.api.cluster.ClusterNode;
import io.millrace.streams.shard.Shard;
import io.millrace.streams.shard.ShardAssignor;
import io.millrace.streams.shard.ShardAssignor.Demand;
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
final class ShardPlacement {

    static final String LEADER_ROLE = "streams";
    private static final String ASSIGNMENTS = "job-places";
    /**
     * The kind of metadata value by which a node registers as a worker. The value is {@link #WORKER_MARKER}, followed
     * by one
     * line {@code SHARD_COUNT JOB_NAME} for each job defined in a file on that node.
     */
    private static final String WORKERS = "job-workers";

    private static final String WORKER_MARKER = "shares";
    /** Six shards divide evenly among two, three or six nodes. Each shard commits its own transactions. */
    private static final int MIN_SHARDS = 6;

    /** How this node runs jobs: not at all, as the only node, or by assigned shards. */
    enum Mode {
        NONE,
        STANDALONE,
        SHARDED
    }

    private final Cluster cluster;
    private final IntSupplier id;
    /** The last known id of this node. */
    private final AtomicInteger lastNodeId = new AtomicInteger(-1);

    /** @param id returns this node's id, or a negative number while the node is not in a cluster */
    ShardPlacement(Cluster cluster, IntSupplier id) {
        this.cluster = cluster;
        this.id = id;
    }

    private int nodeId() {
        int current = id.getAsInt();
        return lastNodeId.updateAndGet(previous -> current < 0 ? previous : current);
    }

    /**
     * Returns the mode for the current cluster state. A node that loses contact keeps running its shards, so a brief
     * loss of its lease interrupts nothing. If other nodes take the shards over, they fence this node, which finds out
     * when it reconnects.
     */
    Mode mode(Mode previous) {
        boolean isLeader = cluster.has(LEADER_ROLE);
        if (previous == Mode.STANDALONE && cluster.nodes().size() == 1) {
            // Other nodes are about to join, or the only node that could take over the jobs has left.
            return Mode.STANDALONE;
        }
        if (cluster.isShared()) {
            return liveNodes().contains(nodeId()) ? Mode.SHARDED : previous;
        }
        return isLeader ? Mode.STANDALONE : Mode.NONE;
    }

    /** Explains why this node runs no jobs. */
    String idleReason() {
        ClusterNode holder = cluster.isShared() ? null : cluster.holder(LEADER_ROLE);
        return cluster.isShared()
                ? "this node cannot reach the cluster, so jobs run on the other nodes"
                : holder == null ? "no node runs jobs yet" : "jobs run on node " + holder.id();
    }

    private Set<Integer> liveNodes() {
        return cluster.nodes().stream()
                .filter(ClusterNode::live)
                .map(ClusterNode::id)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /**
     * Returns the job's shards that are assigned to this node, or empty if the job has no assignment yet.
     *
     * @param sharded whether the job can be split into shards; otherwise one node runs all of it
     */
    Optional<Set<Shard>> assignedShards(String job, boolean sharded) {
        List<Integer> nodes = parseNodeIds(cluster.values(ASSIGNMENTS).get(job));
        int node = nodeId();
        if (nodes.isEmpty()) {
            return Optional.empty();
        }
        if (!sharded) {
            return Optional.of(nodes.getFirst() == node ? Set.of(Shard.ALL) : Set.of());
        }
        return Optional.of(IntStream.range(0, nodes.size())
                .filter(number -> nodes.get(number) == node)
                .mapToObj(number -> new Shard(number, nodes.size()))
                .collect(Collectors.toCollection(TreeSet::new)));
    }

    private static List<Integer> parseNodeIds(byte[] value) {
        return value == null
                ? List.of()
                : Arrays.stream(text(value).split(",")).map(Integer::valueOf).toList();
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
    void registerAndAssign(Collection<JobSpec> restJobs, Collection<Job> jobs) {
        if (!cluster.isShared() || nodeId() < 0) {
            return;
        }
        put(
                WORKERS,
                Integer.toString(nodeId()),
                jobs.stream()
                        .filter(Job::isFromFile)
                        .map(Job::spec)
                        .map(spec -> "\n" + shardCount(spec) + " " + spec.name())
                        .collect(Collectors.joining("", WORKER_MARKER, "")));
        if (!cluster.has(LEADER_ROLE)) {
            return;
        }
        Map<String, List<Integer>> previous = new TreeMap<>();
        cluster.values(ASSIGNMENTS).forEach((job, nodes) -> previous.put(job, parseNodeIds(nodes)));
        Map<String, List<Integer>> next = ShardAssignor.assign(previous, demands(restJobs));
        next.forEach((job, nodes) ->
                put(ASSIGNMENTS, job, nodes.stream().map(String::valueOf).collect(Collectors.joining(","))));
        previous.keySet().stream().filter(job -> !next.containsKey(job)).forEach(job -> put(ASSIGNMENTS, job, ""));
    }

    /**
     * A job defined in a file runs on the nodes that have the file. A job created through the REST API runs on all
     * nodes except those where a file defines a job of the same name.
     */
    private Map<String, Demand> demands(Collection<JobSpec> restJobs) {
        Set<Integer> live = liveNodes();
        Map<String, byte[]> workers = cluster.values(WORKERS);
        // In a mixed-version cluster, nodes of older releases do not register and cannot run shards.
        live.removeIf(node -> !workers.containsKey(Integer.toString(node)));
        Map<String, Demand> demands = new HashMap<>();
        workers.forEach((node, files) -> {
            if (live.contains(Integer.valueOf(node))) {
                text(files)
                        .lines()
                        .skip(1)
                        .map(line -> line.split(" ", 2))
                        .forEach(job -> demands.merge(
                                job[1],
                                new Demand(Integer.parseInt(job[0]), Set.of(Integer.valueOf(node))),
                                ShardPlacement::merge));
            }
        });
        for (JobSpec spec : restJobs) {
            Set<Integer> nodes = new TreeSet<>(live);
            nodes.removeAll(
                    demands.containsKey(spec.name()) ? demands.get(spec.name()).nodes() : Set.of());
            if (!nodes.isEmpty()) {
                demands.put(spec.name(), new Demand(shardCount(spec), nodes));
            }
        }
        return demands;
    }

    private static Demand merge(Demand one, Demand other) {
        Set<Integer> nodes = new TreeSet<>(one.nodes());
        nodes.addAll(other.nodes());
        return new Demand(Math.max(one.shards(), other.shards()), nodes);
    }

    /** Returns the job's shard count, which is at least its number of threads. */
    private static int shardCount(JobSpec spec) {
        String threads = spec.config().getOrDefault("num.stream.threads", "1").strip();
        return threads.matches("\\d{1,2}") ? Math.max(MIN_SHARDS, Math.min(64, Integer.parseInt(threads))) : MIN_SHARDS;
    }

    /** Writes the value if it has changed. An empty value deletes the entry. */
    private void put(String kind, String name, String value) {
        byte[] stored = cluster.values(kind).get(name);
        if (!value.equals(stored == null ? "" : text(stored))) {
            cluster.put(kind, name, value.isEmpty() ? null : bytes(value));
        }
    }
}
