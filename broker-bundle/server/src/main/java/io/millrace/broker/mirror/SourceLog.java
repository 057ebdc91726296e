package io.millrace.broker.mirror;

import java.util.List;
import java.util.Map;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.ListOffsetsRequest;

/** A partition of the source, read for a comparison within the bandwidth limit. */
record SourceLog(
        SourceConnection connection,
        TopicPartition partition,
        SourceConnection.Leader leader,
        long producerIdMask,
        Bandwidth bandwidth,
        Worker worker)
        implements RecordCursor.Log {

    private static final int CHUNK_BYTES = 1 << 20;

    @Override
    public long startOffset() {
        return listOffset(ListOffsetsRequest.EARLIEST_TIMESTAMP);
    }

    @Override
    public long endOffset() {
        return listOffset(ListOffsetsRequest.LATEST_TIMESTAMP);
    }

    private long listOffset(long timestamp) {
        var found = connection.listOffsets(Map.of(partition, leader), timestamp).get(partition);
        Errors.forCode(found.errorCode()).maybeThrow();
        return found.offset();
    }

    @Override
    public RecordCursor.Chunk read(long offset) {
        while (true) {
            FetchResponseData.PartitionData data = fetch(offset, IsolationLevel.READ_COMMITTED);
            MemoryRecords records = records(data);
            if (records.sizeInBytes() > 0 || offset >= data.highWatermark()) {
                return new RecordCursor.Chunk(
                        records, data.abortedTransactions() == null ? List.of() : masked(data), true);
            }
            records = records(fetch(offset, IsolationLevel.READ_UNCOMMITTED));
            if (records.sizeInBytes() > 0 && records.firstBatch().nextOffset() > data.lastStableOffset()) {
                return new RecordCursor.Chunk(records, List.of(), false);
            }
            // A quota, or a read from a remote tier, yields an empty response that is not the end of the log.
            worker.pause(100);
        }
    }

    private MemoryRecords records(FetchResponseData.PartitionData data) {
        return SourceBatches.translate((MemoryRecords) FetchResponse.recordsOrFail(data), producerIdMask);
    }

    private List<FetchResponseData.AbortedTransaction> masked(FetchResponseData.PartitionData data) {
        data.abortedTransactions().forEach(aborted -> aborted.setProducerId(aborted.producerId() ^ producerIdMask));
        return data.abortedTransactions();
    }

    private FetchResponseData.PartitionData fetch(long offset, IsolationLevel isolation) {
        worker.pause(bandwidth.delayMs(Worker.now()));
        int bytes = bandwidth.fetchBytes(CHUNK_BYTES);
        connection.sendFetch(Map.of(partition, leader.from(offset, bytes)), isolation, bytes, 0);
        FetchResponseData.PartitionData data = connection.receiveFetch().get(partition);
        if (data == null) {
            throw new KafkaException("the source's response lacks the partition");
        }
        Errors.forCode(data.errorCode()).maybeThrow();
        bandwidth.charge(FetchResponse.recordsSize(data), Worker.now());
        return data;
    }
}
