package io.millrace.broker.peer;

import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * What a node says before the Kafka protocol is spoken on a connection to another one.
 *
 * @param secret by which clients in the calling node's process log in; empty if it is the node itself that speaks
 * @param port   at which such a client reached the node that is called, on its own machine; 0 for the node itself
 */
public record Visit(String secret, int port) {

    /** Of the node itself. */
    public static final Visit OWN = new Visit("", 0);

    public ByteBuffer bytes() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        out.writeUTF(secret);
        out.writeInt(port);
        return ByteBuffer.wrap(bytes.toByteArray());
    }

    public static Visit read(ByteBuffer frame) throws IOException {
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(frame.array(), frame.arrayOffset() + frame.position(), frame.remaining()));
        return new Visit(in.readUTF(), in.readInt());
    }
}
