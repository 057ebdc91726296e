package io.millrace.broker.cluster;

import io.millrace.api.health.Obstacle;
import io.millrace.broker.cluster.SeedState.Empty;
import io.millrace.broker.cluster.SeedState.Joinable;
import io.millrace.broker.cluster.SeedState.Leaderless;
import io.millrace.broker.cluster.SeedState.Unreachable;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * Decides whether an empty node with a seed list founds a cluster, joins one, or waits. It has no thread, clock or
 * socket: the caller asks all seeds for their state, in rounds that do not overlap.
 *
 * <p>Only the first seed founds, and only after two successive rounds in which every seed was empty, had the same list,
 * and gave the same token. One round is not enough, because a cluster could move from a seed that has not been asked
 * yet to one that has. Equal tokens prove that all seeds were empty at one instant, between the rounds.
 *
 * <p>No seed can join an earlier cluster after that instant, provided that the caller acts on {@link Join} in this
 * order: stop reporting the token, run another round, and join what {@link #locate} finds in it.
 */
final class Founding {

    sealed interface Step {}

    /** This node creates the cluster. */
    record Found() implements Step {}

    /** @param member the state of a seed that belongs to the cluster */
    record Join(Joinable member) implements Step {}

    record Wait(Obstacle reason) implements Step {}

    private final List<String> seeds;
    private final String token;
    /** The seeds' tokens in the last round; empty unless that round allowed founding. */
    private Map<String, String> confirmed = Map.of();

    private OptionalInt position = OptionalInt.empty();

    /**
     * @param seeds sorted
     * @param token this node's {@link Empty#token}, by which it finds itself in the list under any name
     */
    Founding(List<String> seeds, String token) {
        this.seeds = List.copyOf(seeds);
        this.token = token;
    }

    /** @param round the state of every seed */
    Step next(SortedMap<String, SeedState> round) {
        IntStream.range(0, seeds.size())
                .filter(index -> round.get(seeds.get(index)) instanceof Empty empty
                        && empty.token().equals(token))
                .findFirst()
                .ifPresent(index -> position = OptionalInt.of(index));
        Map<String, String> previous = confirmed;
        confirmed = Map.of();
        if (round.values().stream().anyMatch(state -> state instanceof Joinable || state instanceof Leaderless)) {
            return locate(round);
        }
        Optional<Obstacle> obstacle = unreachable(round).or(() -> objection(round));
        if (obstacle.isPresent()) {
            return new Wait(obstacle.get());
        }
        if (position.orElse(-1) != 0) {
            return new Wait(new Obstacle(
                    "the first seed node has not created the cluster yet",
                    "all seed nodes are empty, and " + seeds.getFirst()
                            + " creates the cluster once it reaches them all; see its log if this lasts"));
        }
        Map<String, String> tokens = new HashMap<>();
        round.forEach((seed, state) -> tokens.put(seed, ((Empty) state).token()));
        confirmed = tokens;
        return tokens.equals(previous) && token.equals(tokens.get(seeds.getFirst()))
                ? new Found()
                : new Wait(Obstacle.of("the seed nodes are confirming that they are empty"));
    }

    /** Returns this node's index in the seed list; empty if it has not found itself there. */
    OptionalInt position() {
        return position;
    }

    /** Finds the cluster to join. Never returns {@link Found}. */
    static Step locate(SortedMap<String, SeedState> round) {
        SortedMap<String, String> seedByCluster = new TreeMap<>();
        round.forEach((seed, state) -> {
            if (state instanceof Joinable member && !member.clusterId().isEmpty()) {
                seedByCluster.putIfAbsent(member.clusterId(), seed);
            } else if (state instanceof Leaderless member) {
                seedByCluster.putIfAbsent(member.clusterId(), seed);
            }
        });
        if (seedByCluster.size() > 1) {
            List<String> members = new ArrayList<>();
            seedByCluster.forEach((cluster, seed) -> members.add(seed + " belongs to cluster " + cluster));
            return new Wait(new Obstacle(
                    "the seed nodes belong to different clusters",
                    String.join(", and ", members) + "; list only the nodes of one cluster in --join"));
        }
        for (SeedState state : round.values()) {
            if (state instanceof Joinable member) {
                return new Join(member);
            }
        }
        for (Map.Entry<String, SeedState> seed : round.entrySet()) {
            if (seed.getValue() instanceof Leaderless member) {
                return new Wait(new Obstacle(
                        "the cluster's metadata quorum has no leader",
                        seed.getKey() + " belongs to cluster " + member.clusterId()
                                + ", whose metadata quorum has no leader: " + member.diagnosis()));
            }
        }
        return new Wait(unreachable(round).orElse(Obstacle.of("no seed node belongs to a cluster")));
    }

    private static Optional<Obstacle> unreachable(SortedMap<String, SeedState> round) {
        List<String> missing = new ArrayList<>();
        round.forEach((seed, state) -> {
            if (state instanceof Unreachable unreachable) {
                missing.add(seed + " (" + unreachable.reason() + ")");
            }
        });
        return missing.isEmpty()
                ? Optional.empty()
                : Optional.of(new Obstacle(
                        "no response from " + missing.size() + " of " + round.size() + " seed nodes",
                        "no response from " + String.join(", ", missing)
                                + "; a new cluster needs all seed nodes, an existing one a majority of its voters"));
    }

    /** Returns why a cluster must not be founded although all seeds are empty. */
    private Optional<Obstacle> objection(SortedMap<String, SeedState> round) {
        Map<String, String> seedByToken = new HashMap<>();
        for (String seed : seeds) {
            Empty empty = (Empty) round.get(seed);
            if (!empty.seeds().equals(seeds)) {
                return Optional.of(new Obstacle(
                        "the seed nodes have different seed lists",
                        seed + " has the seed list " + String.join(",", empty.seeds()) + ", but this node has "
                                + String.join(",", seeds) + "; give all nodes the same --join"));
            }
            String alias = seedByToken.put(empty.token(), seed);
            if (alias != null) {
                return Optional.of(new Obstacle(
                        "two seed addresses lead to the same node",
                        alias + " and " + seed + " are the same node; list each node once in --join"));
            }
            if (!empty.claimedBy().isEmpty()) {
                return Optional.of(new Obstacle(
                        "all seed nodes are empty, but a node of an existing cluster is looking for them",
                        "all seed nodes are empty, but " + empty.claimedBy()
                                + " belongs to a cluster and is looking for a member at " + seed
                                + "; add it to --join to rejoin that cluster, or stop it to create a new one"));
            }
        }
        return Optional.empty();
    }
}
