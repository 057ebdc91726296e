package io.millrace.broker;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopic;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/** A transactional producer whose request versions can be chosen individually. It retries as clients do. */
final class WireProducer implements AutoCloseable {

    private interface Request {
        short send() throws IOException;
    }

    private final WireClient wire;
    /** Also the name of its topic. */
    private final String transactionalId;

    private final Map<Integer, Integer> sequences = new HashMap<>();
    private long producerId;
    private short epoch;

    WireProducer(String address, String transactionalId) throws IOException {
        this.wire = new WireClient(address);
        this.transactionalId = transactionalId;
        FindCoordinatorRequestData find =
                new FindCoordinatorRequestData().setKey(transactionalId).setKeyType((byte) 1);
        succeed(() -> ((FindCoordinatorResponseData) wire.call(ApiKeys.FIND_COORDINATOR, 3, find)).errorCode());
        InitProducerIdRequestData init = new InitProducerIdRequestData()
                .setTransactionalId(transactionalId)
                .setTransactionTimeoutMs(600_000);
        succeed(() -> {
            InitProducerIdResponseData response =
                    (InitProducerIdResponseData) wire.call(ApiKeys.INIT_PRODUCER_ID, 4, init);
            producerId = response.producerId();
            epoch = response.producerEpoch();
            return response.errorCode();
        });
    }

    void add(int partition) throws IOException {
        AddPartitionsToTxnRequestData request = new AddPartitionsToTxnRequestData()
                .setV3AndBelowTransactionalId(transactionalId)
                .setV3AndBelowProducerId(producerId)
                .setV3AndBelowProducerEpoch(epoch);
        request.v3AndBelowTopics()
                .add(new AddPartitionsToTxnTopic().setName(transactionalId).setPartitions(List.of(partition)));
        succeed(() -> ((AddPartitionsToTxnResponseData) wire.call(ApiKeys.ADD_PARTITIONS_TO_TXN, 3, request))
                .resultsByTopicV3AndBelow()
                .find(transactionalId)
                .resultsByPartition()
                .find(partition)
                .partitionErrorCode());
    }

    void produce(int version, int partition, String value) throws IOException {
        int sequence = sequences.merge(partition, 1, Integer::sum) - 1;
        send(
                version,
                transactionalId,
                partition,
                MemoryRecords.withTransactionalRecords(
                        Compression.NONE, producerId, epoch, sequence, new SimpleRecord(value.getBytes(UTF_8))));
    }

    /** Uses the producer id outside of transactions, with an epoch that the coordinator has not assigned. */
    void produceWithLaterEpoch(int partition) throws IOException {
        send(
                9,
                null,
                partition,
                MemoryRecords.withIdempotentRecords(
                        Compression.NONE, producerId, (short) (epoch + 5), 0, new SimpleRecord(new byte[0])));
    }

    private void send(int version, String id, int partition, MemoryRecords records) throws IOException {
        ProduceRequestData request = new ProduceRequestData()
                .setTransactionalId(id)
                .setAcks((short) -1)
                .setTimeoutMs(30_000);
        request.topicData()
                .add(new TopicProduceData()
                        .setName(transactionalId)
                        .setPartitionData(List.of(
                                new PartitionProduceData().setIndex(partition).setRecords(records))));
        succeed(() -> ((ProduceResponseData) wire.call(ApiKeys.PRODUCE, version, request))
                .responses()
                .iterator()
                .next()
                .partitionResponses()
                .getFirst()
                .errorCode());
    }

    Errors end(int version, boolean commit) throws IOException {
        EndTxnRequestData request = new EndTxnRequestData()
                .setTransactionalId(transactionalId)
                .setProducerId(producerId)
                .setProducerEpoch(epoch)
                .setCommitted(commit);
        return retry(() -> {
            EndTxnResponseData response = (EndTxnResponseData) wire.call(ApiKeys.END_TXN, version, request);
            if (version >= 5 && response.errorCode() == 0) {
                producerId = response.producerId();
                epoch = response.producerEpoch();
                sequences.clear();
            }
            return response.errorCode();
        });
    }

    private static void succeed(Request request) throws IOException {
        assertThat(retry(request)).isEqualTo(Errors.NONE);
    }

    private static Errors retry(Request request) throws IOException {
        Errors error;
        do {
            error = Errors.forCode(request.send());
        } while (error.exception() instanceof RetriableException && !Thread.interrupted());
        return error;
    }

    @Override
    public void close() throws IOException {
        wire.close();
    }
}
