package io.millrace.console.data;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.testing.Seed;
import io.millrace.testing.Suite;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.RepetitionInfo;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Paging through a topic's records in both directions. */
@Tag(Suite.SEEDED)
class ScanTest {

    @RepeatedTest(50)
    void pagesHaveEveryMatchOnceAndInTheOrderOfItsPartitionWhateverTheTimestamps(RepetitionInfo repetition)
            throws Exception {
        Random random = new Random(Seed.get() * 1000 + repetition.getCurrentRepetition());
        InMemoryLog log = InMemoryLog.random(random);
        int limit = 1 + random.nextInt(60);
        Scan.Selection selection = random.nextBoolean() ? Scan.Selection.ALL : InMemoryLog.withKey("7");

        List<ConsumerRecord<byte[], byte[]>> newestFirst = new ArrayList<>();
        Map<TopicPartition, Long> cursor = log.endOffsets();
        Scan scan;
        do {
            scan = scan(log, selection, limit);
            scan.backwards(cursor);
            assertThat(scan.found()).hasSizeLessThanOrEqualTo(limit);
            newestFirst.addAll(scan.found());
            cursor = scan.older();
        } while (scan.hasOlder());

        List<ConsumerRecord<byte[], byte[]>> oldestFirst = new ArrayList<>();
        do {
            scan = scan(log, selection, limit);
            scan.forwards(cursor, Duration.ZERO);
            oldestFirst.addAll(scan.found().reversed());
            cursor = scan.newer();
        } while (scan.hasNewer());

        for (var partition : log.records().entrySet()) {
            List<ConsumerRecord<byte[], byte[]>> expected = selection.filter(partition.getValue());
            int number = partition.getKey().partition();
            assertThat(newestFirst.reversed().stream().filter(record -> record.partition() == number))
                    .containsExactlyElementsOf(expected);
            assertThat(oldestFirst.stream().filter(record -> record.partition() == number))
                    .containsExactlyElementsOf(expected);
        }
    }

    @Test
    void oneSearchFindsARecordFarFromTheEnd() throws Exception {
        TopicPartition partition = new TopicPartition(InMemoryLog.TOPIC, 0);
        InMemoryLog log = new InMemoryLog(
                Map.of(
                        partition,
                        IntStream.range(0, 1000)
                                .mapToObj(i -> InMemoryLog.record(0, i, i, "k" + i))
                                .toList()),
                Map.of(partition, 0L),
                Map.of(partition, 1000L));
        Scan scan = scan(log, InMemoryLog.withKey("k3"), 50);
        scan.backwards(log.endOffsets());
        assertThat(scan.found()).extracting(ConsumerRecord::offset).containsExactly(3L);
    }

    @Test
    void timestampsMergePartitions() throws Exception {
        TopicPartition first = new TopicPartition(InMemoryLog.TOPIC, 0);
        TopicPartition second = new TopicPartition(InMemoryLog.TOPIC, 1);
        InMemoryLog log = new InMemoryLog(
                Map.of(
                        first,
                        List.of(InMemoryLog.record(0, 0, 10, ""), InMemoryLog.record(0, 1, 30, "")),
                        second,
                        List.of(InMemoryLog.record(1, 0, 20, ""), InMemoryLog.record(1, 1, 40, ""))),
                Map.of(first, 0L, second, 0L),
                Map.of(first, 2L, second, 2L));
        Scan scan = scan(log, Scan.Selection.ALL, 50);
        scan.backwards(log.endOffsets());
        assertThat(scan.found()).extracting(ConsumerRecord::timestamp).containsExactly(40L, 30L, 20L, 10L);
    }

    private static Scan scan(InMemoryLog log, Scan.Selection selection, int limit) {
        return new Scan(
                log.consumer(),
                selection,
                limit,
                log.startOffsets(),
                log.endOffsets(),
                System.nanoTime() + Duration.ofSeconds(30).toNanos());
    }
}
