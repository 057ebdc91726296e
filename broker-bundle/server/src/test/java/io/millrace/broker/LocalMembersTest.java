package io.millrace.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.api.broker.GroupMember;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.admin.MemberDescription;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.GroupNotEmptyException;
import org.apache.kafka.common.errors.GroupSubscribedToTopicException;
import org.apache.kafka.common.errors.UnknownMemberIdException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Groups of those who read in the broker's process and commit in transactions, as stock tools see them. */
@Timeout(60)
class LocalMembersTest {

    private static final TopicPartition FIRST = new TopicPartition("orders", 0);
    private static final TopicPartition SECOND = new TopicPartition("orders", 1);

    @TempDir
    private Path folder;
    private BrokerServer broker;
    private TestClients clients;
    private Admin admin;

    @BeforeEach
    void start() throws Exception {
        broker = BrokerServer.start(BrokerConfig.with(folder, Map.of("listen", "127.0.0.1:0")));
        clients = new TestClients(broker);
        admin = clients.admin();
        clients.createTopic("orders", 2, Map.of());
        admin.alterConsumerGroupOffsets("job", Map.of(FIRST, new OffsetAndMetadata(0))).all().get();
    }

    @AfterEach
    void stop() {
        admin.close();
        broker.close();
    }

    private ConsumerGroupDescription described() throws Exception {
        return admin.describeConsumerGroups(List.of("job")).all().get().get("job");
    }

    @Test
    void aGroupWithALocalMemberIsActiveForEverybodyElse() throws Exception {
        try (GroupMember _ = broker.join("job", "order-stats", Map.of("orders", 2))) {
            assertThat(described().groupState()).isEqualTo(GroupState.STABLE);
            MemberDescription member = described().members().iterator().next();
            assertThat(member.clientId()).isEqualTo("order-stats");
            assertThat(member.assignment().topicPartitions()).containsExactlyInAnyOrder(FIRST, SECOND);
            assertThatThrownBy(admin.deleteConsumerGroups(List.of("job")).all()::get).cause().isInstanceOf(GroupNotEmptyException.class);
            assertThatThrownBy(admin.alterConsumerGroupOffsets("job", Map.of(FIRST, new OffsetAndMetadata(7))).all()::get)
                    .cause().isInstanceOf(UnknownMemberIdException.class);
            assertThatThrownBy(admin.deleteConsumerGroupOffsets("job", Set.of(FIRST)).partitionResult(FIRST)::get)
                    .cause().isInstanceOf(GroupSubscribedToTopicException.class);
        }
        assertThat(described().groupState()).isEqualTo(GroupState.EMPTY);
        admin.deleteConsumerGroups(List.of("job")).all().get();
    }

    @Test
    void transactionsCommitForAGroupWithALocalMember() throws Exception {
        try (GroupMember _ = broker.join("job", "order-stats", Map.of("orders", 2));
                KafkaProducer<String, String> producer = clients.producer("transactional.id", "job-0")) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.sendOffsetsToTransaction(Map.of(FIRST, new OffsetAndMetadata(5)), new ConsumerGroupMetadata("job"));
            producer.commitTransaction();
            assertThat(admin.listConsumerGroupOffsets("job").partitionsToOffsetAndMetadata().get().get(FIRST).offset()).isEqualTo(5);
        }
    }

    @Test
    void aGroupIsActiveUntilTheLastLocalMemberLeaves() throws Exception {
        GroupMember before = broker.join("job", "order-stats", Map.of("orders", 1));
        try (GroupMember _ = broker.join("job", "order-stats", Map.of("orders", 2))) {
            before.close();
            before.close();
            assertThat(described().members()).singleElement().satisfies(one -> assertThat(one.assignment().topicPartitions()).hasSize(2));
        }
        assertThat(described().members()).isEmpty();
    }

    @Test
    void consumersShareAGroupWithALocalMember() throws Exception {
        try (GroupMember _ = broker.join("job", "order-stats", Map.of("orders", 2));
                KafkaConsumer<String, String> consumer = clients.consumer("group.id", "job")) {
            consumer.subscribe(List.of("orders"));
            while (consumer.assignment().isEmpty()) {
                consumer.poll(Duration.ofMillis(50));
            }
            consumer.commitSync(Map.of(SECOND, new OffsetAndMetadata(0)));
            assertThat(described().members()).hasSize(2);
        }
    }
}
