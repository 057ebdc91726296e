package io.millrace.broker.local;

import io.millrace.api.log.LogReader;
import io.millrace.api.log.LogSlice;
import io.millrace.api.log.LogSlice.AbortedTransaction;
import io.millrace.api.log.OffsetOutOfRangeException;
import io.millrace.api.log.UnknownStartOffsetException;
import io.millrace.broker.log.PartitionLog;
import io.millrace.broker.log.RemoteReadException;
import io.millrace.broker.log.ValidBatches;
import io.millrace.broker.metadata.ClusterMetadata;
import io.millrace.broker.metadata.PartitionState;
import io.millrace.broker.metadata.TopicImage;
import io.millrace.broker.request.Brokers;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.LeaderNotAvailableException;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.ListOffsetsResponse;

/**
 * Reads a partition from its current leader: in process if this node leads it, otherwise as a Kafka client. If the
 * leader fails, it waits for the next one.
 */
final class RoutingReader implements LogReader {

    /** Identifies topics by ID, so that a node whose metadata lags does not read a recreated topic unawares. */
    private static final short FETCH_VERSION = 13;

    private static final short LIST_VERSION = 7;
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Duration MANIFEST_TIMEOUT = Duration.ofSeconds(5);
    private static final long RETRY_BACKOFF_MS = 50;
    private static final int MAX_WAIT_MS = 1_000;
    private static final ByteBuffer EMPTY = ByteBuffer.allocate(0).asReadOnlyBuffer();

    private final ClusterMetadata metadata;
    private final Brokers brokers;
    private final TopicPartition partition;

    RoutingReader(ClusterMetadata metadata, Brokers brokers, TopicPartition partition) {
        this.metadata = metadata;
        this.brokers = brokers;
        this.partition = partition;
    }

    @Override
    public long startOffset() {
        for (long start = System.nanoTime(); ; pause()) {
            try {
                return fromLeader(
                        LogReader::startOffset,
                        leader -> offset(leader, ListOffsetsRequest.EARLIEST_TIMESTAMP, Isolation.READ_UNCOMMITTED));
            } catch (RemoteReadException | LeaderNotAvailableException _) {
                if (System.nanoTime() - start > MANIFEST_TIMEOUT.toNanos()) {
                    throw new UnknownStartOffsetException(
                            partition + ": its leader cannot reach the remote store; see 'millrace status'");
                }
            }
        }
    }

    @Override
    public long endOffset(Isolation isolation) {
        return fromLeader(
                local -> local.endOffset(isolation),
                leader -> offset(leader, ListOffsetsRequest.LATEST_TIMESTAMP, isolation));
    }

    @Override
    public LogSlice read(long offset, int maxBytes, Isolation isolation) {
        return fromLeader(local -> local.read(offset, maxBytes, isolation), leader -> {
            LogSlice slice = slice(leader, offset, fetch(leader, offset, maxBytes, isolation, 0), isolation);
            boolean isBeingLoaded = slice.nextOffset() == offset && offset < slice.endOffset();
            return isBeingLoaded
                    ? slice(leader, offset, fetch(leader, offset, maxBytes, isolation, MAX_WAIT_MS), isolation)
                    : slice;
        });
    }

    @Override
    public boolean awaitBeyond(long offset, Isolation isolation, Duration timeout) throws InterruptedException {
        long start = System.nanoTime();
        while (true) {
            long remainingMs = timeout.toMillis() - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start);
            int waitMs = (int) Math.max(0, Math.min(remainingMs, MAX_WAIT_MS));
            // Wait in short steps, because leadership may move.
            boolean isAvailable = fromLeader(
                    local -> local.awaitBeyond(offset, isolation, Duration.ofMillis(waitMs)),
                    leader -> end(fetch(leader, offset, 1, isolation, waitMs), isolation) > offset);
            if (isAvailable || remainingMs <= 0) {
                return isAvailable;
            }
            if (Thread.interrupted()) {
                throw new InterruptedException("waiting for " + partition + " to grow beyond " + offset);
            }
        }
    }

    private static long end(PartitionData data, Isolation isolation) {
        return isolation == Isolation.READ_COMMITTED ? data.lastStableOffset() : data.highWatermark();
    }

    private LogSlice slice(int leader, long offset, PartitionData data, Isolation isolation) {
        MemoryRecords records = (MemoryRecords) data.records();
        ByteBuffer batches = records == null ? EMPTY : records.buffer().duplicate();
        ValidBatches valid = ValidBatches.of(batches, offset, data.highWatermark());
        if (batches.hasRemaining() && valid.bytes() == 0) {
            String message = partition + " cannot be read: the batch at offset " + offset + " from node " + leader
                    + " is corrupt; restart that node, so that it checks its log again";
            throw new UncheckedIOException(message, new IOException(message));
        }
        batches.limit(batches.position() + valid.bytes());
        long next = valid.nextOffset();
        List<AbortedTransaction> aborted = data.abortedTransactions() == null
                ? List.of()
                : data.abortedTransactions().stream()
                        .filter(transaction -> transaction.firstOffset() < next)
                        .map(transaction -> new AbortedTransaction(transaction.producerId(), transaction.firstOffset()))
                        .toList();
        return new LogSlice(batches, next, end(data, isolation), aborted);
    }

    private PartitionData fetch(int leader, long offset, int maxBytes, Isolation isolation, int waitMillis)
            throws IOException {
        TopicImage topic =
                metadata.image().topic(partition.topic()).orElseThrow(() -> new IOException("the topic was deleted"));
        FetchRequestData request = new FetchRequestData()
                .setReplicaId(-1)
                .setMaxWaitMs(waitMillis)
                .setMinBytes(1)
                .setMaxBytes(Integer.MAX_VALUE)
                .setIsolationLevel(level(isolation).id())
                .setTopics(List.of(new FetchTopic()
                        .setTopic(topic.name())
                        .setTopicId(topic.id())
                        .setPartitions(List.of(new FetchPartition()
                                .setPartition(partition.partition())
                                .setFetchOffset(offset)
                                .setPartitionMaxBytes(maxBytes)))));
        FetchResponse response = (FetchResponse) brokers.send(leader, new FetchRequest(request, FETCH_VERSION));
        if (response.error() != Errors.NONE) {
            throw new IOException(response.error().message());
        }
        PartitionData data = response.data().responses().getFirst().partitions().getFirst();
        if (Errors.forCode(data.errorCode()) == Errors.OFFSET_OUT_OF_RANGE) {
            throw new OffsetOutOfRangeException(
                    partition + " has log start offset " + data.logStartOffset() + "; out of range: offset " + offset);
        }
        // Only an error of the remote store comes with a high watermark. The caller reads again.
        if (data.errorCode() != Errors.KAFKA_STORAGE_ERROR.code() || data.highWatermark() < 0) {
            check(Errors.forCode(data.errorCode()));
        }
        return data;
    }

    private long offset(int leader, long timestamp, Isolation isolation) throws IOException {
        ListOffsetsTopic topic = new ListOffsetsTopic()
                .setName(partition.topic())
                .setPartitions(List.of(new ListOffsetsPartition()
                        .setPartitionIndex(partition.partition())
                        .setTimestamp(timestamp)));
        ListOffsetsResponse response = (ListOffsetsResponse) brokers.send(
                leader,
                ListOffsetsRequest.Builder.forConsumer(true, level(isolation))
                        .setTargetTimes(List.of(topic))
                        .build(LIST_VERSION));
        ListOffsetsPartitionResponse found =
                response.topics().getFirst().partitions().getFirst();
        if (found.errorCode() == Errors.LEADER_NOT_AVAILABLE.code()
                && timestamp == ListOffsetsRequest.EARLIEST_TIMESTAMP) {
            throw new LeaderNotAvailableException("the leader has not loaded the manifest");
        }
        check(Errors.forCode(found.errorCode()));
        return found.offset();
    }

    private static void check(Errors error) throws IOException {
        if (error != Errors.NONE) {
            throw new IOException(error.message());
        }
    }

    private static IsolationLevel level(Isolation isolation) {
        return isolation == Isolation.READ_COMMITTED ? IsolationLevel.READ_COMMITTED : IsolationLevel.READ_UNCOMMITTED;
    }

    /** A call to the partition's log on this node. */
    private interface LocalCall<A, E extends Exception> {
        A apply(LogReader local) throws E;
    }

    /** A request to a partition's leader. */
    private interface LeaderCall<A> {
        A send(int leader) throws IOException;
    }

    /**
     * Calls the current leader, and retries until that succeeds or times out. Every attempt looks for the local log
     * first, because the metadata names this node as the leader before the node has opened the log.
     */
    private <A, E extends Exception> A fromLeader(LocalCall<A, E> local, LeaderCall<A> remote) throws E {
        long start = System.nanoTime();
        while (true) {
            Optional<PartitionLog> log = metadata.log(partition);
            if (log.isPresent()) {
                return local.apply(new PartitionReader(log.get()));
            }
            IOException failure = new IOException("the partition has no leader");
            int leader = metadata.leaderNode(partition)
                    .orElseThrow(() -> new UncheckedIOException(new IOException("unknown partition " + partition)));
            if (leader != PartitionState.NO_LEADER) {
                try {
                    return remote.send(leader);
                } catch (IOException e) {
                    failure = e;
                }
            }
            if (System.nanoTime() - start > TIMEOUT.toNanos()) {
                throw new UncheckedIOException(
                        new IOException(partition + " cannot be read: " + failure.getMessage(), failure));
            }
            pause();
        }
    }

    private void pause() {
        try {
            Thread.sleep(RETRY_BACKOFF_MS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new UncheckedIOException(
                    new IOException("interrupted while waiting for a leader of " + partition, e));
        }
    }
}
