package io.millrace.broker.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StartHistoryTest {

    private static final Uuid FIRST = new Uuid(1, 1);
    private static final Uuid SECOND = new Uuid(1, 2);
    private static final Uuid THIRD = new Uuid(1, 3);

    @TempDir
    private Path data;

    @TempDir
    private Path logs;

    private void run(Uuid incarnation, List<Path> online) throws IOException {
        StartHistory history = new StartHistory(data);
        history.started(incarnation, online);
        history.registered(incarnation);
    }

    @Test
    void aProcessThatMayHaveRegisteredStaysUntilALaterOneHas() throws IOException {
        run(FIRST, List.of(logs));
        new StartHistory(data).started(SECOND, List.of(logs));
        StartHistory third = new StartHistory(data);
        assertThat(third.started(THIRD, List.of(logs))).containsExactlyInAnyOrder(FIRST, SECOND, THIRD);
        third.registered(THIRD);
        assertThat(new StartHistory(data).started(new Uuid(1, 4), List.of(logs)))
                .contains(THIRD)
                .hasSize(2);
    }

    @Test
    void aRestoredLogDirectoryIsRecognizedButNotOneThatWasOffline() throws IOException {
        run(FIRST, List.of(logs));
        byte[] backup = Files.readAllBytes(logs.resolve("incarnations"));
        run(SECOND, List.of());
        assertThat(new StartHistory(data).isStaleCopy(logs)).isFalse();

        run(THIRD, List.of(logs));
        Files.write(logs.resolve("incarnations"), backup);
        assertThat(new StartHistory(data).isStaleCopy(logs)).isTrue();
    }

    @Test
    void aHistoryThatCouldNotBeWrittenIsUnknownRatherThanOld() throws IOException {
        run(FIRST, List.of());
        Path obstacle = Files.createDirectory(data.resolve("incarnations.tmp"));
        run(SECOND, List.of());
        Files.delete(obstacle);
        assertThat(new StartHistory(data).started(THIRD, List.of())).isEmpty();
    }
}
