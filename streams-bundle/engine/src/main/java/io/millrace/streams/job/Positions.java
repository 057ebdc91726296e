package io.millrace.streams.job;

import io.millrace.api.log.LocalLogs;
import io.millrace.api.log.LogReader;
import io.millrace.streams.checkpoint.BatchIdentity;
import io.millrace.streams.checkpoint.Checkpoint;
import io.millrace.streams.checkpoint.CheckpointRecords;
import io.millrace.streams.checkpoint.Topics;
import io.millrace.streams.checkpoint.TruncationDetector;
import io.millrace.streams.checkpoint.UnfitStateException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.common.utils.Utils;

/**
 * A job's positions as they are committed: as offsets of its group, where Kafka's tools see and set them, and in its checkpoint topic, where they last
 * as long as its state does.
 *
 * @param previous what was committed before this run
 */
record Positions(String checkpoint, Topics topics, LocalLogs logs, Checkpoint previous, String truncationAdvice) {

    /** @param stopping ends it early; what is returned then is of no use */
    static Checkpoint read(LocalLogs logs, String checkpoint, BooleanSupplier stopping) throws InterruptedException {
        CheckpointRecords records = new CheckpointRecords();
        if (logs.partitions(checkpoint).isPresent()) {
            // Every commit adds records, so only the last value of each key is parsed.
            Map<Bytes, byte[]> latest = new HashMap<>();
            Replay.of(logs.reader(checkpoint, 0).orElseThrow(), Long.MAX_VALUE, stopping, record ->
                    latest.put(Bytes.wrap(Utils.toArray(record.key())), Utils.toNullableArray(record.value())));
            latest.forEach((key, value) -> records.add(key.get(), value));
        }
        return records.checkpoint();
    }

    /** @param state see {@link CheckpointRecords#state} */
    void begin(Transactions transactions, byte[] state, Map<TopicPartition, Long> positions, Map<TopicPartition, String> metadata) {
        transactions.append(new ProducerRecord<>(checkpoint, 0, System.currentTimeMillis(), CheckpointRecords.stateKey(), state));
        Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
        positions.forEach((partition, offset) -> offsets.put(partition, new OffsetAndMetadata(offset, metadata.get(partition))));
        commit(transactions, offsets, partition -> lastBatchAtStart(partition, positions.get(partition)));
    }

    /** Returns the reader for an input that this run reads from the offset on. */
    TruncationDetector input(TopicPartition partition, LogReader reader, long offset) {
        return new TruncationDetector(new TopicIdReader(reader, partition.topic(), topics.id(partition.topic()), logs::topicId),
                lastBatchAtStart(partition, offset),
                replaced -> new UnfitStateException(partition + " has lost records that were already read, and offset " + replaced
                        + " now has another record; " + truncationAdvice));
    }

    private Optional<BatchIdentity> lastBatchAtStart(TopicPartition partition, long offset) {
        return previous.lastBatchBefore(partition, topics.id(partition.topic()), offset);
    }

    /** @return how many records the transaction has */
    long commit(Transactions transactions, Map<TopicPartition, OffsetAndMetadata> moved, Function<TopicPartition, Optional<BatchIdentity>> lastBatches) {
        long now = System.currentTimeMillis();
        Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
        moved.forEach((partition, offset) -> {
            String id = topics.id(partition.topic());
            // What was read of a topic before it was deleted counts, but the offsets of one that was made anew meanwhile are others.
            if (logs.topicId(partition.topic()).filter(id::equals).isPresent()) {
                offsets.put(partition, offset);
                transactions.append(new ProducerRecord<>(checkpoint, 0, now, CheckpointRecords.key(partition),
                        CheckpointRecords.value(new Checkpoint.Position(id, offset.offset(), lastBatches.apply(partition)))));
            }
        });
        return transactions.commit(offsets);
    }
}
