package io.millrace.broker.share.state;

import io.millrace.broker.share.queue.StateRange;
import java.nio.ByteBuffer;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.protocol.Message;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.apache.kafka.common.requests.ApiError;

/** Translates between the state and the fields of Kafka's share state requests. */
final class StateFields {

    /** A tagged field for what Kafka's messages lack: the end of a back-off, or a count beyond 32 bits. */
    private static final int TAG = 10_000;

    private static final byte AVAILABLE = 0;
    private static final byte ACKNOWLEDGED = 2;
    private static final byte ARCHIVING = 3;
    private static final byte ARCHIVED = 4;

    private StateFields() {}

    static byte id(StateRange.State state) {
        return switch (state) {
            case AVAILABLE -> AVAILABLE;
            case ARCHIVING -> ARCHIVING;
            case COMPLETE -> ARCHIVED;
        };
    }

    static StateRange.State state(byte id) {
        return switch (id) {
            case AVAILABLE -> StateRange.State.AVAILABLE;
            case ARCHIVING -> StateRange.State.ARCHIVING;
            case ACKNOWLEDGED, ARCHIVED -> StateRange.State.COMPLETE;
            default -> throw new InvalidRequestException("delivery state " + id + " cannot be stored");
        };
    }

    static <M extends Message> M withTag(M message, long value) {
        if (value != 0) {
            message.unknownTaggedFields()
                    .add(new RawTaggedField(
                            TAG, ByteBuffer.allocate(Long.BYTES).putLong(value).array()));
        }
        return message;
    }

    static long tag(Message message) {
        for (RawTaggedField field : message.unknownTaggedFields()) {
            if (field.tag() == TAG && field.size() == Long.BYTES) {
                return ByteBuffer.wrap(field.data()).getLong();
            }
        }
        return 0;
    }

    /** Runs one partition's part of a request, and returns its error. */
    static ApiError attempt(Runnable part) {
        try {
            part.run();
            return ApiError.NONE;
        } catch (ApiException e) {
            return ApiError.fromThrowable(e);
        }
    }
}
