package io.millrace.broker.mirror.control;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.mirror.control.RecordComparison.OneSided;
import io.millrace.testing.Seed;
import io.millrace.testing.Suite;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.record.TimestampType;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag(Suite.SEEDED)
class RecordComparisonTest {

    private static ConsumerRecord<byte[], byte[]> record(
            long offset, String key, String value, long time, String header) {
        return new ConsumerRecord<>(
                "orders",
                0,
                offset,
                time,
                TimestampType.CREATE_TIME,
                0,
                0,
                key.getBytes(UTF_8),
                value == null ? null : value.getBytes(UTF_8),
                new RecordHeaders().add("h", header.getBytes(UTF_8)),
                Optional.empty());
    }

    private static List<String> differences(
            List<ConsumerRecord<byte[], byte[]>> source, List<ConsumerRecord<byte[], byte[]>> target, OneSided rule) {
        RecordComparison comparison = new RecordComparison();
        comparison.compare(source.iterator(), target.iterator(), rule);
        comparison.settle(source, target);
        return comparison.examples();
    }

    @Test
    void everyFieldIsCompared() {
        List<ConsumerRecord<byte[], byte[]>> source = List.of(record(5, "k", "", 1, "x"));
        Map.of(
                        record(5, "K", "", 1, "x"), List.of("offset 5 differs in its key"),
                        record(5, "k", null, 1, "x"), List.of("offset 5 differs in its value"),
                        record(5, "k", "", 2, "x"), List.of("offset 5 differs in its timestamp"),
                        record(5, "k", "", 1, "y"), List.of("offset 5 differs in its headers"),
                        record(6, "k", "", 1, "x"), List.of("offset 5 is only at the source", "offset 6 is only here"),
                        record(5, "k", "", 1, "x"), List.<String>of())
                .forEach((target, expected) -> assertThat(differences(source, List.of(target), OneSided.DIFFERS))
                        .isEqualTo(expected));
    }

    @Test
    void compactedLogsAreEqualExactlyIfTheyGiveTheSameTable() {
        Random random = new Random(Seed.get());
        int differing = 0;
        for (int run = 0; run < Seed.count(2000); run++) {
            List<ConsumerRecord<byte[], byte[]>> log = new ArrayList<>();
            for (int offset = 0; offset < 20; offset++) {
                log.add(record(offset, "k" + random.nextInt(6), random.nextInt(4) == 0 ? null : "v" + offset, 1, ""));
            }
            List<ConsumerRecord<byte[], byte[]>> source = compact(log, random);
            List<ConsumerRecord<byte[], byte[]>> target = compact(log, random);
            assertThat(differences(source, target, OneSided.MAY_BE_COMPACTED)).isEmpty();

            List<ConsumerRecord<byte[], byte[]>> damaged = random.nextBoolean() ? source : target;
            if (!damaged.isEmpty()) {
                damaged.remove(random.nextInt(damaged.size()));
            }
            boolean isEqual = table(source).equals(table(target));
            differing += isEqual ? 0 : 1;
            assertThat(differences(source, target, OneSided.MAY_BE_COMPACTED).isEmpty())
                    .isEqualTo(isEqual);
        }
        assertThat(differing).isGreaterThan(100);
    }

    /** Compacts a prefix, and drops the tombstones in a prefix of that. */
    private static List<ConsumerRecord<byte[], byte[]>> compact(
            List<ConsumerRecord<byte[], byte[]>> log, Random random) {
        int clean = random.nextInt(log.size() + 1);
        int expired = random.nextInt(clean + 1);
        Map<String, Long> last = new HashMap<>();
        log.subList(0, clean).forEach(record -> last.put(new String(record.key(), UTF_8), record.offset()));
        List<ConsumerRecord<byte[], byte[]>> kept = new ArrayList<>(log);
        kept.removeIf(record -> record.offset() < last.getOrDefault(new String(record.key(), UTF_8), 0L)
                || (record.value() == null && record.offset() < expired));
        return kept;
    }

    private static Map<String, String> table(List<ConsumerRecord<byte[], byte[]>> log) {
        Map<String, String> table = new HashMap<>();
        log.forEach(record -> table.compute(
                new String(record.key(), UTF_8),
                (_, _) -> record.value() == null ? null : new String(record.value(), UTF_8)));
        return table;
    }
}
