package io.millrace.broker.cluster;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * What a node with a seed list says about itself when it asks to join. Other nodes send an empty request, and earlier
 * releases ignore the content.
 *
 * @param clientAddress its advertised client address; empty if its port is not fixed
 * @param lowestId the node id that it gets if that is free and it replaces no node
 * @param isSeed whether it is in its seed list
 */
record JoinRequest(String clientAddress, int lowestId, boolean isSeed) {

    byte[] bytes() {
        byte[] address = clientAddress.getBytes(StandardCharsets.UTF_8);
        return ByteBuffer.allocate(2 * Integer.BYTES + 1 + address.length)
                .putInt(lowestId)
                .put((byte) (isSeed ? 1 : 0))
                .putInt(address.length)
                .put(address)
                .array();
    }

    static Optional<JoinRequest> read(ByteBuffer bytes) {
        if (!bytes.hasRemaining()) {
            return Optional.empty();
        }
        int lowestId = bytes.getInt();
        boolean isSeed = bytes.get() != 0;
        int length = bytes.getInt();
        String address = StandardCharsets.UTF_8
                .decode(bytes.slice(bytes.position(), length))
                .toString();
        return Optional.of(new JoinRequest(address, lowestId, isSeed));
    }
}
