package io.millrace.broker.replica.simulation;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.SimpleRecord;

/**
 * A batch that a leader appended. It links to the batch before it in that leader's log, so the batches of a partition
 * form a tree, and each replica must hold a part of one path.
 */
final class AppendedBatch {

    enum Kind {
        PLAIN,
        IDEMPOTENT,
        TRANSACTIONAL,
        COMMIT,
        ABORT
    }

    /** @param size of the value; negative for a tombstone */
    record Entry(int key, long id, int size) {

        SimpleRecord toRecord(long timestamp) {
            byte[] value = size < 0
                    ? null
                    : ByteBuffer.allocate(Long.BYTES + size).putLong(id).array();
            return new SimpleRecord(timestamp, new byte[] {(byte) key}, value);
        }

        boolean matches(Record record) {
            return record.key().get(0) == key
                    && (size < 0
                            ? !record.hasValue()
                            : record.valueSize() == Long.BYTES + size
                                    && record.value().getLong(0) == id);
        }
    }

    /** What a client sends. A marker has no entries. */
    record Content(Kind kind, long producer, int sequence, List<Entry> entries, long timestamp) {

        boolean isMarker() {
            return kind == Kind.COMMIT || kind == Kind.ABORT;
        }

        MemoryRecords toRecords() {
            SimpleRecord[] records =
                    entries.stream().map(entry -> entry.toRecord(timestamp)).toArray(SimpleRecord[]::new);
            short epoch = 0;
            return switch (kind) {
                case PLAIN -> MemoryRecords.withRecords(Compression.NONE, records);
                case IDEMPOTENT ->
                    MemoryRecords.withIdempotentRecords(Compression.NONE, producer, epoch, sequence, records);
                case TRANSACTIONAL ->
                    MemoryRecords.withTransactionalRecords(Compression.NONE, producer, epoch, sequence, records);
                case COMMIT, ABORT ->
                    MemoryRecords.withEndTransactionMarker(
                            timestamp,
                            producer,
                            epoch,
                            new EndTransactionMarker(
                                    kind == Kind.COMMIT ? ControlRecordType.COMMIT : ControlRecordType.ABORT, 0));
            };
        }
    }

    /** The coordinator's decision, which holds on every path, whether or not that has the marker yet. */
    static final class Transaction {

        /** {@link Kind#COMMIT} or {@link Kind#ABORT}; null while it is open. */
        Kind outcome;
    }

    /** Null for the first batch. */
    final AppendedBatch previous;

    final int leaderEpoch;
    final long baseOffset;
    final long nextOffset;
    final Content content;
    final long appendedAt;
    /** Null unless the batch is transactional. */
    final Transaction transaction;

    AppendedBatch(AppendedBatch previous, int leaderEpoch, long baseOffset, Content content, long appendedAt) {
        this.previous = previous;
        this.leaderEpoch = leaderEpoch;
        this.baseOffset = baseOffset;
        this.nextOffset = baseOffset + Math.max(1, content.entries.size());
        this.content = content;
        this.appendedAt = appendedAt;
        this.transaction = content.kind != Kind.TRANSACTIONAL
                ? null
                : openBatch(previous, content.producer)
                        .map(open -> open.transaction)
                        .orElseGet(Transaction::new);
    }

    /** Returns the producer's last batch on the path if no marker follows it. */
    static Optional<AppendedBatch> openBatch(AppendedBatch last, long producer) {
        return latest(last, content -> content.producer == producer).filter(batch -> !batch.content.isMarker());
    }

    /** Whether the other batch is this one, or precedes it on its path. */
    boolean follows(AppendedBatch other) {
        AppendedBatch batch = this;
        while (batch != null && batch.baseOffset > other.baseOffset) {
            batch = batch.previous;
        }
        return batch == other;
    }

    /** Returns the latest batch whose content matches, on the path that ends with {@code last}, which may be null. */
    static Optional<AppendedBatch> latest(AppendedBatch last, Predicate<Content> matches) {
        AppendedBatch batch = last;
        while (batch != null && !matches.test(batch.content)) {
            batch = batch.previous;
        }
        return Optional.ofNullable(batch);
    }

    @Override
    public String toString() {
        return content.kind + " batch " + baseOffset + " to " + (nextOffset - 1) + " of epoch " + leaderEpoch;
    }
}
