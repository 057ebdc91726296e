package io.millrace.streams.job;

import io.millrace.api.cluster.Cluster;
import io.millrace.api.cluster.ClusterNode;
import io.millrace.streams.shard.Shard;
import io.millrace.streams.shard.ShardAssignor;
import io.millrace.streams.shard.ShardAssignor.Demand;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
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

    /** The balanced assignment of each job that has not reached it yet, in the format of {@link #ASSIGNMENTS}. */
    private static final String TARGETS = "job-targets";

    /** For each node, one line {@code SHARD_NUMBER JOB_NAME} per incoming shard that it has warmed up. */
    private static final String READY = "job-ready-shards";
    /**
     * The kind of metadata value by which a node registers as a worker. The value is {@link #WORKER_MARKER}, followed
     * by one
     * line {@code SHARD_COUNT JOB_NAME} for each job defined in a file on that node.
     */
    private static final String WORKERS = "job-workers";

    private static final String WORKER_MARKER = "shares warm-up";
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

    /** The incoming shards that each run is ready for. A job has several runs if it starts several applications. */
    private final Map<IncomingShards, Readiness> ready = new ConcurrentHashMap<>();

    private record Readiness(String job, Set<Shard> shards) {}

    private volatile Runnable readinessListener = () -> {};

    /** Whether this node has run all jobs alone, and has not assigned shards since. */
    private volatile boolean ranAlone;

    /** @param id returns this node's id, or a negative number while the node is not in a cluster */
    ShardPlacement(Cluster cluster, IntSupplier id) {
        this.cluster = cluster;
        this.id = id;
    }

    int nodeId() {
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
        ranAlone = isLeader;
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
        return new TreeSet<>(cluster.workerNodes());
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
        put(READY, Integer.toString(nodeId()), readyShards());
        if (!cluster.has(LEADER_ROLE)) {
            return;
        }
        Map<String, Demand> demands = demands(restJobs);
        Map<String, List<Integer>> owners = nodeIds(ASSIGNMENTS);
        if (ranAlone) {
            // This node has the state of all jobs, so the other nodes must warm up before they take shards.
            demands.forEach((job, demand) -> owners.putIfAbsent(job, Collections.nCopies(demand.shards(), nodeId())));
        }
        Map<String, List<Integer>> previousTargets = new TreeMap<>(owners);
        previousTargets.putAll(nodeIds(TARGETS));
        Map<String, List<Integer>> targets = ShardAssignor.assign(previousTargets, withoutDraining(demands));
        targets.forEach((job, target) -> {
            List<Integer> next = ShardAssignor.move(
                    owners.getOrDefault(job, List.of()),
                    target,
                    demands.get(job),
                    number -> isReady(target.get(number), job, number));
            put(ASSIGNMENTS, job, format(next));
            put(TARGETS, job, next.equals(target) ? "" : format(target));
        });
        previousTargets.keySet().stream()
                .filter(job -> !targets.containsKey(job))
                .forEach(job -> {
                    put(ASSIGNMENTS, job, "");
                    put(TARGETS, job, "");
                });
        ranAlone = false;
    }

    /**
     * A draining node is the target only of shards that no other node can run. It remains an eligible owner, so its
     * shards keep running there until their targets have warmed up.
     */
    private Map<String, Demand> withoutDraining(Map<String, Demand> demands) {
        Set<Integer> draining = cluster.drainingNodes();
        Map<String, Demand> remaining = new HashMap<>(demands);
        remaining.replaceAll((_, demand) -> {
            Set<Integer> nodes = new TreeSet<>(demand.nodes());
            nodes.removeAll(draining);
            return nodes.isEmpty() ? demand : new Demand(demand.shards(), nodes);
        });
        return remaining;
    }

    private Map<String, List<Integer>> nodeIds(String kind) {
        Map<String, List<Integer>> nodeIds = new TreeMap<>();
        cluster.values(kind).forEach((job, nodes) -> nodeIds.put(job, parseNodeIds(nodes)));
        return nodeIds;
    }

    private static String format(List<Integer> nodeIds) {
        return nodeIds.stream().map(String::valueOf).collect(Collectors.joining(","));
    }

    /** Lists the shards that all runs of their job are ready for. */
    private String readyShards() {
        Map<String, Set<Shard>> byJob = new TreeMap<>();
        ready.values()
                .forEach(run -> byJob.computeIfAbsent(run.job(), _ -> new TreeSet<>(run.shards()))
                        .retainAll(run.shards()));
        return byJob.entrySet().stream()
                .flatMap(job -> job.getValue().stream().map(shard -> shard.number() + " " + job.getKey()))
                .collect(Collectors.joining("\n"));
    }

    /** A node of an older release does not warm up, and counts as ready. */
    private boolean isReady(int node, String job, int shard) {
        List<String> registration = lines(WORKERS, node);
        return !registration.contains(WORKER_MARKER) || lines(READY, node).contains(shard + " " + job);
    }

    private List<String> lines(String kind, int node) {
        byte[] value = cluster.values(kind).get(Integer.toString(node));
        return value == null ? List.of() : text(value).lines().toList();
    }

    /** Returns a view of the shards that are about to move to this node. */
    IncomingShards incomingShards(String job) {
        return new IncomingShards() {
            @Override
            public Set<Shard> get() {
                List<Integer> owners = parseNodeIds(cluster.values(ASSIGNMENTS).get(job));
                List<Integer> targets = parseNodeIds(cluster.values(TARGETS).get(job));
                int node = nodeId();
                return IntStream.range(0, owners.size() == targets.size() ? targets.size() : 0)
                        .filter(number -> targets.get(number) == node && owners.get(number) != node)
                        .mapToObj(number -> new Shard(number, targets.size()))
                        .collect(Collectors.toSet());
            }

            @Override
            public void setReady(Set<Shard> shards) {
                Readiness next = new Readiness(job, Set.copyOf(shards));
                if (!next.equals(ready.put(this, next))) {
                    readinessListener.run();
                }
            }

            @Override
            public void close() {
                ready.remove(this);
                readinessListener.run();
            }
        };
    }

    /** Sets the listener that must call {@link #registerAndAssign}, because this node is ready for other shards. */
    void onReadinessChange(Runnable listener) {
        readinessListener = listener;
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
