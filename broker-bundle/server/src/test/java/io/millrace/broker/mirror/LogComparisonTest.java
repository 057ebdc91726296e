package io.millrace.broker.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.mirror.MirrorPartition.Reason;
import io.millrace.broker.mirror.MirrorPartition.Stop;
import java.util.Collections;
import java.util.List;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.junit.jupiter.api.Test;

/** Compares compacted logs in which a transaction's outcome decides the result. */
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

        assertThat(comparison().check().map(Stop::reason)).contains(Reason.MISSED_DELETIONS);

        source.endTransaction(PRODUCER, 0, ControlRecordType.COMMIT);
        assertThat(comparison().check()).isEmpty();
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

    private void write(long producer, String key, String value) {
        source.write(producer, 0, List.of(key), Collections.singletonList(value));
    }

    private void copy() {
        target.append(SourceBatches.translate(source.fetch(target.endOffset(), 10), 0));
    }

    private LogComparison comparison() {
        return new LogComparison(
                target, target.endOffset(), target.open(), source.asSource(0), true, LogComparison.Limits.DEFAULT);
    }
}
