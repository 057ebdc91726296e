package io.millrace.jdbc.source;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Simulates a reader that polls a table while transactions write to it, interleaved by a seed. */
class ProgressTest {

    private static final int SEEDS = 2_000;
    private static final int STEPS = 300;
    /** In steps. */
    private static final int MAX_TRANSACTION_STEPS = 30;

    /** Where a row's key comes from. */
    enum Key {
        /** A sequence, which a transaction calls while it holds a lock on the table. */
        NUMBER,
        /** {@code now()}, which is when the transaction began. */
        TIME
    }

    @ParameterizedTest
    @EnumSource
    void everyCommittedRowIsReadOnce(Key kind) {
        for (int seed = 0; seed < SEEDS; seed++) {
            Table table = new Table(kind, new Random(seed));
            table.simulate(table::readSafely);
            assertThat(table.read)
                    .as("%s, seed %d", kind, seed)
                    .containsExactlyElementsOf(table.committed.stream().sorted().toList());
        }
    }

    /** For a database that does not expose its open transactions. */
    @ParameterizedTest
    @EnumSource
    void everyRowIsReadOnceIfTheDelayCoversTheLongestTransaction(Key kind) {
        int lost = 0;
        for (int seed = 0; seed < SEEDS; seed++) {
            for (int delay : new int[] {MAX_TRANSACTION_STEPS, 1}) {
                Table table = new Table(kind, new Random(seed));
                CommitDelay writers = new CommitDelay(delay);
                table.simulate(() -> table.readDelayed(writers));
                if (delay == MAX_TRANSACTION_STEPS) {
                    assertThat(table.read)
                            .as("%s, seed %d", kind, seed)
                            .containsExactlyElementsOf(
                                    table.committed.stream().sorted().toList());
                }
                lost += table.read.size() < table.committed.size() ? 1 : 0;
            }
        }
        assertThat(lost)
                .as("runs of %d that lost a row with a shorter delay", SEEDS)
                .isPositive();
    }

    @ParameterizedTest
    @EnumSource
    void aNaivePollerLosesRows(Key kind) {
        int lost = 0;
        for (int seed = 0; seed < SEEDS; seed++) {
            Table table = new Table(kind, new Random(seed));
            table.simulate(table::readNaively);
            lost += table.read.size() < table.committed.size() ? 1 : 0;
        }
        assertThat(lost).as("runs of %d that lost a row", SEEDS).isGreaterThan(SEEDS / 10);
    }

    @Test
    void transactionsThatBeginLaterAreNotWaitedFor() {
        Progress<Integer> progress = new Progress<>(null);
        assertThat(progress.bound(6)).isTrue();
        assertThat(progress.writers(Set.of("a", "b"))).isFalse();
        assertThat(progress.writers(Set.of("b", "c"))).isFalse();
        assertThat(progress.awaited()).containsExactly("b");
        assertThat(progress.writers(Set.of("c", "d"))).isTrue();
        assertThat(progress.step()).isEqualTo(Progress.Step.READ);
    }

    /** A transaction that writes rows and ends at a random time. */
    private static final class Transaction {

        private final String name;
        private final int startTime;
        private final Set<Integer> rows = new TreeSet<>();
        private boolean writes;
        private int pendingKey;

        Transaction(String name, int startTime) {
            this.name = name;
            this.startTime = startTime;
        }
    }

    private static final class Table {

        private final Key kind;
        private final Random random;
        private final List<Transaction> running = new ArrayList<>();
        private final Set<Integer> committed = new HashSet<>();
        private final List<Integer> read = new ArrayList<>();
        private Progress<Integer> progress = new Progress<>(null);
        private boolean limited;
        private int clock;
        private int sequence;

        Table(Key kind, Random random) {
            this.kind = kind;
            this.random = random;
        }

        void simulate(Runnable reader) {
            for (int i = 0; i < STEPS; i++) {
                if (random.nextInt(3) == 0) {
                    reader.run();
                } else {
                    write();
                }
            }
            while (!running.isEmpty()) {
                end(running.getFirst());
            }
            // Enough iterations for every step and every page.
            IntStream.range(0, 2 * STEPS).forEach(_ -> reader.run());
        }

        private void tick() {
            clock++;
            if (limited) {
                List.copyOf(running).stream()
                        .filter(txn -> clock - txn.startTime >= MAX_TRANSACTION_STEPS)
                        .forEach(this::end);
            }
        }

        private void write() {
            tick();
            if (running.size() < 4 && random.nextBoolean()) {
                running.add(new Transaction("t" + clock, clock));
                return;
            }
            if (running.isEmpty()) {
                return;
            }
            Transaction txn = running.get(random.nextInt(running.size()));
            switch (random.nextInt(4)) {
                case 0 -> end(txn);
                case 1 -> txn.writes = true;
                case 2 -> {
                    if (txn.writes && txn.pendingKey == 0) {
                        txn.pendingKey = kind == Key.NUMBER ? ++sequence : txn.startTime;
                    }
                }
                default -> {
                    if (txn.pendingKey > 0) {
                        txn.rows.add(txn.pendingKey);
                        txn.pendingKey = 0;
                    }
                }
            }
        }

        private void end(Transaction txn) {
            running.remove(txn);
            if (random.nextInt(5) > 0) {
                committed.addAll(txn.rows);
            }
        }

        private Integer highest() {
            return committed.stream().max(Comparator.naturalOrder()).orElse(null);
        }

        private List<Integer> page(Integer after, int upTo) {
            return committed.stream()
                    .filter(key -> (after == null || key > after) && key <= upTo)
                    .sorted()
                    .limit(3)
                    .toList();
        }

        void readDelayed(CommitDelay writers) {
            limited = true;
            tick();
            long now = clock * 1_000_000L;
            readSafely(
                    200, () -> (progress.awaited().isEmpty() ? writers.writers(now) : writers.running(now)).keySet());
        }

        void readSafely() {
            readSafely(
                    20,
                    () -> running.stream()
                            .filter(txn -> kind == Key.TIME || txn.writes)
                            .map(txn -> txn.name)
                            .collect(Collectors.toSet()));
        }

        /** Runs one step. The task is killed in one of {@code killOneIn} steps. */
        private void readSafely(int killOneIn, Supplier<Set<String>> writers) {
            if (random.nextInt(killOneIn) == 0) {
                progress = new Progress<>(progress.after());
            }
            switch (progress.step()) {
                case FIND_BOUND -> progress.bound(highest());
                case FIND_WRITERS -> progress.writers(writers.get());
                case READ -> {
                    List<Integer> page = page(progress.after(), progress.bound());
                    read.addAll(page);
                    progress.read(page.isEmpty() ? null : page.getLast(), page.size() == 3);
                }
            }
        }

        void readNaively() {
            read.addAll(page(read.isEmpty() ? null : read.getLast(), Integer.MAX_VALUE));
        }
    }
}
