package io.millrace.broker;

import io.millrace.broker.cluster.Recovery;
import io.millrace.broker.cluster.RecoveryPlan;
import io.millrace.broker.cluster.Rejoin;
import io.millrace.broker.quorum.Member;
import io.millrace.broker.quorum.OfflineCopy;
import io.millrace.broker.settings.DataFolder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Runs {@code millrace cluster recover} on the data directory of a stopped node. The launcher loads this class by name.
 *
 * @param data the broker's data directory
 * @param rejoin true to rejoin a recovered cluster, false to recover the cluster from this node
 * @param force false for a dry run, which changes nothing
 * @param out receives the lines of the report
 */
public record RecoveryCommand(Path data, boolean rejoin, boolean force, Consumer<String> out)
        implements Callable<Integer> {

    @Override
    public Integer call() throws IOException {
        try (DataFolder directory = DataFolder.ofStoppedNode(data)) {
            out.accept("Node " + directory.nodeId() + " of cluster " + directory.clusterId());
            if (rejoin) {
                rejoin(directory);
            } else {
                recover(Recovery.of(directory.quorum(), directory.clusterId()));
            }
        }
        if (!force) {
            out.accept("");
            out.accept("This was a dry run; nothing was changed. Add --force to do it.");
        }
        return 0;
    }

    private void recover(Recovery recovery) throws IOException {
        describe(recovery);
        List<Member> running = recovery.running();
        if (!running.isEmpty()) {
            throw new IOException(
                    "something still listens at the address of " + names(running) + "; a recovery needs all"
                            + " other nodes stopped. If the cluster was recovered there already, use --rejoin here");
        }
        if (force) {
            Path backup = recovery.force(System.currentTimeMillis());
            out.accept("");
            out.accept("""
                Recovered: this node is the only voter now. Its former metadata is in %s. Next:
                  1. Start this node.
                  2. On every other survivor, run 'millrace cluster recover --rejoin --force' and start it with --join.
                  3. Start new nodes with --join, and unregister the lost ones with 'kafka-cluster unregister --id N'.
                  4. For partitions that are still offline, accept the loss with 'millrace cluster elect --unclean'.\
                """.formatted(backup));
        }
    }

    private void describe(Recovery recovery) {
        OfflineCopy copy = recovery.copy();
        out.accept("Its metadata ends at term " + copy.lastTerm() + ", index " + copy.lastIndex()
                + (copy.isIncomplete() ? ", and is damaged: it may lack changes that this node once had." : "."));
        out.accept("Recover only one survivor: the one with the highest term and, among those, the highest index.");
        recovery.exclusion().ifPresent(reason -> out.accept("Warning: " + reason));
        out.accept("To be fenced: " + (recovery.others().isEmpty() ? "no other node" : names(recovery.others())));
        out.accept("");
        out.accept("""
            What may be lost:
              - Changes of topics, settings, users and ACLs that this node had not received.
              - Records that the other nodes acknowledged after they had lost contact with this one.\
            """);
        RecoveryPlan plan = recovery.plan();
        out.accept("");
        out.accept("This node was in sync for "
                + (plan.partitions() - plan.offline().size()) + " of " + plan.partitions() + " partitions."
                + (plan.offline().isEmpty()
                        ? ""
                        : " These stay offline until a node that has all their records rejoins:"));
        for (RecoveryPlan.Offline partition : plan.offline()) {
            out.accept("  " + partition.partition() + ": complete on nodes " + partition.complete() + "; "
                    + (partition.hasReplica()
                            ? "this node's replica may lack records, and leads only after an unclean election"
                            : "this node has no replica"));
        }
        out.accept("If this node had crashed, its partitions also stay offline until the other nodes have rejoined or"
                + " are unregistered. Consumers may not see the latest acknowledged records of a partition"
                + " while it has fewer than min.insync.replicas in-sync replicas.");
    }

    private static String names(List<Member> members) {
        return members.stream()
                .map(member -> "node " + member.node() + " (" + member.address() + ")")
                .collect(Collectors.joining(", "));
    }

    private void rejoin(DataFolder directory) throws IOException {
        if (!Rejoin.isPossible(directory.quorum())) {
            throw new IOException(
                    "this node was never part of a multi-node cluster; to join one, start it with an empty data"
                            + " directory and --join");
        }
        out.accept("""
            The node discards its copy of the cluster's metadata, keeps its partitions, and joins again under its own id.

            What may be lost:
              - Records that it has and the current leaders of their partitions lack: it truncates its logs to theirs.
              - Topics that the cluster does not know: their logs are set aside.\
            """);
        if (force) {
            out.accept("");
            Rejoin.prepare(directory.quorum(), System.currentTimeMillis())
                    .ifPresent(backup -> out.accept("Its former metadata is in " + backup + "."));
            out.accept("Next: start this node with --join and the address of a running node.");
        }
    }
}
