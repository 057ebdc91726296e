package io.millrace.broker.cluster;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The response to a node that asks to join.
 *
 * @param lineage the cluster's lineage
 * @param freeNodeId an unused node id, reserved for the joining node
 * @param members the peer addresses of the quorum members
 * @param wallMillis the responding node's wall-clock time
 */
record JoinInfo(Lineage lineage, int freeNodeId, List<String> members, long wallMillis) {

    JoinInfo {
        members = List.copyOf(members);
    }

    byte[] bytes() {
        try {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            DataOutputStream out = new DataOutputStream(bytes);
            out.writeUTF(lineage.clusterId());
            out.writeInt(freeNodeId);
            out.writeInt(members.size());
            for (String member : members) {
                out.writeUTF(member);
            }
            out.writeLong(wallMillis);
            out.writeUTF(lineage.name());
            return bytes.toByteArray();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static JoinInfo read(ByteBuffer bytes) throws IOException {
        DataInputStream in = new DataInputStream(
                new ByteArrayInputStream(bytes.array(), bytes.arrayOffset() + bytes.position(), bytes.remaining()));
        String clusterId = in.readUTF();
        int free = in.readInt();
        List<String> members = new ArrayList<>();
        for (int remaining = in.readInt(); remaining > 0; remaining--) {
            members.add(in.readUTF());
        }
        long wallMillis = in.readLong();
        // Earlier releases do not send the lineage.
        return new JoinInfo(Lineage.parse(in.available() == 0 ? clusterId : in.readUTF()), free, members, wallMillis);
    }
}
