package io.millrace.broker.group;

import static io.millrace.broker.group.SteppedShard.GROUP;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.coordinator.CoordinatorSettings;
import io.millrace.broker.coordinator.Journal;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The limit on the members of a classic group (KIP-389). The group starts full, with two static members. */
class GroupMaxSizeTest {

    private static final int DELAY_MS = 100;

    private final Journal journal = new Journal(DELAY_MS, DELAY_MS);
    private GroupShard shard = shard(2);
    private int ids;
    private String first;
    private String second;

    private GroupShard shard(int maxSize) {
        return new GroupShard(
                CoordinatorSettings.of(Map.of(
                        "group.max.size", String.valueOf(maxSize),
                        "group.initial.rebalance.delay.ms", String.valueOf(DELAY_MS))),
                () -> "id" + ids++,
                new LocalMembers(),
                Environments.EMPTY);
    }

    private CompletableFuture<JoinGroupResponseData> join(String instance, String memberId, Journal at) {
        JoinGroupRequestData request = new JoinGroupRequestData()
                .setGroupId(GROUP)
                .setMemberId(memberId)
                .setGroupInstanceId(instance)
                .setProtocolType("consumer")
                .setSessionTimeoutMs(45_000)
                .setRebalanceTimeoutMs(60_000);
        request.protocols().add(new JoinGroupRequestData.JoinGroupRequestProtocol().setName("range"));
        return shard.membership().join(request, (short) 9, "client", "/host", at);
    }

    private static Errors errorOf(CompletableFuture<JoinGroupResponseData> response) {
        assertThat(response).isDone();
        return Errors.forCode(response.join().errorCode());
    }

    @BeforeEach
    void fill() {
        Journal before = new Journal(0, 0);
        var joins = List.of(join("a", "", before), join("b", "", before));
        assertThat(errorOf(join("c", "", before))).isEqualTo(Errors.GROUP_MAX_SIZE_REACHED);
        shard.onTime(journal);
        assertThat(joins).allMatch(CompletableFuture::isDone);
        first = joins.getFirst().join().memberId();
        second = joins.getLast().join().memberId();
        SyncGroupRequestData sync =
                new SyncGroupRequestData().setGroupId(GROUP).setMemberId(first).setGenerationId(1);
        assertThat(shard.membership().sync(sync, journal)).isDone();
    }

    @Test
    void aFullGroupRejectsANewMemberWithoutARebalance() {
        assertThat(errorOf(join(null, "", journal))).isEqualTo(Errors.GROUP_MAX_SIZE_REACHED);
        assertThat(shard.group(GROUP).state()).isEqualTo(GroupState.STABLE);
    }

    @Test
    void aStaticMemberOfAFullGroupCanRestart() {
        assertThat(errorOf(join("b", "", journal))).isEqualTo(Errors.NONE);
    }

    @Test
    void aLoweredLimitRemovesTheMemberThatRejoinsLast() {
        shard = shard(1);
        for (Journal.Entry entry : journal.entries()) {
            shard.replay(
                    entry.producerId(),
                    entry.producerEpoch(),
                    ByteBuffer.wrap(entry.key()),
                    ByteBuffer.wrap(entry.value()));
        }
        shard.loaded(DELAY_MS, DELAY_MS);
        assertThat(shard.group(GROUP).state()).isEqualTo(GroupState.PREPARING);

        var early = join("b", second, journal);
        assertThat(errorOf(join("a", first, journal))).isEqualTo(Errors.GROUP_MAX_SIZE_REACHED);
        assertThat(errorOf(early)).isEqualTo(Errors.NONE);
        assertThat(shard.group(GROUP).members()).extracting(Member::id).containsExactly(second);
    }
}
