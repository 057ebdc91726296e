package io.millrace.streams.shard;

import io.millrace.api.cluster.SharedWork.Part;
import io.millrace.api.cluster.StickyAssignor;
import io.millrace.api.cluster.StickyAssignor.Holder;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/**
 * Applies the {@link StickyAssignor} to each job's shards, so that every job is spread evenly. A job with few partitions
 * has tasks only in its first shards, so shards with the same number are also balanced across jobs.
 */
public final class ShardAssignor {

    private static final int UNASSIGNED = -1;

    /**
     * The shard count of a job and the nodes that can run it.
     *
     * @param nodes the ids of the eligible nodes
     */
    public record Demand(int shards, Set<Integer> nodes) {}

    private final Map<String, List<Integer>> assignment = new TreeMap<>();
    /** For each node and shard number, how many such shards the node has across all jobs. */
    private final Map<Integer, Map<Integer, Integer>> shardCounts = new HashMap<>();

    private ShardAssignor() {}

    /**
     * @param previous the previous assignment: for each job, the node of each shard
     * @param demands  the demand of each job
     * @return the new assignment, without the jobs that have no eligible node
     */
    public static Map<String, List<Integer>> assign(Map<String, List<Integer>> previous, Map<String, Demand> demands) {
        ShardAssignor assignor = new ShardAssignor();
        Map<String, Demand> assignable = new TreeMap<>(demands);
        assignable.values().removeIf(demand -> demand.nodes().isEmpty());
        assignable.forEach(
                (job, demand) -> assignor.retainPrevious(job, previous.getOrDefault(job, List.of()), demand));
        assignable.forEach(assignor::balance);
        return assignor.assignment;
    }

    /**
     * Moves a job's shards towards their target assignment. A shard stays with an eligible owner until its target is
     * ready for it.
     *
     * @param owners  the current node of each shard
     * @param targets the job's part of the result of {@link #assign}
     * @param isReady whether the target of the shard with that number has warmed up its state
     * @return the next node of each shard
     */
    public static List<Integer> move(List<Integer> owners, List<Integer> targets, Demand demand, IntPredicate isReady) {
        if (owners.size() != targets.size()) {
            return targets;
        }
        return IntStream.range(0, targets.size())
                .mapToObj(number -> demand.nodes().contains(owners.get(number)) && !isReady.test(number)
                        ? owners.get(number)
                        : targets.get(number))
                .toList();
    }

    private void retainPrevious(String job, List<Integer> previous, Demand demand) {
        List<Integer> nodes = new ArrayList<>(Collections.nCopies(demand.shards(), UNASSIGNED));
        assignment.put(job, nodes);
        for (int number = 0; previous.size() == demand.shards() && number < previous.size(); number++) {
            if (demand.nodes().contains(previous.get(number))) {
                assignShard(nodes, number, previous.get(number));
            }
        }
    }

    private void assignShard(List<Integer> nodes, int number, int node) {
        count(nodes.set(number, node), number, -1);
        count(node, number, 1);
    }

    private void count(int node, int number, int delta) {
        shardCounts.computeIfAbsent(node, _ -> new HashMap<>()).merge(number, delta, Integer::sum);
    }

    private int count(int node, int number) {
        return shardCounts.getOrDefault(node, Map.of()).getOrDefault(number, 0);
    }

    private void balance(String job, Demand demand) {
        List<Integer> nodes = assignment.get(job);
        Set<Part> plan = new HashSet<>();
        Map<Integer, Set<Part>> shards = new HashMap<>();
        demand.nodes().forEach(node -> shards.put(node, new HashSet<>()));
        for (int number = 0; number < nodes.size(); number++) {
            Part shard = new Part(job, 0, number);
            plan.add(shard);
            if (nodes.get(number) != UNASSIGNED) {
                shards.get(nodes.get(number)).add(shard);
            }
        }
        // The first round revokes shards and the second assigns them. The actual hand-over is left to move().
        assignRound(plan, assignRound(plan, shards))
                .forEach((node, owned) -> owned.forEach(shard -> assignShard(nodes, shard.number(), node)));
    }

    private Map<Integer, Set<Part>> assignRound(Set<Part> plan, Map<Integer, Set<Part>> shards) {
        Map<Integer, Holder> holders = new HashMap<>();
        shards.forEach((node, owned) -> holders.put(node, new Holder(true, owned, Set.of())));
        return StickyAssignor.assign(plan, holders, (node, shard) -> count(node, shard.number()));
    }
}
