package io.millrace.broker.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.mirror.MirrorPartition.Reason;
import io.millrace.broker.mirror.MirrorPartition.Stop;
import io.millrace.broker.mirror.ModelLog.Row;
import io.millrace.broker.mirror.PartitionCopy.Outcome;
import io.millrace.testing.Seed;
import io.millrace.testing.Suite;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Mirrors a source that is written, compacted, trimmed and truncated, across outages and crashes. The copy must end
 * equal, show no aborted record, stop only for a cause, and set aside every record that a realignment removes.
 */
@Tag(Suite.SEEDED)
class MirrorSimulationTest {

    private static final long MASK = SourceBatches.producerIdMask("source", "target");
    private static final long DELETE_RETENTION_MS = 20;

    @ParameterizedTest
    @CsvSource({
        "false, false, GAP",
        "false, true, DIVERGED GAP",
        "true, false, MISSED_DELETIONS abort",
        "true, true, DIVERGED MISSED_DELETIONS abort"
    })
    void theCopyEndsEqualOrSaysWhyNot(boolean compacted, boolean truncates, String expectedEvents) {
        Set<String> events = new TreeSet<>();
        for (long seed = Seed.get(); seed < Seed.get() + Seed.count(40); seed++) {
            try {
                new Run(new Random(seed), compacted, truncates, events).play();
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("with -Dseed=" + seed, e);
            }
        }
        assertThat(events).containsExactly(expectedEvents.split(" ", -1));
    }

    @Test
    void theCopyKeepsAValueWhoseSuccessorTheSourceLostDuringAnOutage() {
        Run run = new Run(new Random(1799120750), true, true, new TreeSet<>());
        run.play();
        assertThat(run.source.table()).doesNotContainKey("key-0");
        assertThat(run.target.table().get("key-0")).isIn(run.committed);
    }

    @Test
    void aLaterCommitDoesNotLeaveRecordsInTheCopyThatTheSourceLost() {
        Run run = new Run(new Random(1799421033), true, true, new TreeSet<>());
        run.play();
        assertThat(run.target.table()).isEqualTo(run.source.table());
    }

    @Test
    void aResyncCopiesAgainWhatWasCompactedAwayHereAsAborted() {
        Run run = new Run(new Random(10700), true, true, new TreeSet<>());
        run.play();
        assertThat(run.target.table()).isEqualTo(run.source.table());
    }

    private static final class Run {
        private final Random random;
        private final boolean compacted;
        private final boolean truncates;
        private final Set<String> events;
        private final ModelLog source = new ModelLog();
        private final ModelLog target = new ModelLog();
        /** Every record that the source has shown to a {@code read_committed} consumer. */
        private final Set<Row> committed = new HashSet<>();

        /** Copied records that the source compacted away, before it lost their successors out of the mirror's sight. */
        private final Set<Row> lostAtSource = new HashSet<>();

        private MirrorPartition stored = MirrorPartition.NEW;
        private PartitionCopy copy;
        private long safeSince = PartitionCopy.NEVER;
        private long confirmedEnd = -1;
        private long provisionalEnd = -1;
        private long now;
        private int values;
        private boolean wasTruncated;
        private boolean missedTombstone;

        Run(Random random, boolean compacted, boolean truncates, Set<String> events) {
            this.random = random;
            this.compacted = compacted;
            this.truncates = truncates;
            this.events = events;
        }

        void play() {
            for (long outageEnd = 0; now < 300; now++) {
                changeSource();
                if (random.nextInt(40) == 0) {
                    disconnect();
                    outageEnd = now + random.nextInt(60);
                    safeSince = random.nextBoolean() ? safeSince : PartitionCopy.NEVER;
                }
                if (compacted && random.nextInt(10) == 0) {
                    target.compact(now, DELETE_RETENTION_MS);
                }
                if (now >= outageEnd) {
                    step(false);
                }
                if (!wasTruncated) {
                    assertThat(committed.containsAll(target.rows(target.lastStableOffset())))
                            .as("only committed records are visible")
                            .isTrue();
                }
            }
            source.open().forEach(open -> source.endTransaction(open.producerId(), now, ControlRecordType.COMMIT));
            disconnect();
            for (; !step(true); now++) {
                assertThat(now).as("the cutover ends").isLessThan(1_000);
            }
            assertThat(target.endOffset()).isEqualTo(source.endOffset());
            assertThat(target.open()).isEmpty();
            Map<String, Row> copied = target.table();
            copied.values().removeAll(lostAtSource);
            assertThat(copied).isEqualTo(source.table());
            if (!compacted) {
                assertThat(target.rows(Long.MAX_VALUE)).isEqualTo(source.rows(Long.MAX_VALUE));
            }
        }

        private void changeSource() {
            int choice = random.nextInt(100);
            if (choice < 45) {
                write();
            } else if (choice < 70 && !source.open().isEmpty()) {
                long producer =
                        source.open().get(random.nextInt(source.open().size())).producerId();
                source.endTransaction(
                        producer, now, random.nextBoolean() ? ControlRecordType.COMMIT : ControlRecordType.ABORT);
            } else if (choice >= 80 && compacted) {
                missedTombstone |= source.compact(now, DELETE_RETENTION_MS).stream()
                        .anyMatch(row -> row.offset() >= target.lastStableOffset());
            } else if (choice == 70 && !compacted) {
                source.deleteBefore(random.nextLong(source.endOffset() + 1));
            } else if (choice == 71 && truncates) {
                truncate(Math.max(source.startOffset(), source.endOffset() - random.nextInt(30)));
            }
            committed.addAll(source.committed());
        }

        /** A mirror cannot notice that the source lost a marker which it had compacted past and which was never copied. */
        private void truncate(long offset) {
            if (!source.cutsOffCleanedMarker(offset, target.endOffset())) {
                source.truncateTo(offset);
                wasTruncated = true;
                disconnect();
                if (compacted && source.endOffset() >= target.endOffset()) {
                    target.rows(Long.MAX_VALUE).stream()
                            .filter(row -> !source.holds(row) && hadSuccessorAfterEnd(row))
                            .forEach(lostAtSource::add);
                }
            }
        }

        private boolean hadSuccessorAfterEnd(Row row) {
            return committed.stream()
                    .anyMatch(later ->
                            later.offset() >= source.endOffset() && later.key().equals(row.key()));
        }

        private void write() {
            List<String> keys = new ArrayList<>();
            List<String> written = new ArrayList<>();
            for (int count = 1 + random.nextInt(3); count > 0; count--) {
                keys.add("key-" + random.nextInt(12));
                written.add(random.nextInt(6) == 0 ? null : "value-" + values++);
            }
            source.write(random.nextInt(4) - 1, now, keys, written);
        }

        private void disconnect() {
            endCopy();
            confirmedEnd = -1;
        }

        private void endCopy() {
            safeSince = copy == null ? safeSince : copy.safeSince();
            copy = null;
        }

        /** Plays the part of {@link PartitionTask}, and returns whether the partition is ready for the cutover. */
        private boolean step(boolean cuttingOver) {
            if (copy == null) {
                begin(cuttingOver);
            } else if (copy.position() < source.startOffset()) {
                disconnect();
                return false;
            } else {
                fetch();
            }
            Outcome outcome = copy.outcome().orElse(null);
            if (outcome == null && !needsCheck()) {
                return false;
            }
            endCopy();
            switch (outcome) {
                case null -> check(() -> stored = stored.withUnchecked(false));
                case Outcome.Begins(long offset) -> stored = stored.beginningAt(offset);
                case Outcome.Unchecked() -> stored = stored.withUnchecked(true);
                case Outcome.Unconfirmed() -> check(() -> confirmedEnd = target.endOffset());
                case Outcome.Stopped(Stop stop) -> resolve(stop);
                case Outcome.Failed(String problem) -> throw new AssertionError(problem);
                case Outcome.Equal() -> {
                    return true;
                }
            }
            return false;
        }

        private boolean needsCheck() {
            return stored.unchecked()
                    && copy.isCaughtUp()
                    && target.open().stream().noneMatch(open -> open.currentTransactionStart() < provisionalEnd);
        }

        private void check(Runnable onPass) {
            LogComparison.Verdict verdict = comparison().check();
            verdict.stop().ifPresentOrElse(this::resolve, onPass);
            if (verdict.stop().isEmpty() && verdict.provisional()) {
                provisionalEnd = target.endOffset();
                stored = stored.withUnchecked(true);
            }
        }

        private void begin(boolean cuttingOver) {
            long end = target.endOffset();
            Optional<PartitionCopy.BatchId> last = end == target.startOffset() || end == confirmedEnd
                    ? Optional.empty()
                    : Optional.of(
                            PartitionCopy.BatchId.of(target.fetch(end - 1, 1).firstBatch()));
            copy = new PartitionCopy(
                    stored,
                    cuttingOver,
                    new PartitionCopy.Target(end, last, compacted ? DELETE_RETENTION_MS : -1, safeSince, target::open));
            copy.onBounds(source.startOffset(), source.endOffset());
        }

        private void fetch() {
            MemoryRecords records = SourceBatches.translate(source.fetch(copy.position(), random.nextInt(8)), MASK);
            List<MemoryRecords> appends = copy.onFetch(
                    new PartitionCopy.Fetched(
                            records, source.startOffset(), source.endOffset(), source.lastStableOffset()),
                    now,
                    now);
            if (appends.size() > 1) {
                events.add("abort");
            }
            appends.forEach(target::append);
            assertThat(copy.end()).isEqualTo(target.endOffset());
            if (copy.sourceStart() <= target.endOffset()) {
                target.deleteBefore(copy.sourceStart());
            }
        }

        private void resolve(Stop stop) {
            events.add(stop.reason().name());
            assertThat(
                            switch (stop.reason()) {
                                case GAP -> source.startOffset() > target.endOffset();
                                case MISSED_DELETIONS ->
                                    missedTombstone
                                            || wasTruncated
                                            || target.open().size() > 1;
                                default -> wasTruncated;
                            })
                    .as("%s has a cause", stop)
                    .isTrue();
            long offset = 0;
            if (stop.reason() != Reason.GAP) {
                LogComparison comparison = comparison();
                LogComparison.Alignment alignment = comparison.align();
                List<Row> setAside = new ArrayList<>();
                comparison.forEachLost(alignment, record -> setAside.add(Row.of(record)));
                checkSetAside(setAside);
                offset = alignment.truncateTo();
            }
            target.truncateTo(offset);
            stored = stored.truncatedTo(offset, Optional.empty());
            safeSince = PartitionCopy.NEVER;
            confirmedEnd = -1;
            provisionalEnd = -1;
        }

        private void checkSetAside(List<Row> setAside) {
            Set<Row> committedHere = new HashSet<>(target.committed());
            Set<Row> committedThere = new HashSet<>(source.committed());
            Set<Row> visibleThere = new HashSet<>(source.rows(Long.MAX_VALUE));
            long stable = source.lastStableOffset();
            List<Row> lacking = new ArrayList<>(target.rows(Long.MAX_VALUE));
            lacking.removeIf(row ->
                    visibleThere.contains(row) && (committedThere.contains(row) || !committedHere.contains(row)));
            // A source does not tell the outcome of a transaction after its last stable offset.
            assertThat(setAside)
                    .filteredOn(row -> !wasTruncated || row.offset() < stable || !committedHere.contains(row))
                    .isSubsetOf(lacking);
            if (!compacted) {
                lacking.removeIf(row -> row.offset() < source.startOffset()
                        || (row.offset() >= stable && !committedHere.contains(row) && source.holds(row)));
                assertThat(setAside).containsAll(lacking);
            }
        }

        private LogComparison comparison() {
            return new LogComparison(
                    target,
                    target.endOffset(),
                    target.open(),
                    source.asSource(MASK),
                    compacted,
                    new LogComparison.Limits(100, 1_500));
        }
    }
}
