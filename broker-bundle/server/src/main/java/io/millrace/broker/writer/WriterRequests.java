package io.millrace.broker.writer;

import io.millrace.api.log.LogWriter.Appended;
import io.millrace.api.log.LogWriter.Batch;
import io.millrace.api.log.LogWriter.Committer;
import io.millrace.api.log.LogWriter.Position;
import io.millrace.api.log.LogWriter.Producer;
import io.millrace.api.log.RefusedWriteException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.message.ProduceResponseData.TopicProduceResponse;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.EndTxnRequest;
import org.apache.kafka.common.requests.InitProducerIdRequest;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.ProduceResponse;
import org.apache.kafka.common.requests.TxnOffsetCommitRequest;

/**
 * Builds a writer's Kafka requests. The versions add partitions to a transaction implicitly (KIP-890) and identify
 * topics by name.
 */
record WriterRequests(String transactionalId) {

    private static final short METADATA = 12;
    private static final short INIT_PRODUCER_ID = 4;
    private static final short PRODUCE = 12;
    private static final short TXN_OFFSET_COMMIT = 5;
    private static final short END_TXN = 5;
    private static final short ALL = -1;
    private static final int TIMEOUT_MS = 30_000;

    SingleRequest<Void> create(String topic) {
        MetadataRequestData request = new MetadataRequestData()
                .setTopics(List.of(new MetadataRequestTopic().setName(topic)))
                .setAllowAutoTopicCreation(true);
        return new SingleRequest<>(new MetadataRequest(request, METADATA), response -> {
            ((MetadataResponse) response)
                    .data()
                    .topics()
                    .forEach(described -> check(described.errorCode(), "topic " + topic));
            return null;
        });
    }

    SingleRequest<Producer> open(Duration timeout) {
        InitProducerIdRequestData request = new InitProducerIdRequestData()
                .setTransactionalId(transactionalId)
                .setTransactionTimeoutMs((int) Math.min(Integer.MAX_VALUE, timeout.toMillis()));
        return new SingleRequest<>(new InitProducerIdRequest.Builder(request).build(INIT_PRODUCER_ID), response -> {
            InitProducerIdResponseData opened = (InitProducerIdResponseData) response.data();
            check(opened.errorCode(), "transactional id " + transactionalId);
            return new Producer(opened.producerId(), opened.producerEpoch());
        });
    }

    /** @param batches at most one per partition */
    ProduceRequest append(List<Batch> batches) {
        ProduceRequestData request = new ProduceRequestData()
                .setTransactionalId(transactionalId)
                .setAcks(ALL)
                .setTimeoutMs(TIMEOUT_MS);
        for (Batch batch : batches) {
            TopicProduceData topic = request.topicData().find(batch.topic(), Uuid.ZERO_UUID);
            if (topic == null) {
                topic = new TopicProduceData().setName(batch.topic());
                request.topicData().add(topic);
            }
            topic.partitionData()
                    .add(new PartitionProduceData()
                            .setIndex(batch.partition())
                            .setRecords(MemoryRecords.readableRecords(
                                    batch.records().duplicate())));
        }
        return new ProduceRequest(request, PRODUCE);
    }

    /** @return one result per batch */
    List<Appended> appended(List<Batch> batches, ProduceResponse response) {
        Map<String, Map<Integer, PartitionProduceResponse>> topics = new HashMap<>();
        for (TopicProduceResponse topic : response.data().responses()) {
            Map<Integer, PartitionProduceResponse> partitions =
                    topics.computeIfAbsent(topic.name(), _ -> new HashMap<>());
            topic.partitionResponses().forEach(partition -> partitions.put(partition.index(), partition));
        }
        List<Appended> appended = new ArrayList<>();
        for (Batch batch : batches) {
            PartitionProduceResponse result = topics.get(batch.topic()).get(batch.partition());
            appended.add(new Appended(
                    result.errorCode(), result.errorMessage(), result.baseOffset(), result.logAppendTimeMs()));
        }
        return appended;
    }

    SingleRequest<Void> commit(Producer producer, Committer committer, List<Position> positions) {
        TxnOffsetCommitRequestData request = new TxnOffsetCommitRequestData()
                .setTransactionalId(transactionalId)
                .setGroupId(committer.group())
                .setProducerId(producer.id())
                .setProducerEpoch(producer.epoch())
                .setMemberId(committer.member())
                .setGenerationIdOrMemberEpoch(committer.generation())
                .setGroupInstanceId(committer.instance().orElse(null));
        Map<String, TxnOffsetCommitRequestTopic> topics = new HashMap<>();
        for (Position position : positions) {
            topics.computeIfAbsent(position.topic(), name -> new TxnOffsetCommitRequestTopic().setName(name))
                    .partitions()
                    .add(new TxnOffsetCommitRequestPartition()
                            .setPartitionIndex(position.partition())
                            .setCommittedOffset(position.offset())
                            .setCommittedLeaderEpoch(position.leaderEpoch())
                            .setCommittedMetadata(position.metadata()));
        }
        request.setTopics(List.copyOf(topics.values()));
        return new SingleRequest<>(new TxnOffsetCommitRequest(request, TXN_OFFSET_COMMIT), response -> {
            ((TxnOffsetCommitResponseData) response.data())
                    .topics()
                    .forEach(topic -> topic.partitions()
                            .forEach(partition -> check(
                                    partition.errorCode(),
                                    "offset of group " + committer.group() + " in " + topic.name() + "-"
                                            + partition.partitionIndex())));
            return null;
        });
    }

    SingleRequest<Producer> end(Producer producer, boolean commit) {
        EndTxnRequestData request = new EndTxnRequestData()
                .setTransactionalId(transactionalId)
                .setProducerId(producer.id())
                .setProducerEpoch(producer.epoch())
                .setCommitted(commit);
        return new SingleRequest<>(new EndTxnRequest.Builder(request, true).build(END_TXN), response -> {
            EndTxnResponseData ended = (EndTxnResponseData) response.data();
            check(ended.errorCode(), "transaction of " + transactionalId);
            return new Producer(ended.producerId(), ended.producerEpoch());
        });
    }

    private static void check(short error, String subject) {
        if (error != Errors.NONE.code()) {
            throw new RefusedWriteException(
                    error, subject + ": " + Errors.forCode(error).message());
        }
    }
}
