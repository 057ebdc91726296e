package io.millrace.streams.job;

import io.millrace.api.log.LocalLogs;
import io.millrace.api.log.LogReader;
import io.millrace.streams.checkpoint.BatchIdentity;
import io.millrace.streams.checkpoint.Beginning;
import io.millrace.streams.checkpoint.Checkpoint;
import io.millrace.streams.checkpoint.CheckpointRecords;
import io.millrace.streams.checkpoint.Topics;
import io.millrace.streams.checkpoint.TruncationDetector;
import io.millrace.streams.checkpoint.UnfitStateException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.UnaryOperator;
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
record Positions(String checkpoint, Topics topics, LocalLogs logs, Checkpoint previous, UnaryOperator<String> truncationAdvice) {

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
                lost -> new UnfitStateException(partition + " has lost records that were already read, up to offset " + lost + "; "
                        + truncationAdvice.apply(partition.topic())));
    }

    /** Stores which inputs end before the last batch that was read, which their later records might not reveal. */
    void markTruncated(Transactions transactions, List<Beginning.Input> inputs) {
        for (Beginning.Input input : inputs) {
            Checkpoint.Position kept = previous.positions().get(input.partition());
            if (kept != null && kept.topicId().equals(input.topicId())) {
                kept.lastBatch().filter(batch -> !batch.suspect() && batch.lastOffset() >= input.end()).ifPresent(batch -> {
                    append(transactions, input.partition(), new Checkpoint.Position(kept.topicId(), kept.offset(), Optional.of(batch.withSuspect(true))));
                    transactions.commit(Map.of());
                });
            }
        }
    }

    private void append(Transactions transactions, TopicPartition partition, Checkpoint.Position position) {
        transactions.append(new ProducerRecord<>(checkpoint, 0, System.currentTimeMillis(), CheckpointRecords.key(partition), CheckpointRecords.value(position)));
    }

    private Optional<BatchIdentity> lastBatchAtStart(TopicPartition partition, long offset) {
        return previous.lastBatchBefore(partition, topics.id(partition.topic()), offset);
    }

    /** @return how many records the transaction has */
    long commit(Transactions transactions, Map<TopicPartition, OffsetAndMetadata> moved, Function<TopicPartition, Optional<BatchIdentity>> lastBatches) {
        Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
        moved.forEach((partition, offset) -> {
            String id = topics.id(partition.topic());
            // What was read of a topic before it was deleted counts, but the offsets of one that was made anew meanwhile are others.
            if (logs.topicId(partition.topic()).filter(id::equals).isPresent()) {
                offsets.put(partition, offset);
                append(transactions, partition, new Checkpoint.Position(id, offset.offset(), lastBatches.apply(partition)));
            }
        });
        return transactions.commit(offsets);
    }
}
