package io.millrace.itest.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.itest.support.Pause;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;

/** Compares what clients see of a topic with its model. */
final class TopicCheck {

    /** The key of records that only roll segments. The model does not have them. */
    static final byte[] FILLER_KEY = {'f'};

    private static final Duration TIMEOUT = Duration.ofSeconds(120);

    private final TopicModel topic;
    private final Admin admin;
    private final KafkaConsumer<byte[], byte[]> consumer;

    TopicCheck(TopicModel topic, Admin admin, KafkaConsumer<byte[], byte[]> consumer) {
        this.topic = topic;
        this.admin = admin;
        this.consumer = consumer;
    }

    /** Repeats the attempt while it fails an assertion. */
    static <T> T eventually(Callable<T> attempt) throws Exception {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (true) {
            try {
                return attempt.call();
            } catch (AssertionError e) {
                if (System.nanoTime() > deadline) {
                    throw e;
                }
                Pause.betweenStatusRequests();
            }
        }
    }

    /** Returns the {@link TopicModel#essence} of the committed records. */
    List<Integer> checkRecords() throws Exception {
        List<Integer> expected = topic.essence(topic.committed());
        // Markers follow the commit, and compaction may remove a tombstone during the read.
        eventually(() ->
                assertThat(topic.essence(read())).as("the records of %s", topic).isEqualTo(expected));
        return expected;
    }

    /** Returns the observations that must be the same on every broker. */
    List<String> run(List<Long> times, boolean isKafka) throws Exception {
        List<Integer> expected = checkRecords();
        List<String> seen = new ArrayList<>(List.of("records " + expected));
        if (topic.policy.equals("delete")) {
            long earliest = offset(OffsetSpec.earliest());
            assertThat(earliest).as("the earliest offset of %s", topic).isEqualTo(topic.startOffset);
        }
        if (!topic.hasTransactions) {
            seen.add("latest offset " + offset(OffsetSpec.latest()));
        }
        if (topic.timestamps == TopicModel.Timestamps.LOG_APPEND_TIME) {
            return seen;
        }
        // Kafka searches only one segment, which may be the wrong one if records are deleted or have no timestamp.
        boolean isKafkaExact = topic.timestamps == TopicModel.Timestamps.RECENT
                && topic.startOffset == 0
                && !topic.isCompacted()
                && !topic.hasTransactions;
        for (long time : isKafkaExact || !isKafka ? times : List.<Long>of()) {
            long found = checkSearch(time, expected);
            if (isKafkaExact) {
                seen.add("time " + time + " is at offset " + found);
            }
        }
        if (isKafkaExact) {
            seen.add("the greatest timestamp is at offset " + offset(OffsetSpec.maxTimestamp()));
        }
        return seen;
    }

    private long checkSearch(long time, List<Integer> uncompactable) throws Exception {
        long found = offset(OffsetSpec.forTimestamp(time));
        TopicModel.Written record = topic.records.get(found);
        if (record != null) {
            assertThat(record.timestamp())
                    .as("the timestamp at offset %d of %s", found, topic)
                    .isGreaterThanOrEqualTo(time);
        }
        if (found >= 0) {
            assertThat(found).as("the offset for time %d in %s", time, topic).isGreaterThanOrEqualTo(topic.startOffset);
        }
        assertThat(topic.records
                        .subMap(topic.startOffset, found < 0 ? Long.MAX_VALUE : found)
                        .values())
                .as("records of %s before offset %d, which was found for time %d", topic, found, time)
                .noneMatch(earlier ->
                        earlier.timestamp() >= time && (!topic.isCompacted() || uncompactable.contains(earlier.id())));
        return found;
    }

    private long offset(OffsetSpec spec) throws Exception {
        return admin.listOffsets(Map.of(topic.partition, spec))
                .all()
                .get()
                .get(topic.partition)
                .offset();
    }

    /**
     * Reads the committed records.
     *
     * @throws IllegalStateException for a record that must never be seen, not even for a moment
     */
    List<TopicModel.Written> read() {
        List<TopicPartition> partition = List.of(topic.partition);
        consumer.assign(partition);
        consumer.seekToBeginning(partition);
        long end = consumer.endOffsets(partition).get(topic.partition);
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        List<TopicModel.Written> read = new ArrayList<>();
        long previous = topic.startOffset - 1;
        try {
            while (consumer.position(topic.partition) < end) {
                require(System.nanoTime() < deadline, consumer.position(topic.partition), "cannot be read");
                for (ConsumerRecord<byte[], byte[]> record : consumer.poll(Duration.ofMillis(20))) {
                    require(record.offset() > previous, record.offset(), "is deleted or out of order");
                    previous = record.offset();
                    if (!Arrays.equals(record.key(), FILLER_KEY)) {
                        read.add(written(record));
                    }
                }
            }
        } finally {
            consumer.unsubscribe();
        }
        return read;
    }

    private TopicModel.Written written(ConsumerRecord<byte[], byte[]> record) {
        TopicModel.Written written = topic.records.get(record.offset());
        require(written != null, record.offset(), "was never acknowledged");
        require(written.transaction().state == TopicModel.State.COMMITTED, record.offset(), "is not committed");
        require(
                written.digest() == TopicModel.digest(record.key(), record.value(), record.headers()),
                record.offset(),
                "has changed");
        require(
                topic.timestamps == TopicModel.Timestamps.LOG_APPEND_TIME || written.timestamp() == record.timestamp(),
                record.offset(),
                "has another timestamp");
        return written;
    }

    private void require(boolean condition, long offset, String otherwise) {
        if (!condition) {
            throw new IllegalStateException(topic + ": offset " + offset + " " + otherwise);
        }
    }
}
