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
 * Which node does what of the jobs. The node that has the duty decides it from who is there, and all know it as values of the cluster: for each job the ids of
 * its shares' nodes, with commas. Thread-safe.
 */
final class Placement {

    static final String DUTY = "streams";
    private static final String PLACES = "job-places";
    /** Kind of the values by which nodes tell that they do shares: the word, and {@code SHARES NAME} in a line for each job that a file asks for there. */
    private static final String WORKERS = "job-workers";
    private static final String WORD = "shares";
    /** Enough for an even spread over two, three and six nodes; each commits for itself. */
    private static final int SHARES = 6;

    /** What a node does of the jobs. */
    enum Part { NOTHING, ALL, SHARES }

    private final Cluster cluster;
    private final IntSupplier id;
    /** The last that is known. */
    private final AtomicInteger self = new AtomicInteger(-1);

    /** @param id this node's; negative while it is in no cluster */
    Placement(Cluster cluster, IntSupplier id) {
        this.cluster = cluster;
        this.id = id;
    }

    private int self() {
        int now = id.getAsInt();
        return self.updateAndGet(before -> now < 0 ? before : now);
    }

    /**
     * Who does shares and is cut off goes on: if others take them over, they fence it, and it learns that when it is back. So a moment without a lease costs
     * nothing.
     */
    Part part(Part before) {
        boolean has = cluster.has(DUTY);
        if (before == Part.ALL && cluster.nodes().size() == 1) {
            // Others are about to join, or the only one that could take its jobs over has gone.
            return Part.ALL;
        }
        if (cluster.isShared()) {
            return live().contains(self()) ? Part.SHARES : before;
        }
        return has ? Part.ALL : Part.NOTHING;
    }

    /** Why nothing is done here. */
    String elsewhere() {
        ClusterNode holder = cluster.isShared() ? null : cluster.holder(DUTY);
        return cluster.isShared() ? "this node does not reach the others, so that jobs run on those" : holder == null ? "jobs run on no node yet"
                : "jobs run on node " + holder.id();
    }

    private Set<Integer> live() {
        return cluster.nodes().stream().filter(ClusterNode::live).map(ClusterNode::id).collect(Collectors.toCollection(TreeSet::new));
    }

    /** @param divided whether nodes do parts of the job; else one of them does it; @return empty if it is not decided yet */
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
     * Tells the others that this node does shares and, if that is for this node to do, gives every share to a node.
     *
     * @param made known to all nodes
     * @param jobs of this node
     * @throws RuntimeException if the nodes cannot agree on it now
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

    /** A job of a file is done where that file is, and one that was made through REST everywhere but where a file has its name. */
    private Map<String, Wish> wishes(Collection<JobSpec> made) {
        Set<Integer> live = live();
        Map<String, byte[]> workers = cluster.values(WORKERS);
        // Of several releases, only the newer ones do shares.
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

    /** At least as many as the job is to have threads. */
    private static int shares(JobSpec spec) {
        String threads = spec.config().getOrDefault("num.stream.threads", "1").strip();
        return threads.matches("\\d{1,2}") ? Math.max(SHARES, Math.min(64, Integer.parseInt(threads))) : SHARES;
    }

    /** Only what is new. */
    private void put(String kind, String name, String value) {
        byte[] known = cluster.values(kind).get(name);
        if (!value.equals(known == null ? "" : text(known))) {
            cluster.put(kind, name, value.isEmpty() ? null : bytes(value));
        }
    }
}
