package io.millrace.itest.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.Result;
import io.millrace.itest.support.SqlConnection;
import io.millrace.testing.Suite;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A byte of a segment changes while the node is running, as on a failing disk. */
@Timeout(900)
@Tag(Suite.E2E)
class CorruptBatchIT {

    private static final String SUM = "SELECT sum(cents) FROM payments";
    private static final String SEGMENT = "broker/logs/payments-0/00000000000000000000.log";
    private static final String CAUSE = "the batch at offset 1 is corrupt";
    private static final String FINDING = "damaged on this node: payments-0 from offset 1";

    @TempDir
    private Path directory;

    @Test
    void sqlDoesNotUseACorruptBatchAndTheStatusListsItAfterARestart() throws Exception {
        Path data = directory.resolve("data");
        int port = Millrace.freePort();
        try (Millrace node = Millrace.start(data, "--set", "sql.listen=127.0.0.1:" + port);
                SqlConnection sql = SqlConnection.to(node, port)) {
            producePayments(node);
            assertThat(sql.run(SUM)).containsExactly("5657");
            corruptTheSecondPayment(data);

            assertThatSqlOnAnExternalClusterFails(node);
            assertThatThrownBy(() -> sql.run(SUM)).hasMessageContaining(CAUSE);
            assertThat(run(node, "status").output()).contains(FINDING);
            assertThat(node.terminate(SqlConnection.LIMIT)).isZero();
        }
        try (Millrace node = Millrace.start(data)) {
            assertThat(run(node, "status").output()).contains(FINDING);
        }
    }

    @Test
    void sqlDoesNotSkipRecordsAtACorruptBaseOffset() throws Exception {
        Path data = directory.resolve("data");
        int port = Millrace.freePort();
        try (Millrace node = Millrace.start(data, "--set", "sql.listen=127.0.0.1:" + port);
                SqlConnection sql = SqlConnection.to(node, port)) {
            producePayments(node);
            assertThat(sql.run(SUM)).containsExactly("5657");
            try (RandomAccessFile file =
                    new RandomAccessFile(data.resolve(SEGMENT).toFile(), "rw")) {
                file.seek(Long.BYTES);
                file.skipBytes(file.readInt());
                file.writeLong(65);
            }

            assertThatSqlOnAnExternalClusterFails(node);
            assertThatThrownBy(() -> sql.run(SUM)).hasMessageContaining(CAUSE);
        }
    }

    @Test
    void aQueueDeliversTheRecordsBeforeACorruptBatchAndStopsThere() throws Exception {
        Path data = directory.resolve("data");
        try (Millrace node = Millrace.start(data)) {
            succeed(node, "group", "config", "workers", "share.auto.offset.reset=earliest");
            producePayments(node);
            corruptTheSecondPayment(data);

            String path = "/queues/workers/receive";
            String request = "{\"topic\":\"payments\",\"wait_ms\":20000,\"max_records\":10}";
            List<String> offsets = List.of();
            while (offsets.isEmpty()) {
                offsets = node.send("POST", path, request).findValuesAsText("offset");
            }
            assertThat(offsets).containsExactly("0");
            assertThat(run(node, "status").output()).contains(FINDING);
        }
    }

    private static void producePayments(Millrace node) throws Exception {
        succeed(node, "topic", "create", "payments", "--partitions", "1");
        for (int cents : List.of(100, 5550, 7)) {
            succeed(node, "produce", "payments", "{\"cents\":" + cents + "}");
        }
    }

    private void assertThatSqlOnAnExternalClusterFails(Millrace cluster) throws Exception {
        int port = Millrace.freePort();
        String[] options = {"--kafka", cluster.bootstrap(), "--set", "sql.listen=127.0.0.1:" + port};
        try (Millrace node = Millrace.start(directory.resolve("external"), options);
                SqlConnection sql = SqlConnection.to(node, port)) {
            assertThatThrownBy(() -> sql.run(SUM)).hasMessageContaining(CAUSE);
        }
    }

    private static void corruptTheSecondPayment(Path data) throws IOException {
        Path segment = data.resolve(SEGMENT);
        int position = Files.readString(segment, StandardCharsets.ISO_8859_1).indexOf(":5550");
        try (RandomAccessFile file = new RandomAccessFile(segment.toFile(), "rw")) {
            file.seek(position);
            file.writeBytes(":7550");
        }
    }

    private static void succeed(Millrace node, String... arguments) throws Exception {
        Result result = run(node, arguments);
        assertThat(result.exitCode()).as(result.output()).isZero();
    }

    private static Result run(Millrace node, String... arguments) throws Exception {
        return Millrace.command(
                SqlConnection.LIMIT,
                Stream.concat(Stream.of(arguments), Stream.of("--url", node.url()))
                        .toArray(String[]::new));
    }
}
