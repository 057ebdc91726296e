package io.millrace.schemas.protobuf;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DynamicMessage;
import io.millrace.schemas.format.InvalidDataException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * The path to a message's type, which Confluent's wire format puts before the message: the number of indexes, then the
 * indexes from the file inward, all as zigzag varints. A count of 0 stands for the first message of the file.
 */
public final class MessageFraming {

    private MessageFraming() {}

    static DynamicMessage read(FileDescriptor file, ByteBuffer payload) {
        CodedInputStream input = CodedInputStream.newInstance(payload);
        try {
            int count = input.readSInt32();
            Descriptor type = select(file.getMessageTypes(), count == 0 ? 0 : input.readSInt32());
            for (int i = 1; i < count; i++) {
                type = select(type.getNestedTypes(), input.readSInt32());
            }
            return DynamicMessage.parseFrom(type, input);
        } catch (IOException e) {
            throw new InvalidDataException("the Protobuf data does not match its schema: " + e.getMessage(), e);
        }
    }

    private static Descriptor select(List<Descriptor> types, int index) {
        if (index < 0 || index >= types.size()) {
            throw new InvalidDataException("the Protobuf data selects message " + index + " of " + types.size());
        }
        return types.get(index);
    }

    /** Frames a serialized message whose type is the first of its file. */
    public static byte[] writeFirst(byte[] message) {
        byte[] payload = new byte[1 + message.length];
        System.arraycopy(message, 0, payload, 1, message.length);
        return payload;
    }
}
