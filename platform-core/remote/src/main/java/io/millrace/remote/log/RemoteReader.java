package io.millrace.remote.log;

import io.millrace.api.log.LogReader;
import io.millrace.api.log.LogSlice.AbortedTransaction;
import io.millrace.api.log.LogSlice;
import io.millrace.api.log.OffsetOutOfRangeException;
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

    /** The last Fetch version that uses topic names instead of topic ids. */
    private static final short FETCH_VERSION = 12;
    private static final short OLDEST_FETCH = 4;
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final long PAUSE_MILLIS = 100;
    private static final int LONGEST_WAIT_MILLIS = 1_000;
    private static final ByteBuffer NOTHING = ByteBuffer.allocate(0).asReadOnlyBuffer();

    private final TopicTable topics;
    private final Connections connections;
    private final TopicPartition partition;

    RemoteReader(TopicTable topics, Connections connections, TopicPartition partition) {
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
        MemoryRecords records = (MemoryRecords) data.records();
        ByteBuffer batches = records == null ? NOTHING : records.buffer().duplicate();
        long next = offset;
        if (batches.hasRemaining()) {
            int whole = 0;
            for (RecordBatch batch : records.batches()) {
                next = batch.nextOffset();
                whole += batch.sizeInBytes();
            }
            batches.limit(batches.position() + whole);
        }
        long last = next;
        List<AbortedTransaction> aborted = data.abortedTransactions() == null ? List.of() : data.abortedTransactions().stream()
                .filter(one -> one.firstOffset() < last).map(one -> new AbortedTransaction(one.producerId(), one.firstOffset())).toList();
        return new LogSlice(batches, next, end(data, isolation), aborted);
    }

    @Override
    public boolean awaitBeyond(long offset, Isolation isolation, Duration timeout) throws InterruptedException {
        long began = System.nanoTime();
        while (true) {
            long left = timeout.toMillis() - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - began);
            int now = (int) Math.max(0, Math.min(left, LONGEST_WAIT_MILLIS));
            // Limit each wait, because leadership may move.
            boolean isThere = end(fetch(offset, 1, isolation, now), isolation) > offset;
            if (Thread.interrupted()) {
                throw new InterruptedException("waiting for " + partition + " to grow beyond " + offset);
            }
            if (isThere || left <= 0) {
                return isThere;
            }
        }
    }

    private static long end(PartitionData data, Isolation isolation) {
        return isolation == Isolation.READ_COMMITTED ? data.lastStableOffset() : data.highWatermark();
    }

    private PartitionData fetch(long offset, int maxBytes, Isolation isolation, int waitMillis) {
        return led((leader, topic) -> {
            FetchRequest.Builder question = new FetchRequest.Builder(OLDEST_FETCH, FETCH_VERSION, FetchRequest.CONSUMER_REPLICA_ID, -1, waitMillis, 1,
                    Map.of(partition, new FetchRequest.PartitionData(topic.topicId(), offset, FetchRequest.INVALID_LOG_START_OFFSET, maxBytes, Optional.empty())))
                    .isolationLevel(level(isolation));
            FetchResponse response = (FetchResponse) connections.ask(leader, question);
            check(response.error());
            PartitionData data = response.data().responses().getFirst().partitions().getFirst();
            if (Errors.forCode(data.errorCode()) == Errors.OFFSET_OUT_OF_RANGE) {
                throw new OffsetOutOfRangeException("offset " + offset + " is out of range for " + partition);
            }
            check(Errors.forCode(data.errorCode()));
            return data;
        });
    }

    private long offset(long timestamp, Isolation isolation) {
        ListOffsetsTopic asked = new ListOffsetsTopic().setName(partition.topic()).setPartitions(List.of(
                new ListOffsetsPartition().setPartitionIndex(partition.partition()).setTimestamp(timestamp)));
        return led((leader, _) -> {
            ListOffsetsResponse response = (ListOffsetsResponse) connections.ask(leader,
                    ListOffsetsRequest.Builder.forConsumer(true, level(isolation)).setTargetTimes(List.of(asked)));
            ListOffsetsPartitionResponse found = response.topics().getFirst().partitions().getFirst();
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
    private interface Question<A> {
        A ask(Node leader, TopicDescription topic) throws IOException, InterruptedException;
    }

    /** Sends the request to the partition's leader, retrying with fresh metadata until the timeout. */
    private <A> A led(Question<A> question) {
        long began = System.nanoTime();
        while (true) {
            TopicDescription topic = topics.find(partition.topic()).filter(found -> partition.partition() < found.partitions().size())
                    .orElseThrow(() -> new UncheckedIOException(new IOException("partition " + partition + " does not exist")));
            Node leader = topic.partitions().get(partition.partition()).leader();
            IOException failure = new IOException("the partition has no leader");
            try {
                if (leader != null && !leader.isEmpty()) {
                    try {
                        return question.ask(leader, topic);
                    } catch (IOException unanswered) {
                        failure = unanswered;
                    }
                }
                topics.forget(partition.topic());
                if (System.nanoTime() - began > PATIENCE.toNanos()) {
                    throw new UncheckedIOException(new IOException("cannot read " + partition + ": " + failure.getMessage(), failure));
                }
                Thread.sleep(PAUSE_MILLIS);
            } catch (InterruptedException stopped) {
                Thread.currentThread().interrupt();
                throw new UncheckedIOException(new IOException("interrupted while reading " + partition, stopped));
            }
        }
    }
}
