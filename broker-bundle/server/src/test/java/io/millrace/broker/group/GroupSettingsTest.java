package io.millrace.broker.group;

import static io.millrace.broker.group.SteppedShard.consumerRequest;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.broker.group.modern.ModernGroups;
import io.millrace.broker.metadata.MetadataRecord;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.GroupMaxSizeReachedException;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The effect of each node and group setting on the membership of consumer, share and streams groups. */
class GroupSettingsTest {

    private static final String NO_DELAY = " group.streams.initial.rebalance.delay.ms=0";

    private static String typeOf(String setting) {
        return setting.split("\\.")[1];
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "group.consumer.heartbeat.interval.ms=700",
                "group.share.heartbeat.interval.ms=700",
                "group.streams.heartbeat.interval.ms=700"
            })
    void membersAreToldTheHeartbeatIntervalOfTheNodeOrTheGroup(String setting) {
        String type = typeOf(setting);
        SteppedShard shard = new SteppedShard(setting);
        assertThat(shard.heartbeat(type, "a", 0).intervalMs()).isEqualTo(700);

        shard.configureGroup(type + ".heartbeat.interval.ms=900");
        assertThat(shard.heartbeat(type, "b", 0).intervalMs()).isEqualTo(900);

        shard.configureGroup("");
        assertThat(shard.heartbeat(type, "c", 0).intervalMs()).isEqualTo(700);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "group.consumer.session.timeout.ms=7000",
                "group.share.session.timeout.ms=7000",
                "group.streams.session.timeout.ms=7000"
            })
    void aSilentMemberIsRemovedAfterTheSessionTimeout(String setting) {
        String type = typeOf(setting);
        SteppedShard shard = new SteppedShard(setting);
        shard.heartbeat(type, "a", 0);
        shard.configureGroup(type + ".session.timeout.ms=9000");
        shard.heartbeat(type, "b", 0);

        shard.advance(6_999);
        assertThat(shard.summary()).isEqualTo(type + " 2");
        shard.advance(1);
        assertThat(shard.summary()).isEqualTo(type + " 1");
        shard.advance(2_000);
        assertThat(shard.summary()).isEqualTo(type + " 0");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "group.consumer.assignment.interval.ms=3000",
                "group.share.assignment.interval.ms=3000",
                "group.streams.assignment.interval.ms=3000"
            })
    void theNextAssignmentWaitsForTheInterval(String setting) {
        String type = typeOf(setting);
        SteppedShard shard = new SteppedShard(setting + NO_DELAY);
        int epoch = shard.heartbeat(type, "a", 0).epoch();

        shard.advance(2_999);
        assertThat(shard.heartbeat(type, "b", 0).epoch()).isEqualTo(epoch);
        shard.advance(1);
        assertThat(shard.heartbeat(type, "b", epoch).epoch()).isGreaterThan(epoch);
    }

    @ParameterizedTest
    @ValueSource(strings = {"group.consumer.max.size=1", "group.share.max.size=1", "group.streams.max.size=1"})
    void aFullGroupRejectsAnotherMember(String setting) {
        SteppedShard shard = new SteppedShard(setting);
        shard.heartbeat(typeOf(setting), "a", 0);

        assertThatThrownBy(() -> shard.heartbeat(typeOf(setting), "b", 0))
                .isInstanceOf(GroupMaxSizeReachedException.class);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "group.consumer.min.heartbeat.interval.ms=500", "group.consumer.max.heartbeat.interval.ms=2000",
                "group.consumer.min.session.timeout.ms=20000", "group.consumer.max.session.timeout.ms=50000",
                "group.consumer.min.assignment.interval.ms=50", "group.consumer.max.assignment.interval.ms=500",
                "group.share.min.heartbeat.interval.ms=500", "group.share.max.heartbeat.interval.ms=2000",
                "group.share.min.session.timeout.ms=20000", "group.share.max.session.timeout.ms=50000",
                "group.share.min.assignment.interval.ms=50", "group.share.max.assignment.interval.ms=500",
                "group.streams.min.heartbeat.interval.ms=500", "group.streams.max.heartbeat.interval.ms=2000",
                "group.streams.min.session.timeout.ms=20000", "group.streams.max.session.timeout.ms=50000",
                "group.streams.min.assignment.interval.ms=50", "group.streams.max.assignment.interval.ms=500",
                "group.streams.max.standby.replicas=1"
            })
    void aGroupSettingMustBeWithinTheNodesBound(String setting) {
        String[] bound = setting.split("=");
        String key = bound[0].replaceAll("group\\.|min\\.|max\\.", "").replace("standby", "num.standby");
        int beyond = Integer.parseInt(bound[1]) + (setting.contains(".min.") ? -1 : 1);
        SteppedShard shard = new SteppedShard(setting);

        shard.configureGroup(key + "=" + bound[1]);
        assertThatThrownBy(() -> shard.configureGroup(key + "=" + beyond)).hasMessageContaining(bound[0]);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "group.consumer.assignors=com.example.Assignor",
                "group.share.assignors=uniform",
                "group.streams.assignors=range",
                "group.consumer.migration.policy=sideways",
                "group.coordinator.rebalance.protocols=consumer",
                "group.consumer.min.heartbeat.interval.ms=5000",
                "group.share.session.timeout.ms=61000",
                "group.streams.num.standby.replicas=3"
            })
    void groupsFormDespiteANodeSettingThatCannotBeHonoured(String setting) {
        for (String type : List.of("consumer", "share", "streams")) {
            assertThat(new SteppedShard(setting).heartbeat(type, "a", 0).intervalMs())
                    .isEqualTo(1000);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"group.consumer.assignors=range", "group.consumer.assignors=uniform"})
    void theFirstAssignorIsTheDefault(String setting) {
        SteppedShard shard = new SteppedShard(setting + " group.consumer.assignment.interval.ms=0");
        shard.change(new MetadataRecord.TopicCreated(new Uuid(7, 3), "refunds", 4, 0, Map.of()));
        for (String member : List.of("a", "b", "c")) {
            shard.consumer(consumerRequest(member, 0).setSubscribedTopicNames(List.of(SteppedShard.TOPIC, "refunds")));
        }

        List<Integer> sizes = shard
                .run(journal -> shard.state()
                        .modernGroups(journal)
                        .read(
                                journal,
                                kafka -> kafka.consumerGroupDescribe(List.of(SteppedShard.GROUP), ModernGroups.LATEST)))
                .getFirst()
                .members()
                .stream()
                .map(member -> member.targetAssignment().topicPartitions().stream()
                        .mapToInt(topic -> topic.partitions().size())
                        .sum())
                .sorted()
                .toList();

        // The range assignor divides each topic by itself.
        assertThat(sizes).isEqualTo(setting.endsWith("range") ? List.of(2, 2, 4) : List.of(2, 3, 3));
    }

    @Test
    void theMigrationPolicyLimitsTheDirection() {
        SteppedShard noUpgrade = new SteppedShard("group.consumer.migration.policy=downgrade");
        noUpgrade.formClassicGroup();
        assertThatThrownBy(() -> noUpgrade.heartbeat("consumer", "a", 0))
                .hasMessageContaining("online upgrade is disabled");
        assertThat(noUpgrade.summary()).isEqualTo("classic 1");

        SteppedShard noDowngrade = new SteppedShard("group.consumer.migration.policy=UPGRADE");
        noDowngrade.formClassicGroup();
        noDowngrade.heartbeat("consumer", "a", 0);
        noDowngrade.heartbeat("consumer", "a", -1);
        assertThat(noDowngrade.summary()).isEqualTo("consumer 1");
    }

    @Test
    void aStreamsGroupWaitsForItsInitialDelayAndAssignsStandbyTasks() {
        SteppedShard shard =
                new SteppedShard("group.streams.initial.rebalance.delay.ms=2000 group.streams.num.standby.replicas=1");
        int epoch = shard.streams("a", 0).memberEpoch();
        shard.advance(1_999);
        assertThat(shard.streams("b", 0).activeTasks()).isEmpty();

        shard.advance(1);
        StreamsGroupHeartbeatResponseData response = shard.streams("a", epoch);

        assertThat(response.activeTasks().getFirst().partitions()).hasSize(2);
        assertThat(response.standbyTasks().getFirst().partitions()).hasSize(2);
    }

    @Test
    void aStreamsMemberIsToldOfClientTagsThatItLacks() {
        SteppedShard shard = new SteppedShard("group.streams.rack.aware.assignment.tags=zone" + NO_DELAY);

        assertThat(shard.streams("a", 0).status())
                .anyMatch(status -> status.statusDetail().contains("zone"));
    }
}
