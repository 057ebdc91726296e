package io.millrace.broker;

import static io.millrace.broker.RestartableCluster.leader;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * When a leader hangs, Kafka's Java producer leaves up to five requests in flight to it and sends later batches to the
 * new leader. It retries the five only after their timeout. If the new leader rejects them as out of order, the
 * producer stalls until its delivery timeout, then bumps its epoch and writes duplicates.
 */
@Timeout(180)
class RetryAfterFailoverTest {

    private static final String TOPIC = "payments";
    private static final long PRODUCER_ID = 7;
    private static final int IN_FLIGHT = 5;
    private static final int TOTAL = 25;

    @TempDir
    private Path directory;

    @Test
    void batchesInFlightToTheFormerLeaderAreDuplicatesAfterAnyNumberOfLaterBatches() throws Exception {
        try (RestartableCluster cluster = new RestartableCluster(directory, 3, Map.of())) {
            cluster.create(TOPIC, List.of(3, 2, 1), Map.of());
            cluster.awaitInSync(TOPIC);
            produce(cluster, 0, IN_FLIGHT);

            cluster.stop(3);
            cluster.awaitPartition(TOPIC, partition -> leader(partition) == 2);
            produce(cluster, IN_FLIGHT, TOTAL);
            produce(cluster, 0, IN_FLIGHT);

            cluster.assertValues(
                    TOPIC, IntStream.range(0, TOTAL).mapToObj(Integer::toString).toList());
        }
    }

    @Test
    void theyAreStillDuplicatesAfterTheNewLeaderRestarts() throws Exception {
        try (RestartableCluster cluster = new RestartableCluster(directory, 3, Map.of())) {
            cluster.create(TOPIC, List.of(3, 2, 1), Map.of());
            cluster.awaitInSync(TOPIC);
            produce(cluster, 0, IN_FLIGHT);

            cluster.stop(3);
            cluster.awaitPartition(TOPIC, partition -> leader(partition) == 2);
            produce(cluster, IN_FLIGHT, TOTAL);
            cluster.stop(1, 2);
            cluster.start(1, 2);
            cluster.awaitPartition(TOPIC, partition -> leader(partition) > 0);
            produce(cluster, 0, IN_FLIGHT);

            cluster.assertValues(
                    TOPIC, IntStream.range(0, TOTAL).mapToObj(Integer::toString).toList());
        }
    }

    /** Sends one batch per sequence number to the leader, and expects that number as its offset. */
    private static void produce(RestartableCluster cluster, int from, int to) throws Exception {
        Set<Errors> retriable =
                Set.of(Errors.NOT_LEADER_OR_FOLLOWER, Errors.UNKNOWN_TOPIC_OR_PARTITION, Errors.NOT_ENOUGH_REPLICAS);
        try (WireClient wire =
                new WireClient(cluster.node(leader(cluster.partition(TOPIC))).advertised())) {
            for (int sequence : IntStream.range(from, to).toArray()) {
                RestartableCluster.await(() -> {
                    PartitionProduceResponse response = send(wire, sequence);
                    Errors error = Errors.forCode(response.errorCode());
                    if (retriable.contains(error)) {
                        return false;
                    }
                    assertThat(error).as("result of sequence %d", sequence).isEqualTo(Errors.NONE);
                    assertThat(response.baseOffset()).isEqualTo(sequence);
                    return true;
                });
            }
        }
    }

    private static PartitionProduceResponse send(WireClient wire, int sequence) throws IOException {
        MemoryRecords records = MemoryRecords.withIdempotentRecords(
                Compression.NONE,
                PRODUCER_ID,
                (short) 0,
                sequence,
                new SimpleRecord(Integer.toString(sequence).getBytes(UTF_8)));
        ProduceRequestData request =
                new ProduceRequestData().setAcks((short) -1).setTimeoutMs(30_000);
        request.topicData()
                .add(new TopicProduceData()
                        .setName(TOPIC)
                        .setPartitionData(
                                List.of(new PartitionProduceData().setIndex(0).setRecords(records))));
        return ((ProduceResponseData) wire.call(ApiKeys.PRODUCE, 9, request))
                .responses()
                .iterator()
                .next()
                .partitionResponses()
                .getFirst();
    }
}
