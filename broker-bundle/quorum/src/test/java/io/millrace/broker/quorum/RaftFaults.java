package io.millrace.broker.quorum;

import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;

/** Injects node and network faults, and plays an operator who keeps requesting membership changes. */
final class RaftFaults {

    private final RaftSimulation cluster;
    private final boolean[][] cuts;
    private final int lossPercent;
    private final int latePercent;
    private final int pace;
    /** How often a fault targets the leader. */
    private final int leadersPercent;
    /** By node: true for a voter, false for a learner, absent for a node to remove. */
    private final Map<Integer, Boolean> wished = new HashMap<>();
    private long lastChange;
    private boolean isDiskLost;
    private boolean isOver;

    RaftFaults(RaftSimulation cluster) {
        this.cluster = cluster;
        int nodes = cluster.members.size();
        this.cuts = new boolean[nodes][nodes];
        this.lossPercent = cluster.random.nextInt(3) * 8;
        this.latePercent = cluster.random.nextInt(3) * 8;
        this.pace = 100 + cluster.random.nextInt(900);
        this.leadersPercent = cluster.random.nextInt(3) * 40;
        for (int node = 0; node < nodes; node++) {
            wished.put(node, node == 0 || cluster.random.nextInt(5) > 0);
        }
    }

    void start() {
        cluster.in(cluster.random.nextInt(2_000), this::strike);
        cluster.in(100, this::operate);
    }

    void end() {
        isOver = true;
        for (boolean[] from : cuts) {
            Arrays.fill(from, false);
        }
        cluster.members.forEach(SimulatedMember::start);
        cluster.members.forEach(member -> member.pause(0));
        for (int node = 0; node < cuts.length; node++) {
            wished.putIfAbsent(node, true);
        }
        if (!wished.containsValue(true)) {
            wished.put(0, true);
        }
    }

    int copies(int from, int to) {
        if (cuts[from][to] || !isOver && cluster.random.nextInt(100) < lossPercent) {
            return 0;
        }
        return !isOver && cluster.random.nextInt(20) == 0 ? 2 : 1;
    }

    long delay() {
        return !isOver && cluster.random.nextInt(100) < latePercent ? cluster.random.nextInt(1_000) : 1 + cluster.random.nextInt(5);
    }

    private SimulatedMember any() {
        return cluster.members.get(cluster.random.nextInt(cluster.members.size()));
    }

    private SimulatedMember victim() {
        boolean isLeader = cluster.random.nextInt(100) < leadersPercent;
        return cluster.members.stream().filter(member -> isLeader && member.raft() != null && member.raft().leadership().isPresent()).findAny().orElseGet(this::any);
    }

    private void strike() {
        if (isOver) {
            return;
        }
        SimulatedMember victim = victim();
        switch (cluster.random.nextInt(11)) {
            case 0, 1, 2 -> {
                victim.crash(cluster.random.nextBoolean());
                cluster.in(cluster.random.nextInt(cluster.random.nextInt(3) == 0 ? 20 : 1_500), victim::start);
            }
            case 3 -> {
                cluster.trace(null, "all nodes lose power");
                cluster.members.forEach(member -> member.crash(true));
                cluster.members.forEach(member -> cluster.in(cluster.random.nextInt(500), member::start));
            }
            case 4 -> victim.pause(cluster.random.nextInt(1_500));
            case 5, 6 -> cut(victim.self.node(), any().self.node());
            case 7 -> {
                for (int node = 0; node < cuts.length; node++) {
                    cut(victim.self.node(), node);
                    cut(node, victim.self.node());
                }
            }
            case 8 -> loseDisk(victim);
            case 9 -> victim.failNextWrite();
            default -> change(victim.self.node());
        }
        cluster.in(cluster.random.nextInt(2 * pace), this::strike);
    }

    private void cut(int from, int to) {
        cuts[from][to] = from != to;
        cluster.in(cluster.random.nextInt(2_000), () -> cuts[from][to] = false);
    }

    private void change(int node) {
        // After one disk is lost, all other members are needed.
        if (!isDiskLost) {
            lastChange = cluster.now();
            if (wished.remove(node) == null) {
                wished.put(node, cluster.random.nextInt(3) > 0);
            } else if (cluster.random.nextInt(3) == 0) {
                wished.put(node, false);
            }
        }
    }

    /** Loses at most one disk, and only when the other members suffice; Raft guarantees no more. */
    private void loseDisk(SimulatedMember victim) {
        Members all = cluster.members.getFirst().raft() == null ? Members.NONE : cluster.members.getFirst().raft().log().members();
        // A request to remove another member may still be in flight.
        if (isDiskLost || cluster.damage.isPlanned() || cluster.now() < lastChange + 3_000 || all.voters().size() < 3 || !isAsWished() || cluster.members.stream().anyMatch(member -> member.raft() == null
                || !member.raft().log().members().equals(all) || member.raft().committed() < member.raft().log().membersSince())) {
            return;
        }
        isDiskLost = true;
        victim.crash(true);
        int node = victim.self.node();
        Member next = cluster.defect == RaftDefect.LOSS_NOT_TOLD ? victim.self : cluster.member(node);
        cluster.trace(victim, "has lost its disk");
        cluster.members.set(node, new SimulatedMember(next, cluster, new SimulatedDisk()));
        cluster.in(cluster.random.nextInt(500), () -> cluster.members.get(node).start());
    }

    private void operate() {
        SimulatedMember asked = any();
        if (asked.raft() != null) {
            for (int node = 0; node < cuts.length; node++) {
                Member member = cluster.members.get(node).self;
                Boolean votes = wished.get(node);
                if (votes == null) {
                    asked.ask(new Message.Remove(node));
                } else if (!votes && asked.raft().log().members().nodeVotes(node)) {
                    asked.ask(new Message.Demote(node));
                } else if (!asked.raft().log().members().have(member.voting(votes))) {
                    asked.ask(new Message.Admit(member.voting(votes)));
                }
            }
        }
        cluster.in(100, this::operate);
    }

    /** Returns whether a leader has the desired configuration. */
    boolean isAsWished() {
        return cluster.members.stream().filter(member -> member.raft() != null && member.raft().leadership().isPresent())
                .anyMatch(leader -> cluster.members.stream().allMatch(member -> {
                    Boolean votes = wished.get(member.self.node());
                    Members members = leader.raft().log().members();
                    return votes == null ? !members.haveNode(member.self.node()) : members.have(member.self.voting(votes)) && members.votes(member.self.id()) == votes;
                }));
    }
}
