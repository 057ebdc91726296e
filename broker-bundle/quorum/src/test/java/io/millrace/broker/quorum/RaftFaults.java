package io.millrace.broker.quorum;

import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;

/** Injects node and network faults, and plays an operator who keeps requesting membership changes. */
final class RaftFaults {

    private final RaftSimulation cluster;
    private final boolean[][] partitioned;
    private final int lossPercent;
    private final int delayPercent;
    private final int meanFaultInterval;
    /** How often a fault targets the leader. */
    private final int leadersPercent;
    /** By node: true for a voter, false for a learner, absent for a node to remove. */
    private final Map<Integer, Boolean> desired = new HashMap<>();

    private long lastChange;
    private boolean isDiskLost;
    private boolean isStopped;

    RaftFaults(RaftSimulation cluster) {
        this.cluster = cluster;
        int nodes = cluster.members.size();
        this.partitioned = new boolean[nodes][nodes];
        this.lossPercent = cluster.random.nextInt(3) * 8;
        this.delayPercent = cluster.random.nextInt(3) * 8;
        this.meanFaultInterval = 100 + cluster.random.nextInt(900);
        this.leadersPercent = cluster.random.nextInt(3) * 40;
        for (int node = 0; node < nodes; node++) {
            desired.put(node, node == 0 || cluster.random.nextInt(5) > 0);
        }
    }

    void start() {
        cluster.schedule(cluster.random.nextInt(2_000), this::injectFault);
        cluster.schedule(100, this::requestDesiredMembers);
    }

    void stop() {
        isStopped = true;
        for (boolean[] from : partitioned) {
            Arrays.fill(from, false);
        }
        cluster.members.forEach(SimulatedMember::start);
        cluster.members.forEach(member -> member.pause(0));
        for (int node = 0; node < partitioned.length; node++) {
            desired.putIfAbsent(node, true);
        }
        if (!desired.containsValue(true)) {
            desired.put(0, true);
        }
    }

    int copies(int from, int to) {
        if (partitioned[from][to] || !isStopped && cluster.random.nextInt(100) < lossPercent) {
            return 0;
        }
        return !isStopped && cluster.random.nextInt(20) == 0 ? 2 : 1;
    }

    long delay() {
        return !isStopped && cluster.random.nextInt(100) < delayPercent
                ? cluster.random.nextInt(1_000)
                : 1 + cluster.random.nextInt(5);
    }

    private SimulatedMember any() {
        return cluster.members.get(cluster.random.nextInt(cluster.members.size()));
    }

    private SimulatedMember victim() {
        boolean isLeader = cluster.random.nextInt(100) < leadersPercent;
        return cluster.members.stream()
                .filter(member -> isLeader
                        && member.raft() != null
                        && member.raft().asLeader().isPresent())
                .findAny()
                .orElseGet(this::any);
    }

    private void injectFault() {
        if (isStopped) {
            return;
        }
        SimulatedMember victim = victim();
        switch (cluster.random.nextInt(11)) {
            case 0, 1, 2 -> {
                victim.crash(cluster.random.nextBoolean());
                cluster.schedule(cluster.random.nextInt(cluster.random.nextInt(3) == 0 ? 20 : 1_500), victim::start);
            }
            case 3 -> {
                cluster.trace(null, "all nodes lose power");
                cluster.members.forEach(member -> member.crash(true));
                cluster.members.forEach(member -> cluster.schedule(cluster.random.nextInt(500), member::start));
            }
            case 4 -> victim.pause(cluster.random.nextInt(1_500));
            case 5, 6 -> partition(victim.self.node(), any().self.node());
            case 7 -> {
                for (int node = 0; node < partitioned.length; node++) {
                    partition(victim.self.node(), node);
                    partition(node, victim.self.node());
                }
            }
            case 8 -> loseDisk(victim);
            case 9 -> victim.failNextWrite();
            default -> changeDesiredRole(victim.self.node());
        }
        cluster.schedule(cluster.random.nextInt(2 * meanFaultInterval), this::injectFault);
    }

    private void partition(int from, int to) {
        partitioned[from][to] = from != to;
        cluster.schedule(cluster.random.nextInt(2_000), () -> partitioned[from][to] = false);
    }

    private void changeDesiredRole(int node) {
        // After one disk is lost, all other members are needed.
        if (!isDiskLost) {
            lastChange = cluster.now();
            if (desired.remove(node) == null) {
                desired.put(node, cluster.random.nextInt(3) > 0);
            } else if (cluster.random.nextInt(3) == 0) {
                desired.put(node, false);
            }
        }
    }

    /** Loses at most one disk, and only when the other members suffice; Raft guarantees no more. */
    private void loseDisk(SimulatedMember victim) {
        Members all = cluster.members.getFirst().raft() == null
                ? Members.NONE
                : cluster.members.getFirst().raft().log().members();
        // A request to remove another member may still be in flight.
        if (isDiskLost
                || cluster.damage.isEnabled()
                || cluster.now() < lastChange + 3_000
                || all.voters().size() < 3
                || !hasDesiredMembers()
                || cluster.members.stream()
                        .anyMatch(member -> member.raft() == null
                                || !member.raft().log().members().equals(all)
                                || member.raft().commitIndex()
                                        < member.raft().log().membersIndex())) {
            return;
        }
        isDiskLost = true;
        victim.crash(true);
        int node = victim.self.node();
        Member next = cluster.defect == RaftDefect.MEMBER_ID_REUSED ? victim.self : cluster.member(node);
        cluster.trace(victim, "has lost its disk");
        cluster.members.set(node, new SimulatedMember(next, cluster, new SimulatedDisk()));
        cluster.schedule(
                cluster.random.nextInt(500), () -> cluster.members.get(node).start());
    }

    private void requestDesiredMembers() {
        SimulatedMember contact = any();
        if (contact.raft() != null) {
            for (int node = 0; node < partitioned.length; node++) {
                Member member = cluster.members.get(node).self;
                Boolean isVoter = desired.get(node);
                if (isVoter == null) {
                    contact.sendToLeader(new Message.RemoveMember(node));
                } else if (!isVoter && contact.raft().log().members().isVoterNode(node)) {
                    contact.sendToLeader(new Message.DemoteVoter(node));
                } else if (!contact.raft().log().members().satisfies(member.withVoter(isVoter))) {
                    contact.sendToLeader(new Message.AddMember(member.withVoter(isVoter)));
                }
            }
        }
        cluster.schedule(100, this::requestDesiredMembers);
    }

    /** Returns whether a leader has the desired configuration. */
    boolean hasDesiredMembers() {
        return cluster.members.stream()
                .filter(member ->
                        member.raft() != null && member.raft().asLeader().isPresent())
                .anyMatch(leader -> cluster.members.stream().allMatch(member -> {
                    Boolean isVoter = desired.get(member.self.node());
                    Members members = leader.raft().log().members();
                    return isVoter == null
                            ? !members.containsNode(member.self.node())
                            : members.satisfies(member.self.withVoter(isVoter))
                                    && members.isVoter(member.self.id()) == isVoter;
                }));
    }
}
