package io.millrace.itest.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.itest.support.Pause;
import io.millrace.itest.support.RawConnection;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData.EpochEndOffset;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.DeleteRecordsRequest;
import org.apache.kafka.common.requests.DeleteRecordsResponse;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.ListOffsetsResponse;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;
import org.apache.kafka.common.requests.OffsetsForLeaderEpochRequest;
import org.apache.kafka.common.requests.OffsetsForLeaderEpochResponse;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.ProduceResponse;
import org.apache.kafka.common.requests.TransactionResult;
import org.apache.kafka.common.requests.WriteTxnMarkersRequest;

/**
 * Sends single requests for one partition to its leader. Like a stock client it repeats them after a retriable error,
 * and fails on any other. Unlike one it chooses batches, sequences and markers, so two topics get the same offsets.
 */
final class PartitionClient implements AutoCloseable {

    private static final Duration TIMEOUT = Duration.ofSeconds(120);
    private static final int REQUEST_TIMEOUT_MS = 10_000;
    /** The last version with topic names. */
    private static final short FETCH_VERSION = 12;
    /** A marker bumps the producer epoch, so that a repeated one is not written again. */
    private static final short TRANSACTION_VERSION = 2;

    final String topic;
    private final List<Integer> ports;
    private RawConnection leader;
    private int attempts;

    PartitionClient(String topic, List<Integer> ports) {
        this.topic = topic;
        this.ports = ports;
    }

    /** Returns the base offset. */
    long produce(MemoryRecords records) {
        ProduceRequestData data = new ProduceRequestData()
                .setAcks((short) -1)
                .setTimeoutMs(REQUEST_TIMEOUT_MS)
                .setTransactionalId(records.firstBatch().isTransactional() ? topic : null);
        data.topicData()
                .add(new ProduceRequestData.TopicProduceData()
                        .setName(topic)
                        .setPartitionData(List.of(new ProduceRequestData.PartitionProduceData().setRecords(records))));
        ProduceResponse response = (ProduceResponse)
                call(new ProduceRequest(data, ProduceRequest.LAST_STABLE_VERSION_BEFORE_TRANSACTION_V2));
        return response.data()
                .responses()
                .iterator()
                .next()
                .partitionResponses()
                .getFirst()
                .baseOffset();
    }

    void endTransaction(long producerId, short nextEpoch, boolean commits) {
        call(new WriteTxnMarkersRequest.Builder(List.of(new WriteTxnMarkersRequest.TxnMarkerEntry(
                        producerId,
                        nextEpoch,
                        0,
                        TransactionResult.forId(commits),
                        List.of(new TopicPartition(topic, 0)),
                        TRANSACTION_VERSION)))
                .build());
    }

    /** Returns the low watermark. */
    long deleteBefore(long offset) {
        DeleteRecordsRequestData data = new DeleteRecordsRequestData()
                .setTimeoutMs(REQUEST_TIMEOUT_MS)
                .setTopics(List.of(new DeleteRecordsRequestData.DeleteRecordsTopic()
                        .setName(topic)
                        .setPartitions(
                                List.of(new DeleteRecordsRequestData.DeleteRecordsPartition().setOffset(offset)))));
        DeleteRecordsResponse response = (DeleteRecordsResponse) call(new DeleteRecordsRequest.Builder(data).build());
        return response.data().topics().find(topic).partitions().find(0).lowWatermark();
    }

    /** Waits for records, so the offset must be below the end for that isolation level. */
    FetchResponseData.PartitionData fetch(long offset, int maxBytes, IsolationLevel isolation) {
        FetchRequestData data = new FetchRequestData()
                .setMaxWaitMs(500)
                .setMinBytes(1)
                .setIsolationLevel(isolation.id())
                .setTopics(List.of(new FetchRequestData.FetchTopic()
                        .setTopic(topic)
                        .setPartitions(List.of(new FetchRequestData.FetchPartition()
                                .setFetchOffset(offset)
                                .setPartitionMaxBytes(maxBytes)))));
        return call(new FetchRequest(data, FETCH_VERSION), response -> {
            FetchResponseData.PartitionData fetched = ((FetchResponse) response)
                    .data()
                    .responses()
                    .getFirst()
                    .partitions()
                    .getFirst();
            return FetchResponse.recordsOrFail(fetched).batches().iterator().hasNext() ? fetched : null;
        });
    }

    ListOffsetsPartitionResponse listOffset(long timestamp, IsolationLevel isolation) {
        ListOffsetsResponse response =
                (ListOffsetsResponse) call(ListOffsetsRequest.Builder.forConsumer(true, isolation)
                        .setTimeoutMs(REQUEST_TIMEOUT_MS)
                        .setTargetTimes(List.of(new ListOffsetsRequestData.ListOffsetsTopic()
                                .setName(topic)
                                .setPartitions(List.of(
                                        new ListOffsetsRequestData.ListOffsetsPartition().setTimestamp(timestamp)))))
                        .build());
        return response.topics().getFirst().partitions().getFirst();
    }

    EpochEndOffset endOfEpoch(int leaderEpoch) {
        OffsetForLeaderEpochRequestData.OffsetForLeaderTopicCollection topics =
                new OffsetForLeaderEpochRequestData.OffsetForLeaderTopicCollection();
        topics.add(new OffsetForLeaderEpochRequestData.OffsetForLeaderTopic()
                .setTopic(topic)
                .setPartitions(List.of(
                        new OffsetForLeaderEpochRequestData.OffsetForLeaderPartition().setLeaderEpoch(leaderEpoch))));
        OffsetsForLeaderEpochResponse response = (OffsetsForLeaderEpochResponse)
                call(OffsetsForLeaderEpochRequest.Builder.forConsumer(topics).build());
        return response.data().topics().find(topic).partitions().getFirst();
    }

    private AbstractResponse call(AbstractRequest request) {
        return call(request, response -> response);
    }

    /** @param result returns null if the request must be repeated */
    private <T> T call(AbstractRequest request, Function<AbstractResponse, T> result) {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (true) {
            Object failure;
            try {
                AbstractResponse response = exchange(request);
                List<Errors> errors = response.errorCounts().keySet().stream()
                        .filter(error -> error != Errors.NONE)
                        .toList();
                assertThat(errors)
                        .as("the errors of %s", request)
                        .allMatch(error -> error.exception() instanceof RetriableException);
                T value = errors.isEmpty() ? result.apply(response) : null;
                if (value != null) {
                    return value;
                }
                failure = response;
            } catch (IOException e) {
                failure = e;
            }
            if (System.nanoTime() > deadline) {
                throw new AssertionError(request + " keeps failing: " + failure);
            }
            close();
            Pause.aMoment();
        }
    }

    private AbstractResponse exchange(AbstractRequest request) throws IOException {
        if (leader == null) {
            leader = new RawConnection(leaderPort());
        }
        return leader.receive(leader.send(request));
    }

    private int leaderPort() throws IOException {
        try (RawConnection any = new RawConnection(ports.get(attempts++ % ports.size()))) {
            MetadataResponse metadata = (MetadataResponse)
                    any.receive(any.send(new MetadataRequest.Builder(List.of(topic), false).build()));
            Node node = metadata.buildCluster().leaderFor(new TopicPartition(topic, 0));
            if (node == null) {
                throw new IOException(topic + " has no leader");
            }
            return node.port();
        }
    }

    /** The next request looks for the leader again. */
    @Override
    public void close() {
        try {
            if (leader != null) {
                leader.close();
            }
        } catch (IOException _) {
            // It is not used again.
        }
        leader = null;
    }
}
