package io.millrace.itest.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.ListOffsetsRequest;

/** The writes of one seed, which go to a tiered topic and to a local one, and the comparison of the two. */
final class TieredWorkload implements AutoCloseable {

    private static final List<Long> ODD_TIMESTAMPS = List.of(-1L, 0L, 1L, 1L << 31, 1L << 62, Long.MAX_VALUE - 1);
    /** The largest segment plus the largest {@code local.retention.bytes}: with less, no segment need be deleted. */
    private static final int TIERED_BYTES = 9_000;

    private static final int TRANSACTIONAL_PRODUCERS = 3;

    private static final class Producer {

        final long id;
        short epoch;
        int sequence;
        /** Null before the first batch of the epoch. */
        MemoryRecords last;

        long lastOffset;
        /** The base offsets of the open transaction's batches. */
        final List<Long> open = new ArrayList<>();

        Producer(long id) {
            this.id = id;
        }
    }

    final long seed;
    private final Random random;
    private final RecordGenerator generator;
    private final PartitionClient local;
    private final PartitionClient tiered;
    private final List<Producer> transactional = new ArrayList<>();
    /** Only the last one writes. The others' batches move into the store. */
    private final List<Producer> idempotent = new ArrayList<>();
    /** What a consumer must make of each batch, by base offset; see {@link LogObserver#batches}. */
    private final TreeMap<Long, String> batches = new TreeMap<>();

    private final List<Long> timestamps = new ArrayList<>(List.of(0L));
    private final int oddTimestampPercent;
    private long start;
    private long end;
    private long writtenBytes;
    private long readFromStore;
    private long retriesFromStore;

    TieredWorkload(long seed, List<Integer> ports) {
        this.seed = seed;
        this.random = new Random(new SplittableRandom(seed).nextLong());
        this.generator = new RecordGenerator(random);
        this.local = new PartitionClient("seed-" + seed + "-local", ports);
        this.tiered = new PartitionClient("seed-" + seed + "-tiered", ports);
        this.oddTimestampPercent = RecordGenerator.oneOf(random, List.of(0, 3, 30));
        for (int id = 0; id < TRANSACTIONAL_PRODUCERS; id++) {
            transactional.add(new Producer(id));
        }
    }

    List<NewTopic> topics() {
        Map<String, String> config = new HashMap<>(Map.of(
                "retention.ms", "-1",
                "internal.segment.bytes", RecordGenerator.oneOf(random, List.of("2000", "3000", "5000")),
                "index.interval.bytes", RecordGenerator.oneOf(random, List.of("0", "4096")),
                "file.delete.delay.ms", "1000",
                "message.timestamp.after.max.ms", Long.toString(Long.MAX_VALUE)));
        NewTopic plain = new NewTopic(local.topic, Optional.of(1), Optional.empty()).configs(Map.copyOf(config));
        config.put("remote.storage.enable", "true");
        config.put("local.retention.bytes", RecordGenerator.oneOf(random, List.of("1", "1", "4000")));
        return List.of(plain, new NewTopic(tiered.topic, Optional.of(1), Optional.empty()).configs(config));
    }

    /** @param mayDelete false while the store is away, because DeleteRecords then waits for it */
    void write(int steps, boolean mayDelete) {
        idempotent.add(new Producer(TRANSACTIONAL_PRODUCERS + (long) idempotent.size()));
        for (int step = 0; step < steps; step++) {
            Producer producer = RecordGenerator.oneOf(random, transactional);
            int choice = random.nextInt(100);
            if (choice < 40) {
                producer.open.add(end);
                send(producer, true);
            } else if (choice < 60) {
                endTransaction(producer, random.nextBoolean());
            } else if (choice < 68) {
                retry(RecordGenerator.oneOf(random, idempotent));
            } else if (choice < 69 && mayDelete) {
                deleteRecords();
            } else {
                send(idempotent.getLast(), false);
            }
        }
    }

    private void send(Producer producer, boolean isTransactional) {
        SimpleRecord[] records = Stream.generate(
                        () -> new SimpleRecord(timestamp(), generator.bytes(random.nextInt(200))))
                .limit(1 + random.nextInt(5))
                .toArray(SimpleRecord[]::new);
        Compression codec = random.nextInt(4) == 0 ? Compression.gzip().build() : Compression.NONE;
        producer.last = isTransactional
                ? MemoryRecords.withTransactionalRecords(codec, producer.id, producer.epoch, producer.sequence, records)
                : MemoryRecords.withIdempotentRecords(codec, producer.id, producer.epoch, producer.sequence, records);
        producer.lastOffset = end;
        producer.sequence += records.length;
        batches.put(end, LogObserver.describe(producer.last.firstBatch()));
        end += records.length;
        writtenBytes += producer.last.sizeInBytes();
        sendLast(producer);
    }

    private long timestamp() {
        long timestamp = random.nextInt(100) < oddTimestampPercent
                ? RecordGenerator.oneOf(random, ODD_TIMESTAMPS)
                : RecordGenerator.RECENT + 10 * end - random.nextInt(300);
        timestamps.add(Math.max(0, timestamp));
        return timestamp;
    }

    private void sendLast(Producer producer) {
        for (PartitionClient client : List.of(local, tiered)) {
            assertThat(client.produce(producer.last))
                    .as("the offset of the last batch of producer %d in %s", producer.id, client.topic)
                    .isEqualTo(producer.lastOffset);
        }
    }

    /** A producer whose batches are deleted may be forgotten. */
    private boolean retry(Producer producer) {
        boolean isKnown = producer.last != null && producer.lastOffset >= start;
        if (isKnown) {
            sendLast(producer);
        }
        return isKnown;
    }

    private void endTransaction(Producer producer, boolean commits) {
        if (producer.open.isEmpty()) {
            return;
        }
        producer.epoch++;
        producer.sequence = 0;
        local.endTransaction(producer.id, producer.epoch, commits);
        tiered.endTransaction(producer.id, producer.epoch, commits);
        if (!commits) {
            producer.open.forEach(offset -> batches.merge(offset, LogObserver.ABORTED, String::concat));
        }
        producer.open.clear();
        batches.put(end++, LogObserver.marker(producer.id, commits));
    }

    /** The offset may be inside a batch or a transaction, and in either tier. */
    private void deleteRecords() {
        long offset = random.nextLong(1 + lastStable() / (random.nextInt(4) == 0 ? 1 : 3));
        start = Math.max(start, offset);
        assertThat(List.of(local.deleteBefore(offset), tiered.deleteBefore(offset)))
                .as("the low watermarks after DeleteRecords before offset %d", offset)
                .containsOnly(start);
    }

    private long lastStable() {
        return transactional.stream()
                .flatMap(producer -> producer.open.stream())
                .reduce(end, Math::min);
    }

    /** Ends all transactions, and waits until records have left the leader's disk. */
    void awaitTiered() throws Exception {
        transactional.forEach(producer -> endTransaction(producer, random.nextBoolean()));
        long enough = writtenBytes + TIERED_BYTES;
        write(40, false);
        while (writtenBytes < enough) {
            send(idempotent.getLast(), false);
        }
        transactional.forEach(producer -> endTransaction(producer, random.nextBoolean()));
        TopicCheck.eventually(() -> assertThat(localStart())
                .as("the local start of %s", tiered.topic)
                .isGreaterThan(start));
    }

    private long localStart() {
        return tiered.listOffset(ListOffsetsRequest.EARLIEST_LOCAL_TIMESTAMP, IsolationLevel.READ_UNCOMMITTED)
                .offset();
    }

    /** Compares the topics with each other, and with what was written. */
    void compare() {
        local.close();
        tiered.close();
        long localStart = localStart();
        for (Producer producer : idempotent) {
            if (retry(producer) && producer.lastOffset < localStart) {
                retriesFromStore++;
            }
        }
        long stable = lastStable();
        List<Long> offsets =
                start < stable ? random.longs(4, start, stable).boxed().toList() : List.of();
        List<Long> times = Stream.generate(() -> RecordGenerator.oneOf(random, timestamps) + random.nextInt(2))
                .limit(4)
                .toList();
        int maxBytes = 1 << (8 + random.nextInt(12));
        List<List<String>> seen = new ArrayList<>();
        for (PartitionClient client : List.of(local, tiered)) {
            LogObserver observer = new LogObserver(client, start, stable, end);
            assertThat(observer.batches(maxBytes))
                    .as("the batches of %s from offset %d", client.topic, start)
                    .isEqualTo(start < stable ? batches.subMap(batches.floorKey(start), stable) : Map.of());
            seen.add(observer.probe(offsets, times));
        }
        assertThat(seen.getLast())
                .as("what %s answers, and %s", tiered.topic, local.topic)
                .isEqualTo(seen.getFirst());
        readFromStore += Math.max(0, Math.min(localStart, stable) - start);
    }

    /** Returns how many of the compared records were no longer in the leader's local log. */
    long readFromStore() {
        return readFromStore;
    }

    /** Returns how many duplicates were detected whose originals were no longer in the leader's local log. */
    long retriesFromStore() {
        return retriesFromStore;
    }

    @Override
    public void close() {
        local.close();
        tiered.close();
    }
}
