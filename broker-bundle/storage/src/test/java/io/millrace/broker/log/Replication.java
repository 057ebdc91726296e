package io.millrace.broker.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import org.apache.kafka.common.record.internal.FileRecords;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Records;

/** Copies a leader's log to a follower's, as a leader's sender and a follower's receiver do. */
final class Replication {

    private Replication() {}

    /** Fetches until the follower has reached the offset, and fails if a fetch does not advance it. */
    static void catchUp(PartitionLog leader, PartitionLog follower, long offset, int maxBytes) throws IOException {
        while (follower.endOffset() < offset) {
            long before = follower.endOffset();
            Records records = ReplicaReads.skippingPlaceholders(leader, before, maxBytes, leader.endOffset());
            assertThat(follower.appendAsReplica(inMemory(records), false)).isGreaterThan(before);
        }
    }

    private static MemoryRecords inMemory(Records records) throws IOException {
        if (records instanceof FileRecords slice) {
            ByteBuffer bytes = ByteBuffer.allocate(slice.sizeInBytes());
            slice.readInto(bytes, 0);
            return MemoryRecords.readableRecords(bytes);
        }
        return (MemoryRecords) records;
    }
}
