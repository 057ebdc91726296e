package io.millrace.streams.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.millrace.streams.checkpoint.ChangelogPosition;
import io.millrace.streams.flow.StoreCheckpoint;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CheckpointDirectoryTest {

    private static final TopicPartition CHANGELOG = new TopicPartition("job-counts-changelog", 0);

    @TempDir
    private Path root;

    private LocalCheckpoints checkpoints;

    @BeforeEach
    void publishTheFirstCheckpoint() throws Exception {
        checkpoints = new LocalCheckpoints(root);
        try (CheckpointDirectory directory = open()) {
            publish(directory, 1, "first");
        }
    }

    private CheckpointDirectory open() throws InterruptedException {
        return checkpoints.open("job", CHANGELOG, Duration.ZERO).orElseThrow();
    }

    private static void publish(CheckpointDirectory directory, long offset, String content) throws IOException {
        Files.writeString(directory.begin().resolve("entries"), content);
        directory.publish(new ChangelogPosition("id", offset, 7), Map.of("format", "text"));
    }

    private StoreCheckpoint read() throws Exception {
        try (CheckpointDirectory directory = open()) {
            assertThat(directory.position()).isPresent();
            return directory.verify();
        }
    }

    @Test
    void anUnfinishedCheckpointLeavesThePreviousOneAndAFinishedOneReplacesIt() throws Exception {
        try (CheckpointDirectory directory = open()) {
            Files.writeString(directory.begin().resolve("stray"), "unfinished");
        }
        assertThat(read().directory().resolve("entries")).hasContent("first");

        try (CheckpointDirectory directory = open()) {
            publish(directory, 2, "second");
            assertThat(directory.position()).contains(new ChangelogPosition("id", 2, 7));
            assertThat(FileTrees.list(directory.path())).hasSize(1);
        }
        StoreCheckpoint second = read();
        assertThat(second.directory().resolve("entries")).hasContent("second");
        assertThat(second.directory().resolve("stray")).doesNotExist();
        assertThat(second.properties()).isEqualTo(Map.of("format", "text"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"entries", "manifest"})
    void everyChangedByteAndEveryTruncationIsDetected(String name) throws Exception {
        Path file = read().directory().resolve(name);
        byte[] intact = Files.readAllBytes(file);
        for (int i = 0; i < intact.length; i++) {
            byte[] changed = intact.clone();
            changed[i] ^= 1;
            Files.write(file, changed);
            assertThatIOException().isThrownBy(this::read).withMessageContaining("wrong checksum");
            Files.write(file, Arrays.copyOf(intact, i));
            assertThatIOException().isThrownBy(this::read).withMessageContaining("wrong checksum");
        }
        Files.delete(file);
        assertThatIOException().isThrownBy(this::read).withMessageContaining(name);
    }

    @Test
    void aDirectoryHasOneUserAndIsRemovedOnlyAfterADayWithoutOne() throws Exception {
        Instant later = Instant.now().plus(LocalCheckpoints.RETENTION.multipliedBy(2));
        try (CheckpointDirectory directory = open()) {
            assertThat(checkpoints.open("job", CHANGELOG, Duration.ZERO)).isEmpty();
            checkpoints.removeUnused(later);
            assertThat(directory.position()).isPresent();
        }
        checkpoints.removeUnused(Instant.now());
        assertThat(root).isNotEmptyDirectory();

        checkpoints.removeUnused(later);
        assertThat(root).isEmptyDirectory();
    }
}
