package io.millrace.broker.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.log.PartitionLog.Origin;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Moves between log directories run one at a time, so a crash finds most of them waiting. */
@Timeout(120)
class InterruptedMovesTest {

    private static final Duration NEVER = Duration.ofDays(1);
    private static final List<TopicPartition> PARTITIONS =
            IntStream.range(0, 3).mapToObj(i -> new TopicPartition("orders", i)).toList();

    @TempDir
    private Path running;

    @TempDir
    private Path crashed;

    @Test
    void waitingMovesSurviveACrashUnlessTheyWereCancelled() throws IOException {
        try (LogStore store = openPaused(running)) {
            store.cordon(Set.of(running.resolve("two")));
            for (PartitionLog log : store.create(PARTITIONS, LogFixture.ID, LogConfig.defaults())) {
                log.append(Batches.of("payment"), Origin.CLIENT, 0, false);
                store.move(log.topicPartition(), running.resolve("two"));
            }
            store.move(PARTITIONS.get(1), running.resolve("one"));
            LogFixture.copy(running, crashed);
        }
        Path target = crashed.resolve("two");
        try (var futures = Files.newDirectoryStream(target, "*-future")) {
            for (Path future : futures) {
                Files.writeString(new PartitionFolder(future).log(7), "of the interrupted copy");
            }
        }

        try (LogStore store = openPaused(crashed)) {
            assertThat(store.dirs().getLast().replicas()).hasSize(2).allMatch(LogDirStatus.Replica::future);
            store.moveRate(Long.MAX_VALUE);
            while (store.partitionsIn(target).size() < 2) {
                LockSupport.parkNanos(Duration.ofMillis(10).toNanos());
                assertThat(Thread.interrupted()).as("the timeout has passed").isFalse();
            }
        }

        try (LogStore store = openPaused(crashed)) {
            assertThat(store.partitionsIn(target)).containsExactlyInAnyOrder(PARTITIONS.get(0), PARTITIONS.get(2));
            assertThat(store.logs())
                    .allSatisfy(log -> assertThat(Batches.values(log)).containsExactly("payment"));
            assertThat(target.toFile().list()).noneMatch(name -> name.endsWith("-future"));
        }
    }

    private static LogStore openPaused(Path root) {
        LogDirs dirs = LogDirs.of(root.resolve("one"), root.resolve("two")).withMovesPaused();
        return LogStore.open(dirs, new LogStoreConfig(Map.of(), NEVER, NEVER, NEVER), Clock.systemUTC());
    }
}
