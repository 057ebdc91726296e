package io.millrace.broker.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.coordinator.CoordinatorSettings;
import io.millrace.broker.coordinator.Journal;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocol;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocolCollection;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData.SyncGroupRequestAssignment;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Members with a group.instance.id that are restarted one after another (KIP-345). What they join with differs each time, as a consumer's does. */
class StaticMembersTest {

    private static final String GROUP = "g";
    private static final short NEWEST = 9;

    private final GroupShard shard = new GroupShard(CoordinatorSettings.standard(), new Ids()::next, new LocalMembers(), Environments.EMPTY);
    private final Map<String, String> ids = new LinkedHashMap<>();
    private long now = 1_000_000;
    private int said;

    private static final class Ids {
        private int given;

        String next() {
            return "id" + given++;
        }
    }

    private CompletableFuture<JoinGroupResponseData> join(String instance, String id, short version, String... protocols) {
        JoinGroupRequestProtocolCollection all = new JoinGroupRequestProtocolCollection();
        for (String protocol : protocols) {
            all.add(new JoinGroupRequestProtocol().setName(protocol).setMetadata(new byte[] {(byte) said++}));
        }
        return shard.membership().join(new JoinGroupRequestData().setGroupId(GROUP).setMemberId(id).setGroupInstanceId(instance).setProtocolType("consumer")
                .setSessionTimeoutMs(45_000).setRebalanceTimeoutMs(60_000).setProtocols(all), version, "client", "/host", new Journal(now, now));
    }

    private CompletableFuture<SyncGroupResponseData> sync(String instance, List<SyncGroupRequestAssignment> assignments) {
        return shard.membership().sync(new SyncGroupRequestData().setGroupId(GROUP).setMemberId(ids.get(instance)).setGroupInstanceId(instance)
                .setGenerationId(generation()).setAssignments(assignments), new Journal(now, now));
    }

    private int generation() {
        return shard.group(GROUP).generation().number();
    }

    /** One prefers another protocol than the rest, so that the order of members would decide an election. */
    private static String[] protocols(String instance) {
        return instance.equals("a") ? new String[] {"range", "sticky"} : new String[] {"sticky", "range"};
    }

    @BeforeEach
    void assigned() {
        Map<String, CompletableFuture<JoinGroupResponseData>> joins = new LinkedHashMap<>();
        for (String instance : List.of("a", "b")) {
            joins.put(instance, join(instance, "", NEWEST, protocols(instance)));
        }
        now += CoordinatorSettings.standard().initialRebalanceDelayMs() * 2L;
        shard.onTime(new Journal(now, now));
        List<SyncGroupRequestAssignment> assignments = new ArrayList<>();
        joins.forEach((instance, joined) -> {
            ids.put(instance, joined.join().memberId());
            assignments.add(new SyncGroupRequestAssignment().setMemberId(joined.join().memberId()).setAssignment(instance.getBytes(StandardCharsets.UTF_8)));
        });
        ids.keySet().stream().map(instance -> sync(instance, ids.get(instance).equals(shard.group(GROUP).generation().leader()) ? assignments : List.of()))
                .toList().forEach(CompletableFuture::join);
        assertThat(shard.group(GROUP).state()).isEqualTo(GroupState.STABLE);
    }

    @Test
    void aRollingRestartRevokesNobodysPartitions() {
        int before = generation();
        for (int round = 0; round < 3; round++) {
            for (String instance : List.of("a", "b")) {
                String old = ids.get(instance);
                boolean led = old.equals(shard.group(GROUP).generation().leader());
                JoinGroupResponseData back = join(instance, "", NEWEST, protocols(instance)).join();
                ids.put(instance, back.memberId());
                assertThat(back.errorCode()).isZero();
                assertThat(back.memberId()).isNotEqualTo(old);
                assertThat(back.generationId()).isEqualTo(before);
                assertThat(back.skipAssignment()).as("who led goes on to lead, with the assignments that there are").isEqualTo(led);
                assertThat(new String(sync(instance, List.of()).join().assignment(), StandardCharsets.UTF_8)).isEqualTo(instance);
                ids.forEach((each, id) -> assertThat(shard.membership().heartbeat(new HeartbeatRequestData().setGroupId(GROUP).setMemberId(id)
                        .setGroupInstanceId(each).setGenerationId(before), new Journal(now, now))).as(each).isEqualTo(Errors.NONE));
                assertThat(shard.membership().heartbeat(new HeartbeatRequestData().setGroupId(GROUP).setMemberId(old).setGroupInstanceId(instance)
                        .setGenerationId(before), new Journal(now, now))).isEqualTo(Errors.FENCED_INSTANCE_ID);
            }
        }
    }

    @Test
    void anOlderClientThatComesBackIsNotToldThatItLeads() {
        String led = shard.group(GROUP).generation().leader();
        String leader = ids.entrySet().stream().filter(one -> one.getValue().equals(led)).findFirst().orElseThrow().getKey();
        JoinGroupResponseData back = join(leader, "", (short) 8, protocols(leader)).join();
        assertThat(back.leader()).isEqualTo(led).isNotEqualTo(back.memberId());
        assertThat(back.members()).isEmpty();
    }

    @Test
    void whoComesBackWithoutTheGroupsProtocolHasEverybodyJoinAgain() {
        String other = shard.group(GROUP).generation().protocol().equals("range") ? "sticky" : "range";
        assertThat(join("a", "", NEWEST, other)).isNotDone();
        assertThat(shard.group(GROUP).state()).isEqualTo(GroupState.PREPARING);
    }
}
