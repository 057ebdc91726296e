package io.millrace.broker.peer;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * The frame that a node sends before a peer connection switches to the Kafka protocol.
 *
 * @param secret the secret with which clients in the calling node's process authenticate; empty if the node itself is
 *     the client
 * @param port the port on the calling node's machine at which such a client connected; 0 for the node itself
 */
public record KafkaPreamble(String secret, int port) {

    /** The preamble of the node's own requests. */
    public static final KafkaPreamble NODE = new KafkaPreamble("", 0);

    public ByteBuffer bytes() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        out.writeUTF(secret);
        out.writeInt(port);
        return ByteBuffer.wrap(bytes.toByteArray());
    }

    public static KafkaPreamble read(ByteBuffer frame) throws IOException {
        DataInputStream in = new DataInputStream(
                new ByteArrayInputStream(frame.array(), frame.arrayOffset() + frame.position(), frame.remaining()));
        return new KafkaPreamble(in.readUTF(), in.readInt());
    }
}
