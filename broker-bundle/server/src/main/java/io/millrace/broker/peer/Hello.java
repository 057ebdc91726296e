package io.millrace.broker.peer;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * The first thing that a node says on a connection to another one.
 *
 * @param clusterId of the cluster that both are to be of; empty for a node that wants to join one
 * @param node      which one calls; -1 if it has no number yet
 * @param nodeEpoch of its registration; -1 if there is none
 */
public record Hello(Purpose purpose, String clusterId, int node, long nodeEpoch) {

    /** What the connection is for. */
    public enum Purpose {
        /** Small requests and their answers, of whoever wants something. */
        CALLS,
        /** Records of partitions that the caller follows. */
        REPLICATION,
        /** The Kafka protocol, spoken by the caller or by a client in its process, after a {@link Visit}. */
        KAFKA
    }

    /** Nobody else begins so. */
    static final int MAGIC = 0x4D52_504E;
    /** The layout of this frame. Version 1 of the protocol accepts no other, so {@link ProtocolVersions} follow it. */
    private static final short LAYOUT = 1;

    /** Whether it is a node that begins to speak so. @param frame not moved */
    public static boolean isOne(ByteBuffer frame) {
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
            throw new IOException("no node of a cluster speaks like this");
        }
        short version = in.readShort();
        if (version != LAYOUT) {
            throw new RefusedException("it speaks version " + version + " of the protocol between nodes, this one " + LAYOUT + "; run the same release on both");
        }
        int purpose = in.readByte();
        if (purpose < 0 || purpose >= Purpose.values().length) {
            throw new RefusedException("purpose " + purpose + " is unknown; run the same release on both nodes");
        }
        return new Hello(Purpose.values()[purpose], in.readUTF(), in.readInt(), in.readLong());
    }
}
