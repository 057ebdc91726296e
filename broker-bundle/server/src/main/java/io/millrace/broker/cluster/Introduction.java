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
 * What a node tells another one that wants to join.
 *
 * @param lineage    of the cluster
 * @param freeNode   a number that no node has, and that is promised to nobody else for the time being
 * @param members    where the nodes of the quorum listen for others
 * @param wallMillis of the node's clock
 */
record Introduction(Lineage lineage, int freeNode, List<String> members, long wallMillis) {

    Introduction {
        members = List.copyOf(members);
    }

    byte[] bytes() {
        try {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            DataOutputStream out = new DataOutputStream(bytes);
            out.writeUTF(lineage.clusterId());
            out.writeInt(freeNode);
            out.writeInt(members.size());
            for (String member : members) {
                out.writeUTF(member);
            }
            out.writeLong(wallMillis);
            out.writeUTF(lineage.name());
            return bytes.toByteArray();
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }

    static Introduction read(ByteBuffer bytes) throws IOException {
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes.array(), bytes.arrayOffset() + bytes.position(), bytes.remaining()));
        String clusterId = in.readUTF();
        int free = in.readInt();
        List<String> members = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            members.add(in.readUTF());
        }
        long wallMillis = in.readLong();
        // Earlier releases know no recoveries.
        return new Introduction(Lineage.parse(in.available() == 0 ? clusterId : in.readUTF()), free, members, wallMillis);
    }
}
