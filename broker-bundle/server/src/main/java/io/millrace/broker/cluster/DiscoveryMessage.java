package io.millrace.broker.cluster;

import io.millrace.broker.quorum.Member;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.Uuid;

/**
 * The probe that {@link Discovery} sends to the address of a missing node, and the response to it.
 *
 * @param sender the sender's quorum member, with its peer address
 * @param clientAddress the sender's client address
 * @param expectedAddress the missing node's client address in the sender's metadata; empty if unknown
 * @param peers the members' peer addresses, as the sender knows them
 */
record DiscoveryMessage(
        Lineage lineage, Member sender, String clientAddress, String expectedAddress, List<String> peers) {

    private static final int MAX_PEERS = 1_000;

    DiscoveryMessage {
        peers = List.copyOf(peers);
    }

    byte[] bytes() {
        try {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            DataOutputStream out = new DataOutputStream(bytes);
            out.writeUTF(lineage.name());
            out.writeInt(sender.node());
            out.writeLong(sender.id().getMostSignificantBits());
            out.writeLong(sender.id().getLeastSignificantBits());
            out.writeUTF(sender.address());
            out.writeUTF(clientAddress);
            out.writeUTF(expectedAddress);
            out.writeInt(peers.size());
            for (String peer : peers) {
                out.writeUTF(peer);
            }
            return bytes.toByteArray();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static DiscoveryMessage read(ByteBuffer bytes) throws IOException {
        DataInputStream in = new DataInputStream(
                new ByteArrayInputStream(bytes.array(), bytes.arrayOffset() + bytes.position(), bytes.remaining()));
        Lineage lineage = Lineage.parse(in.readUTF());
        Member sender = new Member(in.readInt(), new Uuid(in.readLong(), in.readLong()), in.readUTF(), false);
        String clients = in.readUTF();
        String expected = in.readUTF();
        int count = in.readInt();
        if (count > MAX_PEERS) {
            throw new IOException(
                    "a discovery message lists " + count + " nodes; at most " + MAX_PEERS + " are allowed");
        }
        List<String> peers = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            peers.add(in.readUTF());
        }
        return new DiscoveryMessage(lineage, sender, clients, expected, peers);
    }
}
