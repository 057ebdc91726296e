package io.millrace.broker;

import static io.millrace.broker.Queues.accept;
import static io.millrace.broker.Queues.receive;
import static io.millrace.broker.RestartableCluster.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.testing.Suite;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The effects of the node's settings for share groups, and of quotas. */
@Tag(Suite.COMPAT)
@Timeout(90)
class ShareSettingsTest {

    @TempDir
    private Path data;

    private BrokerServer broker;
    private Queues queues;

    private void start(Map<String, String> settings) {
        Map<String, String> all = new HashMap<>(settings);
        all.put("listen", "127.0.0.1:0");
        broker = BrokerServer.start(BrokerConfig.with(data, all));
        queues = new Queues(broker.advertised());
    }

    @AfterEach
    void stop() {
        queues.close();
        broker.close();
    }

    @Test
    void groupSettingsMustBeWithinTheNodesBounds() throws Exception {
        start(Map.of(
                "group.share.min.record.lock.duration.ms",
                "20000",
                "group.share.max.record.lock.duration.ms",
                "40000",
                "group.share.min.delivery.count.limit",
                "4",
                "group.share.max.delivery.count.limit",
                "20",
                "group.share.min.partition.max.record.locks",
                "500",
                "group.share.max.partition.max.record.locks",
                "9000"));
        for (var bounds : Map.of(
                        "share.record.lock.duration.ms",
                        List.of(20_000, 40_000),
                        "share.delivery.count.limit",
                        List.of(4, 20),
                        "share.partition.max.record.locks",
                        List.of(500, 9_000))
                .entrySet()) {
            for (int bound : bounds.getValue()) {
                queues.configure("g", bounds.getKey(), Integer.toString(bound));
                int outside = bound == bounds.getValue().getFirst() ? bound - 1 : bound + 1;
                assertThatThrownBy(() -> queues.configure("g", bounds.getKey(), Integer.toString(outside)))
                        .hasCauseInstanceOf(InvalidConfigurationException.class);
            }
        }
    }

    @Test
    void groupsInheritTheNodesLimits() throws Exception {
        start(Map.of(
                "group.share.record.lock.duration.ms",
                "45000",
                "group.share.partition.max.record.locks",
                "100",
                "group.share.partition.max.waiting.records",
                "50",
                "share.coordinator.state.topic.num.partitions",
                "2"));
        queues.create("jobs", "share.retry.backoff.ms", "3600000");
        queues.send("jobs", IntStream.range(0, 150).mapToObj(Integer::toString).toArray(String[]::new));
        try (var member = queues.member("jobs", "share.acquire.mode", "record_limit")) {
            assertThat(receive(member, 1, _ -> AcknowledgeType.RELEASE)).hasSize(100);
            assertThat(member.acquisitionLockTimeoutMs()).contains(45_000);
            assertThat(accept(member, 1)).hasSize(50);
            queues.send("jobs", "behind 100 waiting records");
            assertThat(member.poll(Duration.ofMillis(500))).isEmpty();
        }
        assertThat(queues.admin
                        .describeTopics(List.of("__share_group_state"))
                        .allTopicNames()
                        .get()
                        .get("__share_group_state")
                        .partitions())
                .hasSize(2);
    }

    @Test
    void aDeadLetterTopicWithTheNodesPrefixIsCreatedAtFirstUse() throws Exception {
        start(Map.of(
                "errors.deadletterqueue.auto.create.topics.enable",
                "true",
                "errors.deadletterqueue.topic.name.prefix",
                "failed-",
                "group.share.delivery.count.limit",
                "2"));
        assertThatThrownBy(() -> queues.configure("jobs", "errors.deadletterqueue.topic.name", "dlq.jobs"))
                .hasMessageContaining("must start with failed-");
        queues.create("jobs", "errors.deadletterqueue.topic.name", "failed-jobs");
        queues.send("jobs", "secret");
        try (var member = queues.member("jobs")) {
            receive(member, 2, _ -> AcknowledgeType.RELEASE);
            await(() -> queues.progress("jobs").equals(List.of(1L, 0L)));
        }
        assertThat(new TestClients(broker).read(new TopicPartition("failed-jobs", 0), 0, 1))
                .singleElement()
                .extracting(ConsumerRecord::value)
                .isNull();
    }

    @Test
    void aSessionEndsWithItsConnectionAndMakesRoomForAnother() throws Exception {
        start(Map.of("group.share.max.share.sessions", "1"));
        try (WireClient second = new WireClient(broker.advertised())) {
            try (WireClient first = new WireClient(broker.advertised())) {
                assertThat(open(first, "first")).isEqualTo(Errors.NONE);
                assertThat(open(second, "second")).isEqualTo(Errors.SHARE_SESSION_LIMIT_REACHED);
            }
            await(() -> open(second, "second") == Errors.NONE);
        }
    }

    private static Errors open(WireClient client, String member) throws IOException {
        var response = (ShareFetchResponseData) client.call(
                ApiKeys.SHARE_FETCH,
                2,
                new ShareFetchRequestData().setGroupId("g").setMemberId(member));
        return Errors.forCode(response.errorCode());
    }

    @Test
    void aByteRateQuotaThrottlesAMemberWithoutCostingDeliveryAttempts() throws Exception {
        start(Map.of());
        queues.create("jobs");
        var entity = new ClientQuotaEntity(Map.of("client-id", "slow"));
        queues.admin
                .alterClientQuotas(List.of(new ClientQuotaAlteration(
                        entity, List.of(new ClientQuotaAlteration.Op("consumer_byte_rate", 5_000.0)))))
                .all()
                .get();
        queues.send("jobs", "x".repeat(28_000));
        try (var member = queues.member("jobs", "client.id", "slow")) {
            assertThat(receive(member, 1, _ -> AcknowledgeType.ACCEPT)
                            .getFirst()
                            .deliveryCount())
                    .contains((short) 1);
            assertThat(member.metrics().values())
                    .anyMatch(metric -> metric.metricName().name().equals("fetch-throttle-time-max")
                            && (Double) metric.metricValue() > 0);
        }
    }
}
