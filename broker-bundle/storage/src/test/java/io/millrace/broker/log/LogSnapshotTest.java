package io.millrace.broker.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogSnapshotTest {

    @TempDir
    private Path directory;

    private final AppendPause pause = new AppendPause();

    private static List<Long> offsets(LogSnapshot snapshot, long from) throws IOException {
        List<Long> offsets = new ArrayList<>();
        for (byte[] bytes = snapshot.read(from, 200);
                bytes.length > 0;
                bytes = snapshot.read(offsets.getLast() + 1, 200)) {
            MemoryRecords.readableRecords(ByteBuffer.wrap(bytes))
                    .records()
                    .forEach(record -> offsets.add(record.offset()));
        }
        return offsets;
    }

    @Test
    void aSnapshotKeepsWhatIsCompactedOrDeletedLaterAndShowsNothingNewer() throws Exception {
        try (CompactedStore store = new CompactedStore(directory, new CompactedStore.HandClock())) {
            PartitionLog log = store.table();
            store.write(log, 40, number -> "key-" + number % 3);
            try (LogSnapshot snapshot = LogSnapshot.prepare(log, pause)) {
                // Rolls segments between the two steps.
                store.write(log, 40, number -> "key-" + number % 3);
                snapshot.cut();
                long end = log.endOffset();

                store.write(log, 40, number -> "key-" + number % 3);
                store.clean();
                assertThat(CompactedStore.records(log).keySet()).allMatch(offset -> offset >= end);
                assertThat(offsets(snapshot, 17))
                        .isEqualTo(LongStream.range(17, end).boxed().toList());

                store.store.delete(CompactedStore.TABLE);
                assertThat(offsets(snapshot, 0))
                        .isEqualTo(LongStream.range(0, end).boxed().toList());
            }
        }
    }

    @Test
    void anAppendWaitsUntilThePauseEnds() throws Exception {
        try (CompactedStore store = new CompactedStore(directory, new CompactedStore.HandClock())) {
            PartitionLog log = store.table();
            LogSnapshot.prepare(log, pause).close();
            CompletableFuture<Boolean> paused = pause.begin(Duration.ofDays(1));
            Thread producer = Thread.ofPlatform().start(() -> store.put(log, "key", "value"));
            while (producer.isAlive() && producer.getState() != Thread.State.WAITING) {
                producer.join(1);
            }
            assertThat(log.endOffset()).isZero();

            assertThat(paused.complete(true)).isTrue();
            producer.join();
            assertThat(log.endOffset()).isOne();
        }
    }

    @Test
    void aPauseThatNobodyEndsExpiresAndSaysSo() {
        CompletableFuture<Boolean> paused = pause.begin(Duration.ofMillis(1));
        pause.await();
        assertThat(paused.complete(true)).isFalse();
    }
}
