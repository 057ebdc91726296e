package io.millrace.broker.cluster;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;

/** What a node finds at one address of its seed list. */
sealed interface SeedState {

    /**
     * A node with an empty data directory.
     *
     * @param token changes whenever the node may have been anything but empty, such as across a restart
     * @param seeds its seed list, sorted
     * @param claimedBy the client address of a cluster member that is looking for a node here; empty if there is none
     */
    record Empty(String token, List<String> seeds, String claimedBy) implements SeedState {}

    /**
     * A node of a cluster whose quorum has a leader, or a standalone node.
     *
     * @param clusterId empty if the node's release does not report it
     * @param leader the peer address that accepts join requests
     * @param isForming whether the cluster is new, and some seeds may not have joined it yet
     */
    record Joinable(String clusterId, String leader, boolean isForming) implements SeedState {}

    /** A node of a cluster that cannot admit nodes at the moment. */
    record Leaderless(String clusterId, String diagnosis) implements SeedState {}

    /** No valid response. The node there may have data. */
    record Unreachable(String reason) implements SeedState {}

    /** Returns the response to {@link io.millrace.broker.peer.Call#SEED_STATE}. */
    default byte[] bytes() {
        List<String> fields = switch (this) {
            case Empty empty -> List.of("empty", empty.token, String.join(",", empty.seeds), empty.claimedBy);
            case Joinable member ->
                List.of("joinable", member.clusterId, member.leader, Boolean.toString(member.isForming));
            case Leaderless member -> List.of("leaderless", member.clusterId, member.diagnosis);
            case Unreachable _ -> throw new IllegalStateException("a node that responds is reachable");
        };
        try {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            DataOutputStream out = new DataOutputStream(bytes);
            for (String field : fields) {
                out.writeUTF(field);
            }
            return bytes.toByteArray();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static SeedState read(ByteBuffer bytes) throws IOException {
        DataInputStream in = new DataInputStream(
                new ByteArrayInputStream(bytes.array(), bytes.arrayOffset() + bytes.position(), bytes.remaining()));
        String kind = in.readUTF();
        return switch (kind) {
            case "empty" -> new Empty(in.readUTF(), List.of(in.readUTF().split(",", -1)), in.readUTF());
            case "joinable" -> new Joinable(in.readUTF(), in.readUTF(), Boolean.parseBoolean(in.readUTF()));
            case "leaderless" -> new Leaderless(in.readUTF(), in.readUTF());
            default -> new Unreachable("it reports the unknown state " + kind + "; run the same release on all nodes");
        };
    }
}
