package io.millrace.broker.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.coordinator.Journal;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

/** Which commit counts when some are parts of transactions: the newest by its place in the log, as with Kafka, not by when its transaction ended. */
class GroupOffsetsTest {

    private static final String GROUP = "g";
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

    private final Journal journal = new Journal(1_000, 0);
    private final GroupOffsets offsets = new GroupOffsets();

    private void commit(long offset) {
        offsets.commit(GROUP, ORDERS, new CommittedOffset(offset, -1, "", journal.now()), journal);
    }

    private void commitInTransaction(long producerId, long offset) {
        offsets.commitInTransaction(producerId, (short) 0, GROUP, ORDERS, new CommittedOffset(offset, -1, "", journal.now()), journal);
    }

    private long position() {
        return offsets.of(GROUP).get(ORDERS).offset();
    }

    @Test
    void aCommitDuringATransactionIsNewerThanTheTransactions() {
        commitInTransaction(1, 10);
        commit(50);
        offsets.ended(1, true);
        assertThat(position()).isEqualTo(50);
    }

    @Test
    void aTransactionsCommitIsNewerThanThoseBeforeIt() {
        commit(50);
        commitInTransaction(1, 10);
        offsets.ended(1, true);
        assertThat(position()).isEqualTo(10);
        commitInTransaction(1, 20);
        offsets.ended(1, false);
        assertThat(position()).isEqualTo(10);
    }

    @Test
    void ofTwoTransactionsTheOneThatCommittedLaterCountsWhicheverEndsLater() {
        commitInTransaction(1, 10);
        commitInTransaction(2, 20);
        offsets.ended(2, true);
        offsets.ended(1, true);
        assertThat(position()).isEqualTo(20);
    }

    @Test
    void aReplayComesToTheSamePosition() {
        commitInTransaction(1, 10);
        commit(50);
        List<Journal.Entry> log = new ArrayList<>(journal.entries());
        GroupOffsets replayed = new GroupOffsets();
        log.forEach(entry -> replayed.replay(entry.producerId(), GROUP, ORDERS, GroupRecords.offset(ByteBuffer.wrap(entry.value()))));
        replayed.ended(1, true);
        assertThat(replayed.of(GROUP).get(ORDERS).offset()).isEqualTo(50);
    }
}
