package io.millrace.cli.record;

import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.header.Header;

/**
 * An input record that has not been produced yet.
 *
 * @param label     identifies the record in error messages, such as {@code line 7}
 * @param key       null for none
 * @param value     null for a tombstone
 * @param partition null to choose it by the key
 * @param timestamp milliseconds since 1970; null for now
 */
public record InputRecord(
        String label, byte[] key, byte[] value, Integer partition, Long timestamp, List<Header> headers) {

    public InputRecord(String label, byte[] key, byte[] value) {
        this(label, key, value, null, null, List.of());
    }

    /** Returns a copy with another key and value, and additional headers. */
    public InputRecord withContent(byte[] otherKey, byte[] otherValue, List<Header> added) {
        return new InputRecord(
                label,
                otherKey,
                otherValue,
                partition,
                timestamp,
                added.isEmpty()
                        ? headers
                        : Stream.concat(headers.stream(), added.stream()).toList());
    }

    public InputRecord withoutPartition() {
        return new InputRecord(label, key, value, null, timestamp, headers);
    }
}
