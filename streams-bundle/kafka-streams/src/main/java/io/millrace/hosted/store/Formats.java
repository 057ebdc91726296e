package io.millrace.hosted.store;

import java.nio.ByteBuffer;
import java.util.Arrays;
import org.apache.kafka.common.utils.Bytes;

/** The changelog formats of the heap stores. */
final class Formats {

    static final Changes.Format PLAIN = new Changes.Format() {
        @Override
        public Bytes key(Change change) {
            return change.key;
        }

        @Override
        public byte[] value(byte[] value) {
            return value;
        }

        @Override
        public long timestamp(byte[] value, long update) {
            return update;
        }
    };

    /** The store prefixes each value with its timestamp. The changelog uses the record timestamp instead. */
    static final Changes.Format TIMESTAMPED = new Changes.Format() {
        @Override
        public Bytes key(Change change) {
            return change.key;
        }

        @Override
        public byte[] value(byte[] value) {
            return Arrays.copyOfRange(value, Long.BYTES, value.length);
        }

        @Override
        public long timestamp(byte[] value, long update) {
            return value == null ? update : ByteBuffer.wrap(value).getLong();
        }
    };

    private Formats() {}
}
