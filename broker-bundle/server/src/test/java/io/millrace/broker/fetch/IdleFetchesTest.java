package io.millrace.broker.fetch;

import static io.millrace.api.broker.Broker.EXTENSIBLE_FETCH_WAIT_MS;
import static io.millrace.broker.fetch.IdleFetches.EXTENDED_WAIT_MS;
import static io.millrace.broker.fetch.IdleFetches.FAILOVER_MS;
import static io.millrace.broker.fetch.IdleFetches.QUIET_MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.MetadataRecord;
import io.millrace.broker.request.Call;
import io.millrace.broker.request.Disconnect;
import io.millrace.broker.request.Endpoint;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.FetchMetadata;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.RequestHeader;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** One consumer on a stepped clock. */
class IdleFetchesTest {

    private static final Node NODE = new Node(0, "127.0.0.1", 9092);
    private static final Uuid TOPIC = new Uuid(1, 1);

    private final IdleFetches idle = new IdleFetches();
    private final Disconnect connection = new Disconnect();
    private long now;
    private boolean isEnded;

    @BeforeEach
    void becomeIdle() {
        idle.onMetadata(ClusterImage.EMPTY, true, now);
        assertNotExtendedFor(QUIET_MS);
    }

    private Call call(AbstractRequest request, Endpoint endpoint) {
        RequestHeader header = new RequestHeader(request.apiKey(), request.version(), "sink", 1);
        return new Call(header, request, InetAddress.getLoopbackAddress(), endpoint).with(connection);
    }

    private Call send(AbstractRequest request) {
        Call call = call(request, Endpoint.internal(NODE));
        idle.onRequest(call, now);
        return call;
    }

    private static FetchRequest fetch(
            int maxWaitMs, int minBytes, Map<TopicPartition, FetchRequest.PartitionData> changed) {
        return FetchRequest.Builder.forConsumer((short) 13, maxWaitMs, minBytes, changed)
                .metadata(new FetchMetadata(7, 1))
                .build();
    }

    /** Returns whether the fetch is extended. */
    private boolean fetchAgain() {
        Call call = send(fetch(EXTENSIBLE_FETCH_WAIT_MS, 1, Map.of()));
        isEnded = false;
        return idle.extend(call, () -> isEnded = true, now);
    }

    private void assertNotExtendedFor(long millis) {
        for (long end = now + millis; now < end; now += EXTENSIBLE_FETCH_WAIT_MS) {
            assertThat(fetchAgain()).isFalse();
        }
        assertThat(fetchAgain()).isTrue();
    }

    @Test
    void anIdleConsumerFetchesFourTimesAMinute() {
        int fetches = 0;
        for (long end = now + 60_000; now < end; fetches++) {
            idle.onMetadata(ClusterImage.EMPTY, true, now);
            assertThat(isEnded).isFalse();
            now += fetchAgain() ? EXTENDED_WAIT_MS : EXTENSIBLE_FETCH_WAIT_MS;
        }
        assertThat(fetches).isEqualTo(4);
    }

    @Test
    void aMetadataRequestDoesNotWaitAndLeavesTheConsumerIdle() {
        send(MetadataRequest.Builder.allTopics().build());
        assertThat(isEnded).isTrue();
        assertThat(fetchAgain()).isTrue();
    }

    @Test
    void anyOtherRequestBringsBackShortFetches() {
        send(ListOffsetsRequest.Builder.forConsumer(false, IsolationLevel.READ_COMMITTED)
                .build());
        assertThat(isEnded).isTrue();
        assertNotExtendedFor(QUIET_MS);
    }

    @Test
    void aNewOffsetBringsBackShortFetches() {
        send(fetch(
                EXTENSIBLE_FETCH_WAIT_MS,
                1,
                Map.of(
                        new TopicPartition("orders", 0),
                        new FetchRequest.PartitionData(TOPIC, 1, -1, 1_000, Optional.empty()))));
        assertNotExtendedFor(QUIET_MS);
    }

    @Test
    void aLostLeaseEndsTheFetch() {
        idle.onMetadata(ClusterImage.EMPTY, false, now);
        assertThat(isEnded).isTrue();
        assertNotExtendedFor(QUIET_MS);
    }

    @Test
    void aMetadataChangeEndsTheFetchAndAChangeOfNodesIsWaitedOutForLonger() {
        ClusterImage image =
                ClusterImage.EMPTY.with(List.of(new MetadataRecord.TopicCreated(TOPIC, "orders", 1, 0, Map.of())));
        idle.onMetadata(image, true, now);
        assertThat(isEnded).isTrue();
        assertNotExtendedFor(QUIET_MS);

        idle.onMetadata(
                image.with(List.of(
                        new MetadataRecord.NodeRegistered(1, 1, new Uuid(2, 1), List.of(), null, List.of(), Map.of()),
                        new MetadataRecord.NodeFenced(1, false))),
                true,
                now);
        assertThat(isEnded).isTrue();
        assertNotExtendedFor(FAILOVER_MS);
    }

    @Test
    void aClosedConnectionIsForgotten() {
        connection.fire();
        idle.onMetadata(ClusterImage.EMPTY, false, now);
        assertThat(isEnded).isFalse();
    }

    @Test
    void onlyInternalClientsThatAllowItAndWaitForAnyRecordAreExtended() {
        FetchRequest allowing = fetch(EXTENSIBLE_FETCH_WAIT_MS, 1, Map.of());
        assertThat(IdleFetches.isExtensible(send(allowing))).isTrue();
        assertThat(IdleFetches.isExtensible(call(allowing, Endpoint.advertised(NODE))))
                .isFalse();
        assertThat(IdleFetches.isExtensible(send(fetch(500, 1, Map.of())))).isFalse();
        assertThat(IdleFetches.isExtensible(send(fetch(EXTENSIBLE_FETCH_WAIT_MS, 2, Map.of()))))
                .isFalse();
    }
}
