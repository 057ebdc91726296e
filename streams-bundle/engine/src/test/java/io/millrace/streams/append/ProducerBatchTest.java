package io.millrace.streams.append;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.api.log.LogWriter.Producer;
import io.millrace.testing.Seed;
import io.millrace.testing.Suite;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that batches are byte for byte the same as those that Kafka's own classes write. */
@Tag(Suite.SEEDED)
class ProducerBatchTest {

    private static final TopicPartition PARTITION = new TopicPartition("orders", 0);

    private static byte[] bytes(Random random) {
        // Includes the lengths at which a varint needs another byte.
        int size = random.nextInt(4) == 0 ? random.nextInt(20_000) : random.nextInt(140);
        byte[] bytes = new byte[size];
        random.nextBytes(bytes);
        return random.nextInt(8) == 0 ? null : bytes;
    }

    private static Header[] headers(Random random) {
        Header[] headers = new Header[random.nextInt(3) == 0 ? random.nextInt(4) : 0];
        for (int i = 0; i < headers.length; i++) {
            headers[i] = new RecordHeader(
                    List.of("", "trace", "größe", "\uD83D\uDC0B").get(random.nextInt(4)), bytes(random));
        }
        return headers;
    }

    private static long timestamp(Random random) {
        return switch (random.nextInt(4)) {
            case 0 -> 0;
            case 1 -> Long.MAX_VALUE;
            default -> 1_700_000_000_000L + random.nextInt(100_000) - 50_000;
        };
    }

    @ParameterizedTest
    @ValueSource(strings = {"none", "gzip", "snappy", "lz4", "zstd"})
    void recordsAreWrittenAsKafkaWritesThem(String codec) {
        long seed = Seed.get();
        System.out.println(codec + ": seed " + seed);
        Random random = new Random(seed);
        Compression compression = Compression.of(codec).build();
        for (int round = 0; round < 200; round++) {
            Producer producer = new Producer(random.nextLong(Long.MAX_VALUE), (short) random.nextInt(Short.MAX_VALUE));
            int sequence = random.nextInt(Integer.MAX_VALUE);
            ProducerBatch batch =
                    new ProducerBatch(PARTITION, new byte[ProducerBatch.HEADER_SIZE + random.nextInt(1000)]);
            List<SimpleRecord> records = new ArrayList<>();
            for (int remaining = 1 + random.nextInt(random.nextBoolean() ? 3 : 80); remaining > 0; remaining--) {
                SimpleRecord record =
                        new SimpleRecord(timestamp(random), bytes(random), bytes(random), headers(random));
                byte[] key = Utils.toNullableArray(record.key());
                byte[] value = Utils.toNullableArray(record.value());
                int bound = ProducerBatch.maxRecordSize(key, value, record.headers());
                int before = batch.size();
                assertThat(batch.add(record.timestamp(), key, value, record.headers(), bound))
                        .isEqualTo(records.size());
                assertThat(batch.size() - before).isLessThanOrEqualTo(bound);
                records.add(record);
            }
            MemoryRecords expected = MemoryRecords.withTransactionalRecords(
                    compression, producer.id(), producer.epoch(), sequence, records.toArray(SimpleRecord[]::new));
            MemoryRecords sealed = MemoryRecords.readableRecords(batch.seal(producer, sequence, compression));
            RecordBatch actualBatch = sealed.batches().iterator().next();
            actualBatch.ensureValid();
            if (compression.type() == Compression.NONE.type()) {
                assertThat(sealed.buffer()).isEqualTo(expected.buffer());
            } else {
                // Compression block boundaries depend on the write pattern, so compare the records.
                List<Record> actualRecords = new ArrayList<>();
                actualBatch.forEach(actualRecords::add);
                List<Record> expectedRecords = new ArrayList<>();
                expected.records().forEach(expectedRecords::add);
                assertThat(actualRecords).isEqualTo(expectedRecords);
                assertThat(List.of(
                                actualBatch.producerId(),
                                actualBatch.producerEpoch(),
                                actualBatch.baseSequence(),
                                actualBatch.lastSequence(),
                                actualBatch.maxTimestamp(),
                                actualBatch.isTransactional()))
                        .isEqualTo(List.of(
                                producer.id(),
                                producer.epoch(),
                                sequence,
                                expected.firstBatch().lastSequence(),
                                expected.firstBatch().maxTimestamp(),
                                true));
            }
        }
    }
}
