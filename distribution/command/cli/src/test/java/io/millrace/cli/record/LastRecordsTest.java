package io.millrace.cli.record;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.testing.Seed;
import io.millrace.testing.Suite;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.LongStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.record.TimestampType;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag(Suite.SEEDED)
class LastRecordsTest {

    private static ConsumerRecord<byte[], byte[]> record(int partition, long offset, long timestamp) {
        return new ConsumerRecord<>(
                "t",
                partition,
                offset,
                timestamp,
                TimestampType.CREATE_TIME,
                0,
                0,
                null,
                null,
                new RecordHeaders(),
                Optional.empty());
    }

    @Test
    void keepsOffsetOrderWithinAPartitionRegardlessOfTimestamps() {
        Random random = new Random(Seed.get());
        for (int round = 0; round < 200; round++) {
            int count = random.nextInt(1, 20);
            LastRecords last = new LastRecords(count);
            long[] ends = new long[3];
            random.ints(30, 0, ends.length)
                    .forEach(partition -> last.add(record(partition, ends[partition]++, random.nextInt(10)), true));
            assertThat(last.records()).hasSize(count);
            for (int partition = 0; partition < ends.length; partition++) {
                int wanted = partition;
                List<Long> offsets = last.records().stream()
                        .filter(record -> record.partition() == wanted)
                        .map(ConsumerRecord::offset)
                        .toList();
                assertThat(offsets)
                        .isEqualTo(LongStream.range(ends[partition] - offsets.size(), ends[partition])
                                .boxed()
                                .toList());
            }
        }
    }

    @Test
    void timestampsMergePartitions() {
        LastRecords last = new LastRecords(3);
        List.of(record(0, 0, 10), record(0, 1, 30), record(1, 0, 20), record(1, 1, 40))
                .forEach(record -> last.add(record, true));
        assertThat(last.records()).extracting(ConsumerRecord::timestamp).containsExactly(20L, 30L, 40L);
    }

    @Test
    void aBusyPartitionIsReadFurtherBackThanAQuietOne() {
        LastRecords last = new LastRecords(1);
        last.add(record(0, 9, 20), true);
        last.add(record(1, 999, 50), false);
        last.add(record(2, 9, 10), false);
        assertThat(List.of(0, 1, 2))
                .filteredOn(partition -> last.needsEarlier(new TopicPartition("t", partition)))
                .containsExactly(1);
    }
}
