package io.millrace.broker.handler;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.MetadataRecord;
import io.millrace.broker.metadata.MetadataVersion;
import io.millrace.broker.metrics.BrokerMetrics;
import io.millrace.broker.request.Answer;
import io.millrace.broker.request.Call;
import io.millrace.broker.request.Endpoint;
import io.millrace.broker.request.Handler;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.ConsumerGroupHeartbeatRequest;
import org.apache.kafka.common.requests.ConsumerGroupHeartbeatResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.junit.jupiter.api.Test;

class HandlersTest {

    private final Handlers handlers = new Handlers("cluster", 1, () -> ClusterImage.EMPTY, List.of(), new BrokerMetrics());

    private Errors toldOfABrokenDisk(ApiKeys api, ApiMessage message) {
        short version = api.latestVersion();
        AbstractRequest request = AbstractRequest.parseRequest(api, version, new ByteBufferAccessor(MessageUtil.toByteBufferAccessor(message, version).buffer())).request;
        Call call = new Call(new RequestHeader(api, version, "test", 1), request, InetAddress.getLoopbackAddress(), Endpoint.advertised(Node.noNode()));
        return handlers.failed(call, new KafkaStorageException("the disk is broken")).errorCounts().keySet().stream().findFirst().orElseThrow();
    }

    @Test
    void aClientWhoseCoordinatorCannotStoreLooksForTheCoordinatorAgain() {
        assertThat(toldOfABrokenDisk(ApiKeys.SYNC_GROUP, new SyncGroupRequestData().setGroupId("g"))).isEqualTo(Errors.NOT_COORDINATOR);
        assertThat(toldOfABrokenDisk(ApiKeys.HEARTBEAT, new HeartbeatRequestData().setGroupId("g"))).isEqualTo(Errors.NOT_COORDINATOR);
        assertThat(toldOfABrokenDisk(ApiKeys.END_TXN, new EndTxnRequestData().setTransactionalId("t"))).isEqualTo(Errors.NOT_COORDINATOR);
        assertThat(toldOfABrokenDisk(ApiKeys.INIT_PRODUCER_ID, new InitProducerIdRequestData().setTransactionalId("t"))).isEqualTo(Errors.NOT_COORDINATOR);
        assertThat(toldOfABrokenDisk(ApiKeys.INIT_PRODUCER_ID, new InitProducerIdRequestData().setTransactionalId(null))).as("one that has no coordinator")
                .isEqualTo(Errors.COORDINATOR_LOAD_IN_PROGRESS);
        OffsetCommitRequestData commit = new OffsetCommitRequestData().setGroupId("g").setTopics(List.of(new OffsetCommitRequestData.OffsetCommitRequestTopic()
                .setPartitions(List.of(new OffsetCommitRequestData.OffsetCommitRequestPartition()))));
        assertThat(toldOfABrokenDisk(ApiKeys.OFFSET_COMMIT, commit)).isEqualTo(Errors.NOT_COORDINATOR);
    }

    @Test
    void aRequestOfALaterMetadataVersionIsRefusedUntilTheClusterHasIt() throws Exception {
        Handler heartbeats = new Handler() {
            @Override
            public ApiKeys api() {
                return ApiKeys.CONSUMER_GROUP_HEARTBEAT;
            }

            @Override
            public short minMetadataVersion() {
                return MetadataVersion.BALANCING_AND_GROUPS;
            }

            @Override
            public Answer handle(Call call) {
                return Answer.now(new ConsumerGroupHeartbeatResponse(new ConsumerGroupHeartbeatResponseData()));
            }
        };
        AtomicReference<ClusterImage> image = new AtomicReference<>(ClusterImage.EMPTY
                .with(new MetadataRecord.NodeRegistered(1, 1, Uuid.ONE_UUID, List.of(), null, List.of(), Map.of()))
                .with(new MetadataRecord.MetadataVersionSet(MetadataVersion.SCHEMA_VALIDATION)));
        Handlers gated = new Handlers("cluster", 1, image::get, List.of(heartbeats), new BrokerMetrics());
        AbstractRequest request = new ConsumerGroupHeartbeatRequest.Builder(new ConsumerGroupHeartbeatRequestData()).build();
        Call call = new Call(new RequestHeader(request.apiKey(), request.version(), "test", 1), request, InetAddress.getLoopbackAddress(),
                Endpoint.advertised(Node.noNode()));

        assertThatThrownBy(() -> gated.handle(call).await()).isInstanceOf(UnsupportedVersionException.class);

        image.set(image.get().with(new MetadataRecord.MetadataVersionSet(MetadataVersion.BALANCING_AND_GROUPS)));
        assertThat(gated.handle(call).await().errorCounts()).containsOnlyKeys(Errors.NONE);
    }

    @Test
    void aClientThatReadsALogIsToldOfTheDisk() {
        ListOffsetsRequestData offsets = new ListOffsetsRequestData().setTopics(List.of(new ListOffsetsRequestData.ListOffsetsTopic().setName("t")
                .setPartitions(List.of(new ListOffsetsRequestData.ListOffsetsPartition()))));
        assertThat(toldOfABrokenDisk(ApiKeys.LIST_OFFSETS, offsets)).isEqualTo(Errors.KAFKA_STORAGE_ERROR);
    }
}
