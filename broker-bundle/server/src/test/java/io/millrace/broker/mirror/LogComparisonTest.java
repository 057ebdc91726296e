package io.millrace.broker.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.mirror.MirrorPartition.Reason;
import io.millrace.broker.mirror.MirrorPartition.Stop;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares logs in which a transaction's outcome decides the result. */
class LogComparisonTest {

    private static final long NO_PRODUCER = -1;
    private static final long PRODUCER = 7;

    private final ModelLog source = new ModelLog();
    private final ModelLog target = new ModelLog();

    @Test
    void onlyACommittedRecordMakesUpForAMissedTombstone() {
        write(NO_PRODUCER, "deleted", "old");
        copy();
        write(NO_PRODUCER, "deleted", null);
        write(NO_PRODUCER, "other", "value");
        source.compact(0, 0);
        write(PRODUCER, "deleted", "new");
        copy();

        assertThat(comparison().check().stop().map(Stop::reason)).contains(Reason.MISSED_DELETIONS);

        source.endTransaction(PRODUCER, 0, ControlRecordType.COMMIT);
        assertThat(comparison().check().stop()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"COMMIT, true", "ABORT, false"})
    void aComparisonIsProvisionalWhileTheSourceLacksRecordsOfAnOpenTransaction(
            ControlRecordType marker, boolean stops) {
        write(NO_PRODUCER, "first", "value");
        write(PRODUCER, "lost", "value");
        copy();
        assertThat(comparison().check().provisional()).isFalse();

        source.truncateTo(1);
        write(NO_PRODUCER, "other", "old");
        write(NO_PRODUCER, "other", "new");
        write(PRODUCER, "later", "value");
        source.compact(0, 0);
        assertThat(comparison().check().stop()).isEmpty();
        assertThat(comparison().check().provisional()).isTrue();

        source.endTransaction(PRODUCER, 0, marker);
        copy();
        assertThat(comparison().check().stop().isPresent()).isEqualTo(stops);
        assertThat(comparison().check().provisional()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSideMayLackATombstoneOnlyIfItLacksTheValueToo(boolean sourceDeletes) {
        ModelLog deleting = sourceDeletes ? source : target;
        ModelLog lacking = sourceDeletes ? target : source;
        write(NO_PRODUCER, "deleted", "value");
        copy();
        deleting.write(NO_PRODUCER, 0, List.of("deleted"), Collections.singletonList(null));
        lacking.write(NO_PRODUCER, 0, List.of("other"), List.of("old"));
        for (ModelLog log : List.of(source, target)) {
            log.write(NO_PRODUCER, 0, List.of("other"), List.of("new"));
            log.write(NO_PRODUCER, 0, List.of("last"), List.of("value"));
        }
        lacking.compact(0, 0);

        assertThat(comparison().check().stop().map(Stop::reason)).contains(Reason.DIVERGED);
        assertThat(comparison().align().truncateTo()).isEqualTo(1);

        lacking.truncateTo(1);
        lacking.append(SourceBatches.translate(deleting.fetch(1, 1_000), 0));
        lacking.compact(0, 0);
        assertThat(comparison().check().stop()).isEmpty();
    }

    @Test
    void aTombstoneThatCanStillBeAbortedDoesNotMakeUpForAMissingValue() {
        write(NO_PRODUCER, "first", "value");
        write(PRODUCER, "deleted", "value");
        write(PRODUCER + 1, "deleted", null);
        write(NO_PRODUCER, "last", "value");
        source.endTransaction(PRODUCER, 0, ControlRecordType.ABORT);
        source.endTransaction(PRODUCER + 1, 0, ControlRecordType.ABORT);
        copy();
        target.compact(0, Long.MAX_VALUE);
        source.truncateTo(4);

        target.truncateTo(comparison().align().truncateTo());
        source.endTransaction(PRODUCER, 0, ControlRecordType.COMMIT);
        source.endTransaction(PRODUCER + 1, 0, ControlRecordType.ABORT);
        copy();

        assertThat(target.table()).containsOnlyKeys("first", "deleted", "last");
    }

    @Test
    void aResyncDoesNotReopenAnAbortedTransaction() {
        write(NO_PRODUCER, "first", "value");
        write(PRODUCER, "aborted", "value");
        write(NO_PRODUCER, "third", "value");
        source.endTransaction(PRODUCER, 0, ControlRecordType.ABORT);
        copy();
        source.compact(0, 0);
        source.truncateTo(3);

        target.truncateTo(comparison().align().truncateTo());
        write(PRODUCER, "committed", "value");
        source.endTransaction(PRODUCER, 0, ControlRecordType.COMMIT);
        copy();

        assertThat(target.table()).containsOnlyKeys("first", "third", "committed");
    }

    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false", "true, true"})
    void aResyncSetsAsideATransactionWhoseCommitTheSourceLost(boolean compacted, boolean abortedSince) {
        write(NO_PRODUCER, "first", "value");
        write(PRODUCER + 1, "open on both sides", "value");
        write(PRODUCER, "paid", "value");
        for (int i = 0; i < 100; i++) {
            write(PRODUCER + 2, "committed on both sides " + i, "value");
            source.endTransaction(PRODUCER + 2, 0, ControlRecordType.COMMIT);
        }
        source.endTransaction(PRODUCER, 0, ControlRecordType.COMMIT);
        copy();
        source.truncateTo(source.endOffset() - 1);
        if (abortedSince) {
            source.endTransaction(PRODUCER, 0, ControlRecordType.ABORT);
        }

        LogComparison comparison = comparison(compacted, new LogComparison.Limits(100, 1 << 20));
        List<String> setAside = new ArrayList<>();
        comparison.forEachLost(
                comparison.align(),
                record -> setAside.add(ModelLog.Row.of(record).key()));

        assertThat(setAside).containsExactly("paid");
    }

    private void write(long producer, String key, String value) {
        source.write(producer, 0, List.of(key), Collections.singletonList(value));
    }

    private void copy() {
        target.append(SourceBatches.translate(source.fetch(target.endOffset(), 1_000), 0));
    }

    private LogComparison comparison() {
        return comparison(true, LogComparison.Limits.DEFAULT);
    }

    private LogComparison comparison(boolean compacted, LogComparison.Limits limits) {
        return new LogComparison(target, target.endOffset(), target.open(), source.asSource(0), compacted, limits);
    }
}
