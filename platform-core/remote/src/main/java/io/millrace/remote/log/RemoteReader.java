package io.millrace.remote.log;

import io.millrace.api.log.LogReader;
import io.millrace.api.log.LogSlice;
import io.millrace.api.log.LogSlice.AbortedTransaction;
import io.millrace.api.log.OffsetOutOfRangeException;
import io.millrace.api.log.OrderedBatches;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.ListOffsetsResponse;

/** Reads a partition as a client of its leader. If the leader fails, retries until a new one is elected. */
final class RemoteReader implements LogReader {

    /** Identifies topics by ID, so that stale metadata does not lead to the records of a recreated topic. */
    private static final short FETCH_VERSION = 13;

    /** The last version that identifies topics by name, for a cluster without topic IDs. */
    private static final short FETCH_BY_NAME_VERSION = 12;

    private static final short MIN_FETCH_VERSION = 4;
    private static final Duration RETRY_TIMEOUT = Duration.ofSeconds(30);
    private static final long RETRY_BACKOFF_MS = 100;
    private static final int MAX_WAIT_MS = 1_000;
    private static final ByteBuffer EMPTY = ByteBuffer.allocate(0).asReadOnlyBuffer();

    private final TopicMetadataCache topics;
    private final BrokerConnections connections;
    private final TopicPartition partition;

    RemoteReader(TopicMetadataCache topics, BrokerConnections connections, TopicPartition partition) {
        this.topics = topics;
        this.connections = connections;
        this.partition = partition;
    }

    @Override
    public long startOffset() {
        return offset(ListOffsetsRequest.EARLIEST_TIMESTAMP, Isolation.READ_UNCOMMITTED);
    }

    @Override
    public long endOffset(Isolation isolation) {
        return offset(ListOffsetsRequest.LATEST_TIMESTAMP, isolation);
    }

    @Override
    public LogSlice read(long offset, int maxBytes, Isolation isolation) {
        PartitionData data = fetch(offset, maxBytes, isolation, 0);
        if (FetchResponse.recordsSize(data) == 0 && offset < end(data, isolation)) {
            // The leader is loading the records from its remote store.
            data = fetch(offset, maxBytes, isolation, MAX_WAIT_MS);
        }
        MemoryRecords records = (MemoryRecords) data.records();
        ByteBuffer batches = records == null ? EMPTY : records.buffer().duplicate();
        long next = offset;
        if (batches.hasRemaining()) {
            OrderedBatches valid = validBatches(records, offset, data.highWatermark());
            if (valid.bytes() == 0) {
                // Kafka notes the high watermark before it reads, so an intact batch may end after it.
                valid = validBatches(records, offset, endOffset(Isolation.READ_UNCOMMITTED));
            }
            if (valid.bytes() == 0) {
                String message = "cannot read " + partition + ": the batch at offset " + offset
                        + " is corrupt; move the leadership to an intact replica, or restore the topic";
                throw new UncheckedIOException(message, new IOException(message));
            }
            batches.limit(batches.position() + valid.bytes());
            next = valid.nextOffset();
        }
        long last = next;
        List<AbortedTransaction> aborted = data.abortedTransactions() == null
                ? List.of()
                : data.abortedTransactions().stream()
                        .filter(txn -> txn.firstOffset() < last)
                        .map(txn -> new AbortedTransaction(txn.producerId(), txn.firstOffset()))
                        .toList();
        return new LogSlice(batches, next, end(data, isolation), aborted);
    }

    private static OrderedBatches validBatches(MemoryRecords records, long offset, long endOffset) {
        OrderedBatches ordered = new OrderedBatches(offset, endOffset);
        try {
            for (RecordBatch batch : records.batches()) {
                batch.ensureValid();
                if (!ordered.add(batch.baseOffset(), batch.nextOffset(), batch.sizeInBytes())) {
                    break;
                }
            }
        } catch (CorruptRecordException _) {
            // The read that begins at this batch reports it.
        }
        return ordered;
    }

    @Override
    public boolean awaitBeyond(long offset, Isolation isolation, Duration timeout) throws InterruptedException {
        long startNanos = System.nanoTime();
        while (true) {
            long remainingMs = timeout.toMillis() - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
            int waitMs = (int) Math.max(0, Math.min(remainingMs, MAX_WAIT_MS));
            // Limit each wait, because leadership may move.
            boolean hasData = end(fetch(offset, 1, isolation, waitMs), isolation) > offset;
            if (Thread.interrupted()) {
                throw new InterruptedException("waiting for " + partition + " to grow beyond " + offset);
            }
            if (hasData || remainingMs <= 0) {
                return hasData;
            }
        }
    }

    private static long end(PartitionData data, Isolation isolation) {
        return isolation == Isolation.READ_COMMITTED ? data.lastStableOffset() : data.highWatermark();
    }

    private PartitionData fetch(long offset, int maxBytes, Isolation isolation, int waitMillis) {
        return sendToLeader((leader, topic) -> {
            FetchRequest.Builder request = new FetchRequest.Builder(
                            MIN_FETCH_VERSION,
                            Uuid.ZERO_UUID.equals(topic.topicId()) ? FETCH_BY_NAME_VERSION : FETCH_VERSION,
                            FetchRequest.CONSUMER_REPLICA_ID,
                            -1,
                            waitMillis,
                            1,
                            Map.of(
                                    partition,
                                    new FetchRequest.PartitionData(
                                            topic.topicId(),
                                            offset,
                                            FetchRequest.INVALID_LOG_START_OFFSET,
                                            maxBytes,
                                            Optional.empty())))
                    .isolationLevel(level(isolation));
            FetchResponse response = (FetchResponse) connections.send(leader, request);
            check(response.error());
            PartitionData data =
                    response.data().responses().getFirst().partitions().getFirst();
            if (Errors.forCode(data.errorCode()) == Errors.OFFSET_OUT_OF_RANGE) {
                throw new OffsetOutOfRangeException("offset " + offset + " is out of range for " + partition);
            }
            // Only an error of a Millrace node's remote store comes with a high watermark. The caller reads again.
            if (data.errorCode() != Errors.KAFKA_STORAGE_ERROR.code() || data.highWatermark() < 0) {
                check(Errors.forCode(data.errorCode()));
            }
            return data;
        });
    }

    private long offset(long timestamp, Isolation isolation) {
        ListOffsetsTopic target = new ListOffsetsTopic()
                .setName(partition.topic())
                .setPartitions(List.of(new ListOffsetsPartition()
                        .setPartitionIndex(partition.partition())
                        .setTimestamp(timestamp)));
        return sendToLeader((leader, _) -> {
            ListOffsetsResponse response = (ListOffsetsResponse) connections.send(
                    leader,
                    ListOffsetsRequest.Builder.forConsumer(true, level(isolation))
                            .setTargetTimes(List.of(target)));
            ListOffsetsPartitionResponse found =
                    response.topics().getFirst().partitions().getFirst();
            check(Errors.forCode(found.errorCode()));
            return found.offset();
        });
    }

    private static void check(Errors error) throws IOException {
        if (error != Errors.NONE) {
            throw new IOException(error.message(), error.exception());
        }
    }

    private static IsolationLevel level(Isolation isolation) {
        return isolation == Isolation.READ_COMMITTED ? IsolationLevel.READ_COMMITTED : IsolationLevel.READ_UNCOMMITTED;
    }

    /** A request to a partition's leader. */
    private interface LeaderRequest<A> {
        A send(Node leader, TopicDescription topic) throws IOException, InterruptedException;
    }

    /** Sends the request to the partition's leader, retrying with fresh metadata until the timeout. */
    private <A> A sendToLeader(LeaderRequest<A> request) {
        long startNanos = System.nanoTime();
        while (true) {
            TopicDescription topic = topics.find(partition.topic())
                    .filter(found -> partition.partition() < found.partitions().size())
                    .orElseThrow(() ->
                            new UncheckedIOException(new IOException("partition " + partition + " does not exist")));
            Node leader = topic.partitions().get(partition.partition()).leader();
            IOException failure = new IOException("the partition has no leader");
            try {
                if (leader != null && !leader.isEmpty()) {
                    try {
                        return request.send(leader, topic);
                    } catch (IOException e) {
                        failure = e;
                    }
                }
                topics.invalidate(partition.topic());
                if (System.nanoTime() - startNanos > RETRY_TIMEOUT.toNanos()) {
                    throw new UncheckedIOException(
                            new IOException("cannot read " + partition + ": " + failure.getMessage(), failure));
                }
                Thread.sleep(RETRY_BACKOFF_MS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new UncheckedIOException(new IOException("interrupted while reading " + partition, e));
            }
        }
    }
}
