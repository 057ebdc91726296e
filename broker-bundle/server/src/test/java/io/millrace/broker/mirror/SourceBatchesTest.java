package io.millrace.broker.mirror;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SourceBatchesTest {

    @Test
    void aProducerIdReturnsUnchangedThroughAChainOfMirrors() {
        MemoryRecords records = idempotent();

        SourceBatches.translate(records, SourceBatches.producerIdMask("a", "b"));
        assertThat(records.firstBatch().producerId()).isGreaterThan(1L << 40);
        assertThat(records.firstBatch().isValid()).isTrue();
        SourceBatches.translate(records, SourceBatches.producerIdMask("b", "c"));
        SourceBatches.translate(records, SourceBatches.producerIdMask("c", "a"));

        assertThat(records).isEqualTo(idempotent());
    }

    @Test
    void aDamagedBatchGetsNoNewChecksum() {
        MemoryRecords records = idempotent();
        records.buffer().put(records.sizeInBytes() - 2, (byte) 9);

        assertThatThrownBy(() -> SourceBatches.translate(records, 1)).isInstanceOf(CorruptRecordException.class);
    }

    @ParameterizedTest
    @CsvSource({"0, none, -1", "0, gzip, -1", "1, none, 5", "1, gzip, 5"})
    void oldFormatsKeepTheirOffsetsAndTimes(byte magic, String codec, long time) {
        MemoryRecords old = MemoryRecords.withRecords(
                magic,
                1L << 33,
                Compression.of(codec).build(),
                TimestampType.CREATE_TIME,
                new SimpleRecord(5, new byte[1], new byte[2]),
                new SimpleRecord(5, new byte[3], null));

        MemoryRecords upgraded = SourceBatches.translate(old, 1);

        assertThat(upgraded.batches())
                .allMatch(batch -> batch.magic() == RecordBatch.MAGIC_VALUE_V2 && batch.isValid());
        assertThat(upgraded.records())
                .extracting(Record::offset, Record::timestamp, Record::keySize, Record::valueSize)
                .containsExactly(tuple(1L << 33, time, 1, 2), tuple((1L << 33) + 1, time, 3, -1));
    }

    private static MemoryRecords idempotent() {
        return MemoryRecords.withIdempotentRecords(Compression.NONE, 7, (short) 0, 0, new SimpleRecord(5, new byte[4]));
    }
}
