package io.millrace.streams.place;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * A sticky assignor of job shards to nodes. It spreads each job's shards evenly, and moves a shard only to restore the
 * balance or because its node has left. A job with few partitions has tasks only in its first shards, so shards with the
 * same number are also balanced across jobs.
 */
public final class Places {

    private static final int NOBODY = -1;

    /**
     * The shard count of a job and the nodes that can run it.
     *
     * @param nodes the ids of the eligible nodes
     */
    public record Wish(int shares, Set<Integer> nodes) {}

    private final Map<String, List<Integer>> places = new TreeMap<>();
    /** For each node and shard number, how many such shards the node has across all jobs. */
    private final Map<Integer, Map<Integer, Integer>> numbers = new HashMap<>();

    private Places() {}

    /**
     * @param previous the previous assignment: for each job, the node of each shard
     * @param demands  the demand of each job
     * @return the new assignment, without the jobs that have no eligible node
     */
    public static Map<String, List<Integer>> of(Map<String, List<Integer>> before, Map<String, Wish> wishes) {
        Places next = new Places();
        Map<String, Wish> possible = new TreeMap<>(wishes);
        possible.values().removeIf(wish -> wish.nodes().isEmpty());
        possible.forEach((job, wish) -> next.keep(job, before.getOrDefault(job, List.of()), wish));
        possible.forEach(next::level);
        return next.places;
    }

    private void keep(String job, List<Integer> before, Wish wish) {
        List<Integer> nodes = new ArrayList<>(Collections.nCopies(wish.shares(), NOBODY));
        places.put(job, nodes);
        for (int number = 0; before.size() == wish.shares() && number < before.size(); number++) {
            if (wish.nodes().contains(before.get(number))) {
                give(nodes, number, before.get(number));
            }
        }
    }

    private void give(List<Integer> nodes, int number, int node) {
        count(nodes.set(number, node), number, -1);
        count(node, number, 1);
    }

    private void count(int node, int number, int more) {
        numbers.computeIfAbsent(node, _ -> new HashMap<>()).merge(number, more, Integer::sum);
    }

    private int count(int node, int number) {
        return numbers.getOrDefault(node, Map.of()).getOrDefault(number, 0);
    }

    private void level(String job, Wish wish) {
        List<Integer> nodes = places.get(job);
        Set<Integer> able = new TreeSet<>(wish.nodes());
        for (int number = 0; number < nodes.size(); number++) {
            if (nodes.get(number) == NOBODY) {
                give(nodes, number, idlest(nodes, able, number));
            }
        }
        while (true) {
            int most = able.stream().max(Comparator.comparingInt(node -> Collections.frequency(nodes, node))).orElseThrow();
            int least = able.stream().min(Comparator.comparingInt(node -> Collections.frequency(nodes, node))).orElseThrow();
            if (Collections.frequency(nodes, most) - Collections.frequency(nodes, least) < 2) {
                return;
            }
            int moved = NOBODY;
            for (int number = 0; number < nodes.size(); number++) {
                if (nodes.get(number) == most && (moved == NOBODY || count(most, number) - count(least, number) > count(most, moved) - count(least, moved))) {
                    moved = number;
                }
            }
            give(nodes, moved, least);
        }
    }

    private int idlest(List<Integer> nodes, Set<Integer> able, int number) {
        return able.stream().min(Comparator.<Integer>comparingInt(node -> Collections.frequency(nodes, node)).thenComparingInt(node -> count(node, number)))
                .orElseThrow();
    }
}
