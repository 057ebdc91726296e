package io.millrace.itest.support;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Uses kcat (librdkafka) to produce {@code 0, 1, ...} idempotently to a topic's first partition until stopped. */
final class KcatWriter implements AutoCloseable {

    private static final long INTERVAL_NANOS = 2_000_000;

    private final Process kcat;
    private final Path output;
    private final CompletableFuture<Integer> written;
    private volatile boolean stopped;

    private KcatWriter(Process kcat, Path output) {
        this.kcat = kcat;
        this.output = output;
        this.written =
                CompletableFuture.supplyAsync(this::write, Thread.ofPlatform().name("writer kcat")::start);
    }

    /** Starts the writer, or returns empty if kcat is not installed. */
    static Optional<KcatWriter> start(String bootstrap, String topic) throws IOException {
        Path output = Files.createTempFile("millrace-kcat-", ".out");
        // Without -E, kcat exits when all nodes are down.
        ProcessBuilder command = new ProcessBuilder(
                        "kcat",
                        "-P",
                        "-E",
                        "-b",
                        bootstrap,
                        "-t",
                        topic,
                        "-p",
                        "0",
                        "-X",
                        "enable.idempotence=true",
                        "-X",
                        "socket.timeout.ms=5000",
                        "-X",
                        "reconnect.backoff.max.ms=1000")
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        try {
            return Optional.of(new KcatWriter(command.start(), output));
        } catch (IOException e) {
            System.out.println("SKIPPED kcat is not part of the load: " + e.getMessage());
            Files.delete(output);
            return Optional.empty();
        }
    }

    private int write() {
        try (BufferedWriter lines = kcat.outputWriter(StandardCharsets.UTF_8)) {
            int number = 0;
            while (!stopped) {
                lines.write(number++ + "\n");
                lines.flush();
                Pause.ofWriter(INTERVAL_NANOS);
            }
            return number;
        } catch (IOException ended) {
            throw new UncheckedIOException(ended);
        }
    }

    /** Stops writing and waits for in-flight records. Returns the number of records, all of them acknowledged. */
    int stop() throws IOException, InterruptedException {
        stopped = true;
        boolean ended = kcat.waitFor(2, TimeUnit.MINUTES);
        String printed = Files.readString(output);
        assertThat(ended && kcat.exitValue() == 0)
                .as("kcat has delivered everything:%n%s", printed)
                .isTrue();
        return written.join();
    }

    @Override
    public void close() throws IOException {
        stopped = true;
        kcat.destroyForcibly();
        Files.delete(output);
    }
}
