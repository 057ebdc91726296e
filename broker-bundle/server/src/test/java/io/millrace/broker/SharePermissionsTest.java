package io.millrace.broker;

import static io.millrace.broker.Queues.receive;
import static io.millrace.broker.RestartableCluster.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.api.broker.Access.Wish;
import io.millrace.broker.config.GroupKeys;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The topic permissions of share groups, which requests with topic ids keep out of {@link RequestPermissionsTest}. */
class SharePermissionsTest {

    @Test
    void fetchesAndAcknowledgementsNeedReadAndADeadLetterTopicNeedsWrite(@TempDir Path data) throws IOException {
        try (BrokerServer broker = RequestPermissionsTest.start(data, Map.of())) {
            broker.access()
                    .allow("ann", List.of(new Wish("READ", "GROUP", "g"), new Wish("ALTER_CONFIGS", "GROUP", "g")));
            Uuid topic = Uuid.fromString(broker.topicId("orders").orElseThrow());
            try (WireClient ann = RequestPermissionsTest.connectAs(broker, "User:ann")) {
                assertThat(errors(ann, topic)).containsOnly(Errors.TOPIC_AUTHORIZATION_FAILED);

                broker.access()
                        .allow(
                                "ann",
                                List.of(new Wish("READ", "TOPIC", "orders"), new Wish("WRITE", "TOPIC", "dlq.orders")));
                assertThat(errors(ann, topic)).containsOnly(Errors.NONE);

                var pause = new ShareAcknowledgeRequestData().setGroupId("g").setMemberId("another");
                pause.unknownTaggedFields().add(new RawTaggedField(10_000, new byte[16]));
                var paused = (ShareAcknowledgeResponseData) ann.call(ApiKeys.SHARE_ACKNOWLEDGE, 2, pause);
                assertThat(Errors.forCode(paused.errorCode()))
                        .as("only a node may pause a member")
                        .isEqualTo(Errors.CLUSTER_AUTHORIZATION_FAILED);
            }
        }
    }

    @Test
    @Timeout(90)
    void recordsAreCopiedToADeadLetterTopicOnlyWhileWhoeverSetItUpMayReadThem(@TempDir Path data) throws Exception {
        String copies = "errors.deadletterqueue.copy.record.enable";
        try (BrokerServer broker = RequestPermissionsTest.start(
                        data, Map.of("errors.deadletterqueue.auto.create.topics.enable", "true"));
                Queues root = new Queues(broker.clientSettings("User:root"));
                Queues ann = new Queues(broker.clientSettings("User:ann"))) {
            broker.access()
                    .allow(
                            "ann",
                            List.of(new Wish("ALTER_CONFIGS", "GROUP", "*"), new Wish("WRITE", "TOPIC", "dlq.ann")));
            // Before the group has any topic, and in two steps.
            ann.configure("pay", copies, "true");
            ann.configure("pay", "errors.deadletterqueue.topic.name", "dlq.ann");
            assertThatThrownBy(() -> ann.configure("pay", GroupKeys.COPY_PRINCIPAL, "127.0.0.1 User:root"))
                    .hasCauseInstanceOf(InvalidConfigurationException.class);
            root.create("pay");
            root.send("pay", "secret");
            try (var member = root.member("pay")) {
                receive(member, 1, _ -> AcknowledgeType.REJECT);
                await(() -> broker.health().findings().stream()
                        .anyMatch(finding ->
                                finding.detail().contains("User:ann has asked for copies but may not Read")));
                assertThat(broker.topicId("dlq.ann")).isEmpty();
                assertThat(root.progress("pay")).containsExactly(0L, 1L);

                root.configure("pay", copies, "true");
                await(() -> root.progress("pay").equals(List.of(1L, 0L)));
            }
        }
    }

    private static List<Errors> errors(WireClient client, Uuid topic) throws IOException {
        var fetch = new ShareFetchRequestData().setGroupId("g").setMemberId("m").setMaxRecords(1);
        var fetchTopic = new ShareFetchRequestData.FetchTopic().setTopicId(topic);
        fetchTopic.partitions().add(new ShareFetchRequestData.FetchPartition());
        fetch.topics().add(fetchTopic);
        var fetched = (ShareFetchResponseData) client.call(ApiKeys.SHARE_FETCH, 2, fetch);

        var acknowledge = new ShareAcknowledgeRequestData()
                .setGroupId("g")
                .setMemberId("m")
                .setShareSessionEpoch(1);
        var acknowledgeTopic = new ShareAcknowledgeRequestData.AcknowledgeTopic().setTopicId(topic);
        acknowledgeTopic.partitions().add(new ShareAcknowledgeRequestData.AcknowledgePartition());
        acknowledge.topics().add(acknowledgeTopic);
        var acknowledged = (ShareAcknowledgeResponseData) client.call(ApiKeys.SHARE_ACKNOWLEDGE, 2, acknowledge);

        var alter = new IncrementalAlterConfigsRequestData();
        var group = new IncrementalAlterConfigsRequestData.AlterConfigsResource()
                .setResourceType(ConfigResource.Type.GROUP.id())
                .setResourceName("g");
        group.configs()
                .add(new IncrementalAlterConfigsRequestData.AlterableConfig()
                        .setName("errors.deadletterqueue.topic.name")
                        .setValue("dlq.orders"));
        alter.resources().add(group);
        var altered = (IncrementalAlterConfigsResponseData) client.call(ApiKeys.INCREMENTAL_ALTER_CONFIGS, 1, alter);

        return Stream.of(
                        fetched.responses()
                                .iterator()
                                .next()
                                .partitions()
                                .getFirst()
                                .errorCode(),
                        acknowledged
                                .responses()
                                .iterator()
                                .next()
                                .partitions()
                                .getFirst()
                                .errorCode(),
                        altered.responses().getFirst().errorCode())
                .map(Errors::forCode)
                .toList();
    }
}
