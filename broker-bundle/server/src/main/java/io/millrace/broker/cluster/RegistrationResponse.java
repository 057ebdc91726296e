package io.millrace.broker.cluster;

import java.nio.ByteBuffer;

/**
 * The controller's answer to a {@link RegistrationRequest}.
 *
 * @param time the controller's wall-clock time
 * @param restored whether the node's data directory predates its last registration; earlier releases do not send it
 */
record RegistrationResponse(long brokerEpoch, long time, boolean restored) {

    static RegistrationResponse read(ByteBuffer bytes) {
        return new RegistrationResponse(bytes.getLong(), bytes.getLong(), bytes.hasRemaining() && bytes.get() != 0);
    }

    byte[] bytes() {
        return ByteBuffer.allocate(2 * Long.BYTES + 1)
                .putLong(brokerEpoch)
                .putLong(time)
                .put((byte) (restored ? 1 : 0))
                .array();
    }
}
