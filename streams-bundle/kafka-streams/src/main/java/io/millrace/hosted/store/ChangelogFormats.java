package io.millrace.hosted.store;

import java.nio.ByteBuffer;
import java.util.Arrays;
import org.apache.kafka.common.utils.Bytes;

/** The changelog formats of the heap stores. */
final class ChangelogFormats {

    static final ChangeBuffer.Format PLAIN = new ChangeBuffer.Format() {
        @Override
        public Bytes key(PendingChange change) {
            return change.key;
        }

        @Override
        public byte[] value(byte[] value) {
            return value;
        }

        @Override
        public long timestamp(byte[] value, long updateTimestamp) {
            return updateTimestamp;
        }
    };

    /** The store prefixes each value with its timestamp. The changelog uses the record timestamp instead. */
    static final ChangeBuffer.Format TIMESTAMPED = new ChangeBuffer.Format() {
        @Override
        public Bytes key(PendingChange change) {
            return change.key;
        }

        @Override
        public byte[] value(byte[] value) {
            return Arrays.copyOfRange(value, Long.BYTES, value.length);
        }

        @Override
        public long timestamp(byte[] value, long updateTimestamp) {
            return value == null ? updateTimestamp : ByteBuffer.wrap(value).getLong();
        }
    };

    private ChangelogFormats() {}
}
