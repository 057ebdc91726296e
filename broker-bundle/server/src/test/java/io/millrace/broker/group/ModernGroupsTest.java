package io.millrace.broker.group;

import static io.millrace.broker.group.SteppedShard.GROUP;
import static io.millrace.broker.group.SteppedShard.TOPIC;
import static io.millrace.broker.group.SteppedShard.TOPIC_ID;
import static io.millrace.broker.group.SteppedShard.consumerRequest;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.broker.metadata.MetadataRecord;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How Kafka's coordinator is embedded: the log, the clocks, topics, offsets and the exchange with classic groups. */
class ModernGroupsTest {

    private static final long HOUR = Duration.ofHours(1).toMillis();
    private static final long WEEK = Duration.ofDays(7).toMillis();

    private final SteppedShard shard = new SteppedShard("group.streams.initial.rebalance.delay.ms=0");

    @ParameterizedTest
    @ValueSource(strings = {"consumer", "share", "streams"})
    void membersSurviveAChangeOfCoordinatorAndThenExpire(String type) {
        int epoch = shard.heartbeat(type, "a", 0).epoch();
        shard.heartbeat(type, "b", 0);
        shard.advance(40_000);
        shard.compact();
        shard.reload();
        shard.advance(40_000);
        assertThat(shard.summary()).isEqualTo(type + " 2");

        shard.heartbeat(type, "a", epoch);
        shard.advance(5_000);
        assertThat(shard.summary()).isEqualTo(type + " 1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"consumer", "share", "streams"})
    void aStepOfTheWallClockNeitherEndsSessionsNorDelaysAssignments(String type) {
        shard.stepWallClock(2 * HOUR);
        int first = shard.heartbeat(type, "a", 0).epoch();
        shard.stepWallClock(HOUR);
        assertThat(shard.summary()).isEqualTo(type + " 1");

        shard.stepWallClock(-2 * HOUR);
        shard.advance(100);
        int second = shard.heartbeat(type, "b", 0).epoch();
        assertThat(second).isGreaterThan(first);

        shard.reload();
        assertThat(shard.heartbeat(type, "c", 0).epoch()).isGreaterThan(second);
    }

    @Test
    void addedPartitionsAreAssigned() {
        int epoch = shard.heartbeat("consumer", "a", 0).epoch();
        shard.change(new MetadataRecord.PartitionsAdded(TOPIC_ID, 6));
        shard.advance(100);

        assertThat(shard.consumer(consumerRequest("a", epoch))
                        .assignment()
                        .topicPartitions()
                        .getFirst()
                        .partitions())
                .hasSize(6);
    }

    @Test
    void aRegularExpressionMatchesOnlyTopicsThatTheMemberMayDescribe() {
        shard.change(new MetadataRecord.TopicCreated(new Uuid(7, 3), "orders-secret", 1, 0, Map.of()));
        int epoch = shard.consumer(consumerRequest("a", 0)
                        .setSubscribedTopicNames(List.of())
                        .setSubscribedTopicRegex("ord.*"))
                .memberEpoch();
        shard.advance(100);

        assertThat(shard.consumer(consumerRequest("a", epoch).setSubscribedTopicNames(List.of()))
                        .assignment()
                        .topicPartitions())
                .extracting(ConsumerGroupHeartbeatResponseData.TopicPartitions::topicId)
                .containsExactly(TOPIC_ID);
    }

    @Test
    void aClassicGroupMigratesAndReturnsWithItsMemberAndOffsets() {
        String old = shard.formClassicGroup();
        shard.commit(42);

        assertThat(shard.consumer(consumerRequest("new", 0)).assignment().topicPartitions())
                .as("the classic member still owns all")
                .isEmpty();
        assertThat(shard.summary()).isEqualTo("consumer 2");
        shard.reload();
        assertThat(shard.summary()).isEqualTo("consumer 2");

        shard.heartbeat("consumer", "new", -1);
        assertThat(shard.summary()).isEqualTo("classic 1");
        assertThat(shard.state().group(GROUP).state()).isEqualTo(GroupState.PREPARING);
        assertThat(shard.state().group(GROUP).member(old)).isNotNull();
        shard.reload();
        assertThat(shard.summary()).isEqualTo("classic 1");
        shard.compact();
        shard.reload();
        assertThat(shard.summary()).isEqualTo("classic 1");
        assertThat(shard.state()
                        .offsets()
                        .of(GROUP)
                        .get(new TopicPartition(TOPIC, 0))
                        .offset())
                .isEqualTo(42);
    }

    @Test
    void theTimeoutsOfAMigratedGroupDoNotOutliveIt() {
        shard.formClassicGroup();
        shard.heartbeat("consumer", "new", 0);
        shard.heartbeat("consumer", "new", -1);

        shard.advance(HOUR);

        assertThat(shard.summary()).isEqualTo("classic 0");
        assertThat(shard.state().allModernGroups()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"share", "streams"})
    void aClassicGroupWithMembersRejectsOtherTypesAndIsUnchanged(String type) {
        shard.formClassicGroup();
        int records = shard.log().size();

        assertThatThrownBy(() -> shard.heartbeat(type, "a", 0)).isInstanceOf(GroupIdNotFoundException.class);

        assertThat(shard.summary()).isEqualTo("classic 1");
        assertThat(shard.log()).hasSize(records);
    }

    @Test
    void aJobTakesOverAnEmptyGroupAndKeepsOtherProtocolsOut() {
        shard.heartbeat("streams", "a", 0);
        shard.heartbeat("streams", "a", -1);
        Member job =
                LocalMembers.reading(new Member.Identity("job", null, "job", "/127.0.0.1", 0, 0), Map.of(TOPIC, 4));
        shard.accept(journal -> shard.state().enter(GROUP, job, journal));

        assertThatThrownBy(() -> shard.heartbeat("consumer", "b", 0)).hasMessageContaining("running job");

        shard.accept(journal -> shard.state().membership().leave(GROUP, job, journal));
        shard.heartbeat("consumer", "b", 0);
        assertThat(shard.summary()).isEqualTo("consumer 1");
    }

    @Test
    void offsetsExpireOnlyWhenNoMemberReadsTheirTopic() {
        int epoch = shard.heartbeat("consumer", "a", 0).epoch();
        shard.commit(42);
        shard.stepWallClock(WEEK);
        for (int i = 0; i < 20; i++) {
            shard.advance(40_000);
            shard.heartbeat("consumer", "a", epoch);
        }
        assertThat(shard.state().offsets().of(GROUP)).hasSize(1);

        shard.commit(43);
        shard.heartbeat("consumer", "a", -1);
        shard.advance(WEEK - HOUR);
        assertThat(shard.summary()).isEqualTo("consumer 0");

        shard.advance(2 * HOUR);
        assertThat(shard.state().exists(GROUP)).isFalse();
    }

    @Test
    void onlyAnEmptyGroupIsDeleted() {
        shard.heartbeat("consumer", "a", 0);
        shard.commit(42);
        assertThat(shard.<Errors>run(journal -> shard.state().delete(GROUP, journal)))
                .isEqualTo(Errors.NON_EMPTY_GROUP);

        shard.heartbeat("consumer", "a", -1);
        assertThat(shard.<Errors>run(journal -> shard.state().delete(GROUP, journal)))
                .isEqualTo(Errors.NONE);
        shard.reload();
        assertThat(shard.state().exists(GROUP)).isFalse();
    }
}
