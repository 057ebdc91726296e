package io.millrace.itest.storage;

import static org.apache.kafka.common.IsolationLevel.READ_COMMITTED;
import static org.apache.kafka.common.IsolationLevel.READ_UNCOMMITTED;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.AbortedTransaction;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData.EpochEndOffset;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.ListOffsetsRequest;

/**
 * What a client can learn of a partition that nobody writes to. Two partitions differ in their leader epochs and in the
 * timestamps of their markers, so those are checked against the partition's own batches and left out of the results.
 */
final class LogObserver {

    static final String ABORTED = ", aborted";

    private final PartitionClient client;
    private final long start;
    private final long stable;
    private final long end;
    /** The batches from the start to the end, by base offset. */
    private final TreeMap<Long, RecordBatch> log = new TreeMap<>();

    /** Checks the partition's start offset, last stable offset and end offset. */
    LogObserver(PartitionClient client, long start, long stable, long end) {
        this.client = client;
        this.start = start;
        this.stable = stable;
        this.end = end;
        assertThat(List.of(
                        client.listOffset(ListOffsetsRequest.EARLIEST_TIMESTAMP, READ_UNCOMMITTED)
                                .offset(),
                        client.listOffset(ListOffsetsRequest.LATEST_TIMESTAMP, READ_COMMITTED)
                                .offset(),
                        client.listOffset(ListOffsetsRequest.LATEST_TIMESTAMP, READ_UNCOMMITTED)
                                .offset()))
                .as("the start, last stable and end offsets of %s", client.topic)
                .containsExactly(start, stable, end);
        for (long offset = start;
                offset < end;
                offset = log.lastEntry().getValue().nextOffset()) {
            FetchResponse.recordsOrFail(client.fetch(offset, 1 << 20, READ_UNCOMMITTED))
                    .batches()
                    .forEach(batch -> log.put(batch.baseOffset(), batch));
        }
    }

    static String describe(RecordBatch batch) {
        batch.ensureValid();
        return batch.isControlBatch()
                ? marker(batch.producerId(), !isAbortMarker(batch))
                : "producer " + batch.producerId() + ", sequence " + batch.baseSequence() + ", CRC " + batch.checksum();
    }

    static String marker(long producerId, boolean commits) {
        return "producer " + producerId + (commits ? " commits" : " aborts");
    }

    private static boolean isAbortMarker(RecordBatch batch) {
        return batch.isControlBatch()
                && ControlRecordType.parse(batch.iterator().next().key()) == ControlRecordType.ABORT;
    }

    /** Describes each batch that a {@code read_committed} consumer gets, and whether it skips it. */
    Map<Long, String> batches(int maxBytes) {
        Map<Long, String> seen = new TreeMap<>();
        for (long offset = start; offset < stable; ) {
            offset = fetchCommitted(offset, maxBytes, seen);
        }
        return seen;
    }

    /** Filters as Kafka's consumer does, and returns the next offset. */
    private long fetchCommitted(long offset, int maxBytes, Map<Long, String> seen) {
        FetchResponseData.PartitionData fetched = client.fetch(offset, maxBytes, READ_COMMITTED);
        assertThat(fetched.logStartOffset())
                .as("the log start offset in a fetch of %s", client.topic)
                .isIn(start, -1L);
        Queue<AbortedTransaction> ahead =
                new PriorityQueue<>(Comparator.comparingLong(AbortedTransaction::firstOffset));
        if (fetched.abortedTransactions() != null) {
            ahead.addAll(fetched.abortedTransactions());
        }
        Set<Long> aborting = new HashSet<>();
        long next = offset;
        for (RecordBatch batch : FetchResponse.recordsOrFail(fetched).batches()) {
            while (!ahead.isEmpty() && ahead.peek().firstOffset() <= batch.lastOffset()) {
                aborting.add(ahead.remove().producerId());
            }
            if (isAbortMarker(batch)) {
                aborting.remove(batch.producerId());
            }
            boolean isSkipped = !batch.isControlBatch() && aborting.contains(batch.producerId());
            seen.put(batch.baseOffset(), describe(batch) + (isSkipped ? ABORTED : ""));
            next = batch.nextOffset();
        }
        return next;
    }

    /** Returns the answers to fetches at those offsets, and to searches for those times. */
    List<String> probe(List<Long> offsets, List<Long> times) {
        checkEpochs();
        List<String> answers = new ArrayList<>();
        for (long offset : offsets) {
            TreeMap<Long, String> seen = new TreeMap<>();
            fetchCommitted(offset, 1, seen);
            answers.add("offset " + offset + " is in " + seen.firstEntry());
        }
        for (long time : times) {
            answers.add(search(time, READ_COMMITTED));
            answers.add(search(time, READ_UNCOMMITTED));
        }
        answers.add(search(ListOffsetsRequest.MAX_TIMESTAMP, READ_UNCOMMITTED));
        return answers;
    }

    private String search(long time, IsolationLevel isolation) {
        ListOffsetsPartitionResponse found = client.listOffset(time, isolation);
        String question = "time " + time + " with " + isolation;
        if (found.offset() < 0) {
            return question + " is not found";
        }
        assertThat(found.offset()).as("%s in %s", question, client.topic).isBetween(start, end - 1);
        RecordBatch batch = log.floorEntry(found.offset()).getValue();
        assertThat(found.leaderEpoch())
                .as("the leader epoch for %s in %s", question, client.topic)
                .isEqualTo(batch.partitionLeaderEpoch());
        if (batch.isControlBatch()) {
            // Which of two markers is the newest depends on the millisecond.
            return question + " is at a marker"
                    + (time == ListOffsetsRequest.MAX_TIMESTAMP ? "" : " at offset " + found.offset());
        }
        return question + " is at offset " + found.offset() + " with timestamp " + found.timestamp();
    }

    /** Each epoch that has records ends where the records of the next one begin. */
    private void checkEpochs() {
        TreeMap<Integer, Long> ends = new TreeMap<>();
        log.values().forEach(batch -> ends.put(batch.partitionLeaderEpoch(), batch.nextOffset()));
        ends.forEach((epoch, offset) -> assertThat(client.endOfEpoch(epoch))
                .as("the end of epoch %d in %s", epoch, client.topic)
                .extracting(EpochEndOffset::leaderEpoch, EpochEndOffset::endOffset)
                .containsExactly(epoch, offset));
    }
}
