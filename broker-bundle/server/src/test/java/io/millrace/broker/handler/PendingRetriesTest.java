package io.millrace.broker.handler;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.handler.PendingRetries.Batch;
import io.millrace.broker.handler.PendingRetries.Writer;
import io.millrace.testing.Seed;
import io.millrace.testing.Suite;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag(Suite.SEEDED)
class PendingRetriesTest {

    private long now;
    private final PendingRetries retries = new PendingRetries(() -> now);

    private static Batch batch(long producerId, int sequence) {
        return new Batch(new Writer("connection", "orders", Uuid.ZERO_UUID, 0, producerId, (short) 0), sequence);
    }

    @Test
    void batchesInFlightAreAppendedInOrderWhicheverAreRejected() {
        Random random = new Random(Seed.get());
        for (int producer = 0; producer < Seed.count(1_000); producer++) {
            List<Integer> unacknowledged = new ArrayList<>(List.of(0, 1, 2, 3, 4));
            List<Integer> log = new ArrayList<>();
            for (int round = 0; round < 1_000 && !unacknowledged.isEmpty(); round++) {
                for (int sequence : unacknowledged.subList(0, 1 + random.nextInt(unacknowledged.size()))) {
                    Batch batch = batch(producer, sequence);
                    retries.onResult(batch, random.nextBoolean() ? Errors.NOT_LEADER_OR_FOLLOWER : append(log, batch));
                }
                unacknowledged.removeAll(log);
                now += random.nextLong(2 * PendingRetries.EXPIRY_NANOS);
            }
            assertThat(log).containsExactly(0, 1, 2, 3, 4);
        }
    }

    private Errors append(List<Integer> log, Batch batch) {
        if (batch.sequence() != (log.isEmpty() ? retries.firstSequence(batch) : log.getLast() + 1)) {
            return Errors.OUT_OF_ORDER_SEQUENCE_NUMBER;
        }
        log.add(batch.sequence());
        return null;
    }

    @Test
    void aBatchThatWillNotBeRetriedBlocksNothing() {
        retries.onResult(batch(1, 0), Errors.NOT_ENOUGH_REPLICAS);
        retries.onResult(batch(1, 0), Errors.INVALID_RECORD);

        assertThat(retries.firstSequence(batch(1, 1))).isOne();
    }

    @Test
    void entriesAreLimitedAndExpire() {
        int excess = PendingRetries.MAX_ENTRIES;
        for (int producer = 0; producer <= excess; producer++) {
            retries.onResult(batch(producer, 0), Errors.UNKNOWN_TOPIC_ID);
        }
        assertThat(retries.firstSequence(batch(0, 1))).isZero();
        assertThat(retries.firstSequence(batch(excess, 1))).isOne();

        now += PendingRetries.EXPIRY_NANOS;

        assertThat(retries.firstSequence(batch(0, 1))).isOne();
        retries.onResult(batch(excess, 0), Errors.UNKNOWN_TOPIC_ID);
        assertThat(retries.firstSequence(batch(excess, 1))).isZero();
    }

    @Test
    void aMalformedHeaderHasNoSequenceNumber() {
        for (int length = -1; length < 49; length++) {
            for (byte magic = -1; magic <= 3; magic++) {
                MemoryRecords records = MemoryRecords.readableRecords(
                        ByteBuffer.allocate(100).putInt(8, length).put(16, magic));

                assertThat(Batch.of("connection", "orders", Uuid.ZERO_UUID, 0, records))
                        .isNull();
            }
        }
    }
}
