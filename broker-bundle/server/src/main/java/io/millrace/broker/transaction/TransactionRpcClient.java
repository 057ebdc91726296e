package io.millrace.broker.transaction;

import io.millrace.broker.metadata.PartitionState;
import io.millrace.broker.metadata.Partitions;
import io.millrace.broker.request.Brokers;
import io.millrace.broker.transaction.Transaction.Producer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopic;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopicCollection;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTransaction;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTransactionCollection;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarker;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarkerTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AddPartitionsToTxnRequest;
import org.apache.kafka.common.requests.AddPartitionsToTxnResponse;
import org.apache.kafka.common.requests.WriteTxnMarkersRequest;
import org.apache.kafka.common.requests.WriteTxnMarkersResponse;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends the inter-broker requests of transactions whose coordinator and partitions are on different nodes. */
final class TransactionRpcClient {

    private static final Logger LOG = LoggerFactory.getLogger(TransactionRpcClient.class);
    /** The AddPartitionsToTxn versions that brokers use among themselves. */
    private static final short ADD_VERSION = 5;

    private static final short VERIFY_VERSION = 4;

    private final Partitions partitions;
    private final Brokers brokers;

    TransactionRpcClient(Partitions partitions, Brokers brokers) {
        this.partitions = partitions;
        this.brokers = brokers;
    }

    /**
     * Adds partitions that this node leads to a transaction, or verifies that they are part of it.
     *
     * @param coordinatorPartition the partition of the transaction's coordinator
     */
    Map<TopicPartition, Errors> addOrVerify(
            TopicPartition coordinatorPartition,
            String id,
            Producer producer,
            Collection<TopicPartition> topicPartitions,
            boolean adds) {
        AddPartitionsToTxnTopicCollection topics = new AddPartitionsToTxnTopicCollection();
        byTopic(topicPartitions)
                .forEach((topic, indexes) ->
                        topics.add(new AddPartitionsToTxnTopic().setName(topic).setPartitions(indexes)));
        AddPartitionsToTxnTransactionCollection transactions = new AddPartitionsToTxnTransactionCollection();
        transactions.add(new AddPartitionsToTxnTransaction()
                .setTransactionalId(id)
                .setProducerId(producer.id())
                .setProducerEpoch(producer.epoch())
                .setVerifyOnly(!adds)
                .setTopics(topics));
        int node = partitions.leaderNode(coordinatorPartition).orElse(PartitionState.NO_LEADER);
        try {
            AddPartitionsToTxnResponse response = (AddPartitionsToTxnResponse) brokers.send(
                    node,
                    new AddPartitionsToTxnRequest(
                            new AddPartitionsToTxnRequestData().setTransactions(transactions),
                            adds ? ADD_VERSION : VERIFY_VERSION));
            Errors all = Errors.forCode(response.data().errorCode());
            return all == Errors.NONE
                    ? response.errors().getOrDefault(id, Map.of())
                    : errorForAll(topicPartitions, all);
        } catch (IOException e) {
            LOG.debug("transaction {}: node {} does not respond: {}", id, node, e.toString());
            return errorForAll(topicPartitions, Errors.COORDINATOR_NOT_AVAILABLE);
        }
    }

    /**
     * Sends WriteTxnMarkers to the node that leads the partitions.
     *
     * @return the error of each partition; NONE on success
     */
    Map<TopicPartition, Errors> writeMarkers(
            int node,
            Collection<TopicPartition> topicPartitions,
            long producerId,
            short producerEpoch,
            boolean commit,
            int coordinatorEpoch,
            int transactionVersion) {
        WritableTxnMarker marker = new WritableTxnMarker()
                .setProducerId(producerId)
                .setProducerEpoch(producerEpoch)
                .setTransactionResult(commit)
                .setCoordinatorEpoch(coordinatorEpoch)
                .setTransactionVersion((byte) transactionVersion)
                .setTopics(byTopic(topicPartitions).entrySet().stream()
                        .map(topic -> new WritableTxnMarkerTopic()
                                .setName(topic.getKey())
                                .setPartitionIndexes(topic.getValue()))
                        .toList());
        try {
            WriteTxnMarkersResponse response = (WriteTxnMarkersResponse) brokers.send(
                    node,
                    new WriteTxnMarkersRequest.Builder(new WriteTxnMarkersRequestData().setMarkers(List.of(marker)))
                            .build(ApiKeys.WRITE_TXN_MARKERS.latestVersion()));
            return response.errorsByProducerId()
                    .getOrDefault(producerId, errorForAll(topicPartitions, Errors.UNKNOWN_SERVER_ERROR));
        } catch (IOException e) {
            LOG.debug("node {} does not respond to WriteTxnMarkers: {}", node, e.toString());
            return errorForAll(topicPartitions, Errors.NETWORK_EXCEPTION);
        }
    }

    private static Map<String, List<Integer>> byTopic(Collection<TopicPartition> partitions) {
        Map<String, List<Integer>> topics = new HashMap<>();
        partitions.forEach(partition -> topics.computeIfAbsent(partition.topic(), _ -> new ArrayList<>())
                .add(partition.partition()));
        return topics;
    }

    private static Map<TopicPartition, Errors> errorForAll(Collection<TopicPartition> all, Errors error) {
        Map<TopicPartition, Errors> errors = new HashMap<>();
        all.forEach(partition -> errors.put(partition, error));
        return errors;
    }
}
