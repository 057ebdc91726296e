package io.millrace.broker.peer;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * The first frame that a node sends on a peer connection.
 *
 * @param clusterId the cluster that both nodes must belong to; empty for a node that wants to join
 * @param node the caller's node id; -1 if it has none yet
 * @param nodeEpoch the caller's broker epoch; -1 if it is not registered
 */
public record Hello(Purpose purpose, String clusterId, int node, long nodeEpoch) {

    /** The purpose of the connection. The ordinals are part of the protocol; do not reorder. */
    public enum Purpose {
        /** Small requests and their responses; see {@link Call}. */
        CALLS,
        /** Replication of the partitions that the caller follows. */
        REPLICATION,
        /** The Kafka protocol, used by the caller or by a client in its process, after a {@link KafkaPreamble}. */
        KAFKA
    }

    /** Distinguishes a hello from the first frame of any other protocol. */
    static final int MAGIC = 0x4D52_504E;
    /** The layout of this frame. Version 1 of the protocol accepts no other, so {@link ProtocolVersions} follow it. */
    private static final short LAYOUT = 1;

    /** Returns whether the frame is a hello, without changing its position. */
    public static boolean isHello(ByteBuffer frame) {
        return frame.remaining() >= Integer.BYTES && frame.getInt(frame.position()) == MAGIC;
    }

    void write(DataOutputStream out) throws IOException {
        out.writeInt(MAGIC);
        out.writeShort(LAYOUT);
        out.writeByte(purpose.ordinal());
        out.writeUTF(clusterId);
        out.writeInt(node);
        out.writeLong(nodeEpoch);
    }

    static Hello read(DataInputStream in) throws IOException {
        if (in.readInt() != MAGIC) {
            throw new IOException("the first frame is not from a Millrace node");
        }
        short version = in.readShort();
        if (version != LAYOUT) {
            throw new PeerRejectedException("the connecting node uses peer protocol version " + version
                    + ", the contacted node version " + LAYOUT + "; run the same release on both");
        }
        int purpose = in.readByte();
        if (purpose < 0 || purpose >= Purpose.values().length) {
            throw new PeerRejectedException(
                    "unknown connection purpose " + purpose + "; run the same release on both nodes");
        }
        return new Hello(Purpose.values()[purpose], in.readUTF(), in.readInt(), in.readLong());
    }
}
