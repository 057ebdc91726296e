package io.millrace.broker.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.coordinator.CoordinatorSettings;
import io.millrace.broker.coordinator.Journal;
import io.millrace.broker.transaction.Transaction.Producer;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A transaction lasts as long as its producer said, whatever somebody does to the clock on the wall. */
class TransactionTimeoutTest {

    private static final String ID = "t";
    private static final int TIMEOUT = 10_000;
    private static final long HOUR = 3_600_000;

    private final List<Transaction> prepared = new ArrayList<>();
    private final List<Journal.Entry> log = new ArrayList<>();
    private TransactionShard shard = new TransactionShard(CoordinatorSettings.standard(), prepared::add);
    private long wall = 1_700_000_000_000L;
    private long ticks = 5;

    private Journal journal() {
        return new Journal(wall, ticks);
    }

    private void begin() {
        shard.loaded(wall, ticks);
        Journal journal = journal();
        Producer producer = shard.init(ID, TIMEOUT, Producer.NONE, 7, journal).producer();
        shard.add(ID, producer, List.of(new TopicPartition("out", 0)), 2, journal);
        log.addAll(journal.entries());
    }

    private boolean isAbortedAfter(long millis) {
        ticks += millis;
        wall += millis;
        shard.onTime(journal());
        return !prepared.isEmpty();
    }

    @ParameterizedTest
    @ValueSource(longs = {HOUR, -HOUR})
    void settingTheClockNeitherEndsATransactionNorKeepsItOpen(long set) {
        begin();
        wall += set;
        assertThat(isAbortedAfter(TIMEOUT - 1)).isFalse();
        assertThat(shard.nextDeadline()).isEqualTo(ticks + 1);
        assertThat(isAbortedAfter(1)).isTrue();
    }

    @Test
    void afterARestartATransactionHasWhatIsLeftOfItsTime() {
        begin();
        restart(4_000, 0);
        assertThat(isAbortedAfter(5_999)).isFalse();
        assertThat(isAbortedAfter(1)).isTrue();
    }

    @Test
    void aClockThatWasSetBackBeforeARestartGivesATransactionNoMoreThanItsTime() {
        begin();
        restart(4_000, -HOUR);
        assertThat(isAbortedAfter(TIMEOUT - 1)).isFalse();
        assertThat(isAbortedAfter(1)).isTrue();
    }

    private void restart(long took, long set) {
        wall += took + set;
        ticks = 0;
        shard = new TransactionShard(CoordinatorSettings.standard(), prepared::add);
        log.forEach(entry -> shard.replay(-1, (short) -1, ByteBuffer.wrap(entry.key()), ByteBuffer.wrap(entry.value())));
        shard.loaded(wall, ticks);
    }
}
