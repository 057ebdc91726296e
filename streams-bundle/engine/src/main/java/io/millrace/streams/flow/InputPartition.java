package io.millrace.streams.flow;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.apache.kafka.common.record.internal.Record;

/** A partition that a task reads, with the records handed in and not yet processed. The first of them is decoded: the head. */
public abstract class InputPartition {

    private final String topic;
    private final int partition;
    private final Deque<Chunk> chunks = new ArrayDeque<>();
    private Iterator<Record> records;
    private long startOffset;
    private long position;
    private BooleanSupplier caughtUp = () -> true;
    private LongSupplier end = () -> 0;
    private BooleanSupplier settled = () -> true;
    /** Up to where it has to be read before it counts as read from the start; -1 while that cannot be known. */
    private long goal = -1;

    private boolean head;
    private long headOffset;
    private long headTimestamp;
    private RecordException failure;
    private long skipped;

    protected InputPartition(String topic, int partition) {
        this.topic = topic;
        this.partition = partition;
    }

    public final String topic() {
        return topic;
    }

    public final int partition() {
        return partition;
    }

    /**
     * Before the first chunk.
     *
     * @param offset   where to read from
     * @param caughtUp whether all that can be read now was handed in
     * @param end      offset after the last record that can be read now
     * @param settled  whether the topic holds what its content at the job's start is: at once, unless the job itself writes it
     */
    public final void start(long offset, BooleanSupplier caughtUp, LongSupplier end, BooleanSupplier settled) {
        this.startOffset = offset;
        this.position = offset;
        this.caughtUp = caughtUp;
        this.end = end;
        this.settled = settled;
    }

    /** Where this run began to read. */
    public final long startOffset() {
        return startOffset;
    }

    /** Offset of the first record not yet processed: what is committed. */
    public final long position() {
        return head ? headOffset : position;
    }

    /** What is committed beside the position. */
    public String metadata() {
        return "";
    }

    /** Called on another thread if records were deleted before they were read. Reading resumes at {@code to} unless this throws. */
    public void onRecordsLost(long from, long to) {}

    public final int waitingChunks() {
        return chunks.size();
    }

    public final void add(Chunk chunk) {
        chunks.add(chunk);
        if (!head) {
            advance();
        }
    }

    /** The number of records that moved the position without being processed. */
    public final long skipped() {
        return skipped;
    }

    public final boolean hasHead() {
        return head;
    }

    public final long headTimestamp() {
        return headTimestamp;
    }

    /** Nothing here and nothing to come at this moment. */
    public final boolean isCaughtUp() {
        return !head && failure == null && caughtUp.getAsBoolean();
    }

    /** Whether what the topic held when the job started was processed. */
    public final boolean isReadFromStart() {
        if (goal < 0 && settled.getAsBoolean()) {
            goal = end.getAsLong();
        }
        return goal >= 0 && position() >= goal;
    }

    /** Why the next record cannot be read. All before it were processed, and can be committed. */
    public final Optional<RecordException> failure() {
        return Optional.ofNullable(failure);
    }

    public final void processHead() {
        try {
            process(headOffset, headTimestamp);
        } catch (RuntimeException e) {
            throw failure(headOffset, e);
        }
        head = false;
        position = headOffset + 1;
        advance();
    }

    private void advance() {
        while (failure == null) {
            if (records == null) {
                if (chunks.isEmpty()) {
                    return;
                }
                records = chunks.peek().records();
            }
            while (records.hasNext()) {
                Record record = records.next();
                if (record.offset() >= position && take(record)) {
                    return;
                }
            }
            records = null;
            position = Math.max(position, chunks.poll().nextOffset());
        }
    }

    /** @return whether to go no further for now */
    private boolean take(Record record) {
        try {
            headTimestamp = decode(record);
        } catch (RuntimeException e) {
            position = record.offset();
            failure = failure(record.offset(), e);
            return true;
        }
        if (headTimestamp < 0) {
            position = record.offset() + 1;
            skipped++;
            return false;
        }
        headOffset = record.offset();
        head = true;
        return true;
    }

    /** Makes a record the next to be processed. @return its time; a negative one if it is to be passed over */
    protected abstract long decode(Record record);

    /** Processes what was decoded last. */
    protected abstract void process(long offset, long timestamp);

    /** One line for a person, with the record's coordinates. */
    protected RecordException failure(long offset, RuntimeException e) {
        return new RecordException("record " + topic + "-" + partition + "@" + offset + ": " + e, e);
    }
}
