package io.millrace.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicCollection;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PlatformTopicsTest {

    private static final String CONFIGS = "connect-configs";
    private static final String POLICY = "cleanup.policy";

    @Test
    void connectStateTopicsAreHiddenAndCanNeitherBeDeletedNorLoseCompaction(@TempDir Path data) throws Exception {
        try (BrokerServer broker = BrokerServer.start(BrokerConfig.with(data, Map.of("listen", "127.0.0.1:0")))) {
            TestClients clients = new TestClients(broker);
            clients.createTopic(CONFIGS, 1, Map.of(POLICY, "compact"));
            clients.createTopic("connect-offsets", 1, Map.of());
            clients.createTopic("connect-orders", 1, Map.of());
            try (Admin admin = clients.admin()) {
                assertThat(admin.listTopics().names().get()).containsExactly("connect-orders");
                assertThat(admin.listTopics(new ListTopicsOptions().listInternal(true))
                                .names()
                                .get())
                        .contains(CONFIGS);
                TopicDescription topic = admin.describeTopics(List.of(CONFIGS))
                        .allTopicNames()
                        .get()
                        .get(CONFIGS);
                assertThat(topic.isInternal()).isTrue();

                for (TopicCollection named : List.of(
                        TopicCollection.ofTopicNames(List.of(CONFIGS)),
                        TopicCollection.ofTopicIds(List.of(topic.topicId())))) {
                    assertThatThrownBy(admin.deleteTopics(named).all()::get)
                            .cause()
                            .isInstanceOf(InvalidTopicException.class)
                            .hasMessageContaining("state of connectors");
                }
                for (OpType change : List.of(OpType.SET, OpType.APPEND, OpType.DELETE)) {
                    assertThatThrownBy(alter(admin, CONFIGS, change, POLICY, "delete")::get)
                            .cause()
                            .isInstanceOf(PolicyViolationException.class);
                }
                alter(admin, CONFIGS, OpType.SET, "max.message.bytes", "2000000")
                        .get();
                // A topic that lost its compaction under an earlier release can be repaired.
                alter(admin, "connect-offsets", OpType.SET, POLICY, "compact").get();
            }
        }
    }

    private static KafkaFuture<Void> alter(Admin admin, String topic, OpType change, String key, String value) {
        return admin.incrementalAlterConfigs(Map.of(
                        new ConfigResource(ConfigResource.Type.TOPIC, topic),
                        List.of(new AlterConfigOp(new ConfigEntry(key, value), change))))
                .all();
    }
}
