package io.millrace.streams.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.LongUnaryOperator;
import org.junit.jupiter.api.Test;

/** A worker's loop over a clock of its own: a transaction has to end in time, whatever a record takes. */
class CommitPaceTest {

    private static final long INTERVAL = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long TRANSACTION = TimeUnit.SECONDS.toNanos(60);

    private final CommitPace pace = new CommitPace(INTERVAL);
    private long now = Long.MAX_VALUE - TimeUnit.SECONDS.toNanos(5);
    private long longest;
    private int commits;

    /** @param cost of the nth record, in ns; {@code flush} of handing one on at the commit */
    private void process(int records, LongUnaryOperator cost, long flush) {
        long began = now;
        int since = 0;
        for (int done = 0; done < records;) {
            int stride = Math.min(pace.stride(), records - done);
            long before = now;
            for (int i = 0; i < stride; i++) {
                now += cost.applyAsLong(done + i);
            }
            done += stride;
            since += stride;
            pace.processed(stride, now - before, now);
            if (pace.isDue(now)) {
                now += since * flush;
                pace.committed(since * flush);
                longest = Math.max(longest, now - began);
                commits++;
                began = now;
                since = 0;
            }
        }
    }

    @Test
    void slowFunctionsAreCommittedByTimeBetweenTheirRecords() {
        process(2_000, _ -> TimeUnit.MILLISECONDS.toNanos(12), 0);

        assertThat(longest).isLessThan(INTERVAL + TimeUnit.MILLISECONDS.toNanos(12) + 1);
    }

    @Test
    void aFunctionThatBecomesSlowAtOnceStaysWithinTheTransaction() {
        process(20_000, record -> record < 10_000 ? 1_000 : TimeUnit.MILLISECONDS.toNanos(500), 0);

        assertThat(longest).isLessThan(TRANSACTION);
    }

    @Test
    void whatWaitsForTheCommitIsShared() {
        process(200_000, _ -> 1_000, TimeUnit.MILLISECONDS.toNanos(12));

        assertThat(longest).isLessThan(TimeUnit.SECONDS.toNanos(5));
    }

    /** Returns a pace whose commit is due at the interval, with 100 records, after one that took that long. */
    private static CommitPace afterCommit(boolean adapts, long commitMillis) {
        CommitPace pace = new CommitPace(INTERVAL, adapts);
        for (int i = 0; i < 10; i++) {
            pace.processed(1_000, 0, 0);
            pace.committed(0);
        }
        pace.acknowledged(TimeUnit.MILLISECONDS.toNanos(commitMillis));
        pace.processed(100, 0, 0);
        return pace;
    }

    @Test
    void aBacklogPostponesASlowCommitOnceAndWithinALimit() {
        CommitPace slow = afterCommit(true, 30);
        CommitPace stalled = afterCommit(true, 5_000);

        assertThat(slow.postpone(101)).isTrue();
        assertThat(slow.postpone(101)).isFalse();
        assertThat(slow.untilDue(0)).isEqualTo(TimeUnit.MILLISECONDS.toNanos(300));
        assertThat(stalled.postpone(101)).isTrue();
        assertThat(stalled.untilDue(0)).isEqualTo(TimeUnit.MILLISECONDS.toNanos(500));
    }

    @Test
    void theIntervalHoldsWithoutABacklogWithQuickCommitsAndIfItWasChosen() {
        assertThat(afterCommit(true, 30).postpone(100)).isFalse();
        assertThat(afterCommit(true, 10).postpone(1_000_000)).isFalse();
        assertThat(afterCommit(false, 30).postpone(1_000_000)).isFalse();
    }

    @Test
    void quickRecordsAreCommittedOncePerInterval() {
        process(10_000_000, _ -> 1_000, 10);

        assertThat(commits).isBetween(100, 120);
        assertThat(pace.stride()).isEqualTo(100);
    }

    @Test
    void aTransactionLastsLongerThanTheIntervalOrTheIntervalIsRefused() {
        for (long interval : new long[] {1, 100, 15_000, 60_000}) {
            assertThat(CommitPace.transactionMillis(interval, Duration.ofMinutes(1), 900_000)).isEqualTo(interval + 60_000);
        }
        assertThat(CommitPace.transactionMillis(100, Duration.ofMinutes(1), 15_000)).isEqualTo(15_000);
        assertThatThrownBy(() -> CommitPace.transactionMillis(15_000, Duration.ofMinutes(1), 15_000)).hasMessageContaining("commit.interval.ms is 15000")
                .hasMessageContaining("transaction.max.timeout.ms");
    }

    @Test
    void nothingIsDueWithoutRecords() {
        pace.processed(0, 5, now);

        assertThat(pace.isPending()).isFalse();
        assertThat(pace.isDue(now + INTERVAL * 2)).isFalse();
    }
}
