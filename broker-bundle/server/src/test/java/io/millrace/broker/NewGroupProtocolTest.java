package io.millrace.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.UnknownMemberIdException;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Subtopology;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.TopicInfo;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Topology;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Consumer and streams groups over the wire. */
class NewGroupProtocolTest {

    private static final Duration POLL = Duration.ofMillis(10);
    private static final TopicPartition FIRST = new TopicPartition("orders", 0);

    @TempDir
    private Path data;

    private BrokerServer start(String key, String value) {
        return BrokerServer.start(BrokerConfig.with(
                data, Map.of("listen", "127.0.0.1:0", "group.initial.rebalance.delay.ms", "0", key, value)));
    }

    private static Consumer<String, String> subscribe(BrokerServer broker, String protocol) {
        Map<String, Object> config = new HashMap<>(Map.of(
                "bootstrap.servers",
                broker.advertised(),
                "group.id",
                "billing",
                "group.protocol",
                protocol,
                "enable.auto.commit",
                "false",
                "fetch.max.wait.ms",
                "10"));
        if (protocol.equals("classic")) {
            config.put("heartbeat.interval.ms", "50");
        }
        Consumer<String, String> consumer =
                new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer());
        consumer.subscribe(List.of("orders"));
        return consumer;
    }

    private static void pollUntilEachOwns(int partitions, List<Consumer<String, String>> consumers) {
        while (consumers.stream().anyMatch(consumer -> consumer.assignment().size() != partitions)) {
            consumers.forEach(consumer -> consumer.poll(POLL));
        }
    }

    private static GroupType type(Admin admin) throws Exception {
        return admin.describeConsumerGroups(List.of("billing"))
                .all()
                .get()
                .get("billing")
                .type();
    }

    @Test
    @Timeout(60)
    void aGroupChangesProtocolsWhileItsClassicMemberRuns() throws Exception {
        try (BrokerServer broker = start("group.consumer.heartbeat.interval.ms", "100");
                Admin admin = Admin.create(Map.of("bootstrap.servers", broker.advertised()))) {
            admin.createTopics(List.of(new NewTopic("orders", 2, (short) 1)))
                    .all()
                    .get();
            try (Consumer<String, String> classic = subscribe(broker, "classic")) {
                pollUntilEachOwns(2, List.of(classic));
                classic.commitSync(Map.of(FIRST, new OffsetAndMetadata(5)));
                try (Consumer<String, String> modern = subscribe(broker, "consumer")) {
                    pollUntilEachOwns(1, List.of(classic, modern));

                    assertThat(modern.assignment()).doesNotContainAnyElementsOf(classic.assignment());
                    assertThat(type(admin)).isEqualTo(GroupType.CONSUMER);
                    assertThat(modern.committed(Set.of(FIRST)).get(FIRST).offset())
                            .isEqualTo(5);
                    assertThatThrownBy(() -> admin.alterConsumerGroupOffsets(
                                            "billing", Map.of(FIRST, new OffsetAndMetadata(1)))
                                    .all()
                                    .get())
                            .hasCauseInstanceOf(UnknownMemberIdException.class);
                    modern.commitSync(Map.of(FIRST, new OffsetAndMetadata(7)));
                }
                pollUntilEachOwns(2, List.of(classic));

                assertThat(type(admin)).isEqualTo(GroupType.CLASSIC);
                assertThat(classic.committed(Set.of(FIRST)).get(FIRST).offset()).isEqualTo(7);
            }
        }
    }

    @Test
    void aStreamsGroupCreatesItsChangelogTopic() throws Exception {
        try (BrokerServer broker = start("num.partitions", "1");
                Admin admin = Admin.create(Map.of("bootstrap.servers", broker.advertised()));
                WireClient wire = new WireClient(broker.advertised())) {
            admin.createTopics(List.of(new NewTopic("orders", 3, (short) 1)))
                    .all()
                    .get();

            wire.call(
                    ApiKeys.STREAMS_GROUP_HEARTBEAT,
                    0,
                    new StreamsGroupHeartbeatRequestData()
                            .setGroupId("billing")
                            .setMemberId("a")
                            .setProcessId("p")
                            .setRebalanceTimeoutMs(60_000)
                            .setActiveTasks(List.of())
                            .setStandbyTasks(List.of())
                            .setWarmupTasks(List.of())
                            .setTopology(new Topology()
                                    .setSubtopologies(List.of(new Subtopology()
                                            .setSubtopologyId("0")
                                            .setSourceTopics(List.of("orders"))
                                            .setStateChangelogTopics(List.of(new TopicInfo().setName("totals")))))));

            assertThat(admin.describeTopics(List.of("totals"))
                            .allTopicNames()
                            .get()
                            .get("totals")
                            .partitions())
                    .hasSize(3);
            assertThat(admin.describeStreamsGroups(List.of("billing"))
                            .all()
                            .get()
                            .get("billing")
                            .members())
                    .hasSize(1);
            assertThat(admin.describeFeatures().featureMetadata().get().finalizedFeatures())
                    .containsKeys("group.version", "share.version", "streams.version");
        }
    }

    @Test
    void aDisabledProtocolGivesAFatalError() throws Exception {
        try (BrokerServer broker = start("group.coordinator.rebalance.protocols", "classic");
                WireClient wire = new WireClient(broker.advertised())) {
            ConsumerGroupHeartbeatResponseData response = (ConsumerGroupHeartbeatResponseData) wire.call(
                    ApiKeys.CONSUMER_GROUP_HEARTBEAT, 1, new ConsumerGroupHeartbeatRequestData().setGroupId("billing"));

            // The only error after which librdkafka gives up.
            assertThat(Errors.forCode(response.errorCode())).isEqualTo(Errors.UNSUPPORTED_VERSION);
        }
    }
}
