package io.millrace.broker.metadata;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.broker.metadata.NodeImage.Address;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Test;

class ClusterImageTest {

    private static final Uuid ORDERS = new Uuid(1, 1);
    private static final MetadataRecord TOPIC =
            new MetadataRecord.TopicCreated(ORDERS, "orders", 2, 1, Map.of("retention.ms", "5"));
    private static final PartitionState MOVING =
            new PartitionState(List.of(2, 1, 3), List.of(3), List.of(1), List.of(2), List.of(1), 2, 7, 12);
    private static final List<MetadataRecord> CLUSTER = List.of(
            TOPIC,
            node(1, 10, "here"),
            node(2, 11, null),
            new MetadataRecord.NodeFenced(2, false),
            node(3, 12, null),
            new MetadataRecord.PartitionSet(ORDERS, 1, MOVING),
            new MetadataRecord.NodeRemoved(3));

    private static MetadataRecord node(int id, long epoch, String rack) {
        return new MetadataRecord.NodeRegistered(
                id,
                epoch,
                new Uuid(4, id),
                List.of(new Address("PLAINTEXT", "host-" + id, 9092), new Address("CLUSTER", "10.0.0.1", 9094)),
                rack,
                List.of(new Uuid(5, id), new Uuid(6, id)),
                Map.of("metadata.version", (short) 3));
    }

    private static ClusterImage image(List<MetadataRecord> records) {
        return ClusterImage.EMPTY.with(records);
    }

    @Test
    void aStandaloneNodeLeadsAllPartitionsWithANewLeaderEpochPerStart() {
        ClusterImage image = image(List.of(
                new MetadataRecord.LeaderStarted(5),
                TOPIC,
                new MetadataRecord.LeaderStarted(5),
                new MetadataRecord.LeaderStarted(5)));
        PartitionState state = image.partition(image.topic("orders").orElseThrow(), 1);
        assertThat(state.replicas()).containsExactly(5);
        assertThat(state.isr()).containsExactly(5);
        assertThat(state.leader()).isEqualTo(5);
        assertThat(state.leaderEpoch()).isEqualTo(2);
        assertThat(image.isLive(5)).isTrue();
    }

    /** This allows a rollback to the previous release. */
    @Test
    void aStandaloneNodeWritesOnlyRecordsThatTheFirstReleaseKnows() throws IOException {
        Set<Integer> known = Set.of(1, 2, 3, 4, 5, 6, 20, 30);
        ClusterImage image = image(List.of(
                new MetadataRecord.LeaderStarted(1),
                TOPIC,
                new MetadataRecord.PartitionsAdded(ORDERS, 4),
                new MetadataRecord.LeaderStarted(1),
                new MetadataRecord.QuotasSet(Map.of("user", "ann"), Map.of("producer_byte_rate", 1e6)),
                new MetadataRecord.ResourceConfigured(
                        new ConfigResource(ConfigResource.Type.BROKER, ""), Map.of("min.insync.replicas", "2"))));
        for (MetadataRecord record : image.toRecords()) {
            assertThat(known).contains((int) RecordCodec.encode(record)[0]);
        }
    }

    @Test
    void theImageReflectsTheControllersRecords() {
        ClusterImage image = image(CLUSTER);
        TopicImage orders = image.topic("orders").orElseThrow();
        assertThat(image.partition(orders, 1)).isEqualTo(MOVING);
        assertThat(image.nodes().live()).containsExactly(2);
        assertThat(image.isLive(1)).isFalse();
        assertThat(image.nodes().node(1).orElseThrow().address("CLUSTER"))
                .contains(new Address("CLUSTER", "10.0.0.1", 9094));
        ClusterImage without = image.with(new MetadataRecord.TopicDeleted(ORDERS));
        assertThat(without.toRecords()).noneMatch(record -> record instanceof MetadataRecord.PartitionSet);
    }

    @Test
    void aBrokerEpochIsNotReusedAfterItsNodeIsUnregistered() {
        assertThat(image(image(CLUSTER).toRecords()).nodes().lastEpoch()).isEqualTo(12);
    }

    @Test
    void anImageIsRestoredFromItsRecords() {
        ClusterImage image = image(CLUSTER);
        ClusterImage again = image(image.toRecords());
        assertThat(again.toRecords()).isEqualTo(image.toRecords());
        assertThat(again.nodes().all()).containsExactlyElementsOf(image.nodes().all());
        assertThat(again.partition(again.topic("orders").orElseThrow(), 1)).isEqualTo(MOVING);
    }

    @Test
    void applyingABatchEqualsApplyingItsRecordsOneByOne() {
        ClusterImage image = ClusterImage.EMPTY;
        for (MetadataRecord record : CLUSTER) {
            image = image.with(record);
        }
        assertThat(image.toRecords()).isEqualTo(image(CLUSTER).toRecords());
    }

    @Test
    void aPartitionThatTheTopicDoesNotHaveIsRejected() {
        assertThatThrownBy(() -> image(List.of(TOPIC, new MetadataRecord.PartitionSet(ORDERS, 2, MOVING))))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("2 partitions");
    }

    @Test
    void everyRecordSurvivesARoundTripAndTruncatedOnesAreRejected() throws IOException {
        for (MetadataRecord record : CLUSTER) {
            byte[] bytes = RecordCodec.encode(record);
            assertThat(decoded(bytes)).isEqualTo(record);
            for (int length = 0; length < bytes.length; length++) {
                byte[] part = Arrays.copyOf(bytes, length);
                assertThatThrownBy(() -> decoded(part))
                        .as("%d of %d bytes of %s", length, bytes.length, record)
                        .isInstanceOf(IOException.class);
            }
        }
    }

    private static MetadataRecord decoded(byte[] bytes) throws IOException {
        return RecordCodec.decode(new DataInputStream(new ByteArrayInputStream(bytes)));
    }
}
