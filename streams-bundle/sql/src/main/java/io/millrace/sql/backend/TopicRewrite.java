package io.millrace.sql.backend;

import io.millrace.sql.catalog.Cancellation;
import io.millrace.sql.plan.Exprs;
import io.millrace.sql.platform.Node;
import io.millrace.sql.platform.PartitionReader;
import io.millrace.sql.source.LiveRows;
import io.millrace.sql.source.RowEvent;
import io.millrace.sql.source.SourceTable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.utils.Utils;

/**
 * Appends an event for some of the rows in a source's topic, between two commits of its connector. A batch commits only
 * if it directly follows what was read, so it never overrides a newer event, not even on a node that is cut off.
 */
final class TopicRewrite implements AutoCloseable {

    private static final int BATCH_ROWS = 10_000;
    private static final int BATCH_BYTES = 4 << 20;
    /** That of the connector. */
    private static final int MAX_RECORD_BYTES = 64 << 20;

    private static final Duration MARKER_TIMEOUT = Duration.ofSeconds(3);

    final LiveRows rows;

    private final Resources resources;
    private final String topic;
    private final PartitionReader reader;
    private final Cancellation cancellation;
    private Producer<byte[], byte[]> producer;
    private byte[] next = new byte[0];
    private long batchBytes;
    private int batchRows;

    TopicRewrite(Resources resources, String topic, SourceTable table, Cancellation cancellation) {
        this.resources = resources;
        this.topic = topic;
        this.cancellation = cancellation;
        this.reader = new PartitionReader(
                resources.topics.reader(topic, 0), table.offsets().start());
        this.rows = new LiveRows(table, topic, resources.space());
    }

    /** Reads to the end of the topic, and returns that offset. */
    long catchUp() {
        long end = reader.settledOffset(cancellation);
        for (Record record = reader.next(end, cancellation); record != null; record = reader.next(end, cancellation)) {
            rows.add(record);
        }
        return end;
    }

    /** Returns whether rows remain. After an exception, the rewrite must be closed. */
    boolean appendBatch(
            Predicate<RowEvent> wanted, BiFunction<RowEvent, String, ProducerRecord<byte[], byte[]>> event) {
        long end = catchUp();
        List<ProducerRecord<byte[], byte[]>> batch = new ArrayList<>();
        batchBytes = 0;
        batchRows = 0;
        next = rows.visit(next, row -> {
            if (wanted.test(row)) {
                batch.add(event.apply(row, topic));
                batchBytes += row.json().length();
            }
            return ++batchRows < BATCH_ROWS && batchBytes < BATCH_BYTES;
        });
        if (!batch.isEmpty()) {
            append(batch, end);
        }
        return next != null;
    }

    /** A snapshot cannot replace rows without a key one by one. */
    void appendTruncate() {
        // A marker on its way would take the expected offset. A lost one is replaced only by the snapshot's commit.
        long written = reader.highWatermark();
        if (written > 0) {
            new PartitionReader(reader.log(), written - 1).await(MARKER_TIMEOUT);
        }
        append(
                List.of(new ProducerRecord<>(
                        topic, 0, null, Utils.utf8("{\"before\":null,\"after\":null,\"op\":\"t\"}"))),
                reader.highWatermark());
    }

    /**
     * Fills the topic up to the offset with empty records of aborted transactions. It does not wait for open transactions,
     * because one whose marker was lost ends only with the connector's next commit.
     */
    void padTo(long offset) {
        ProducerRecord<byte[], byte[]> empty = new ProducerRecord<>(topic, 0, null, null);
        for (long end = reader.highWatermark(); end < offset; end = reader.highWatermark()) {
            cancellation.check();
            beginTransaction();
            try {
                List<Future<RecordMetadata>> sent =
                        Exprs.map(Collections.nCopies((int) Math.min(offset - end, BATCH_ROWS), empty), producer::send);
                producer.flush();
                sent.forEach(Node::await);
            } finally {
                producer.abortTransaction();
            }
        }
    }

    private void beginTransaction() {
        if (producer == null) {
            producer = resources.node.producer(Map.of(
                    "transactional.id",
                    "millrace-sql-" + topic,
                    "transaction.timeout.ms",
                    15_000,
                    "max.request.size",
                    MAX_RECORD_BYTES,
                    "buffer.memory",
                    2L * MAX_RECORD_BYTES));
            producer.initTransactions();
        }
        producer.beginTransaction();
    }

    private void append(List<ProducerRecord<byte[], byte[]>> batch, long offset) {
        beginTransaction();
        try {
            List<Future<RecordMetadata>> sent = Exprs.map(batch, producer::send);
            producer.flush();
            if (Exprs.map(sent, Node::await).getLast().offset() != offset + batch.size() - 1) {
                throw new KafkaException("another producer has written to topic " + topic);
            }
        } catch (KafkaException e) {
            producer.abortTransaction();
            throw e;
        }
        producer.commitTransaction();
    }

    @Override
    public void close() {
        rows.close();
        if (producer != null) {
            producer.close(Duration.ZERO);
        }
    }
}
