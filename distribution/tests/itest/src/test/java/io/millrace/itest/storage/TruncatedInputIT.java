package io.millrace.itest.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.millrace.itest.programs.WordCount;
import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.PipelineObjects;
import io.millrace.itest.support.PluginFile;
import io.millrace.itest.support.Result;
import io.millrace.itest.support.SqlConnection;
import io.millrace.itest.support.TopicTail;
import io.millrace.testing.Suite;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The only replica of an input loses its last records, and new ones get their offsets. */
@Timeout(900)
@Tag(Suite.E2E)
class TruncatedInputIT {

    private static final String CREATE = "CREATE MATERIALIZED VIEW paid AS SELECT sum(cents) FROM payments";
    private static final String FIX = "drop the view or sink and create it again";

    @TempDir
    private Path data;

    private final int port = Millrace.freePort();

    @Test
    void aViewStaysFailedAfterItsInputHasGrownPastTheLostRecords() throws Exception {
        Path segment = data.resolve("broker/logs/payments-0/00000000000000000000.log");
        long firstBatchBytes;
        try (Millrace node = start();
                SqlConnection sql = SqlConnection.to(node, port)) {
            succeed(node, "topic", "create", "payments", "--partitions", "1");
            pay(node, 1);
            firstBatchBytes = Files.size(segment);
            pay(node, 20);
            sql.run(CREATE);
            assertThat(sql.run("TABLE paid")).containsExactly("21");
            assertThat(node.terminate(SqlConnection.LIMIT)).isZero();
        }
        try (RandomAccessFile file = new RandomAccessFile(segment.toFile(), "rw")) {
            file.setLength(firstBatchBytes);
        }
        try (Millrace node = start()) {
            awaitFinding(node, "but the partition ends at 1");
            pay(node, 300);
            pay(node, 4000);
            // Deleting the record that replaced the lost one must not hide the loss.
            try (Admin admin = Admin.create(Map.of("bootstrap.servers", node.bootstrap()))) {
                admin.deleteRecords(Map.of(new TopicPartition("payments", 0), RecordsToDelete.beforeOffset(2)))
                        .all()
                        .get();
            }
            assertThat(node.terminate(SqlConnection.LIMIT)).isZero();
        }
        String cause = "payments-0 has lost records that were already read";
        try (Millrace node = start()) {
            awaitFinding(node, cause);
            node.kill();
        }
        try (Millrace node = start();
                SqlConnection sql = SqlConnection.to(node, port)) {
            awaitFinding(node, cause);
            node.await(
                    "a notice of the loss",
                    SqlConnection.LIMIT,
                    () -> assertDoesNotThrow(() -> sql.notices("TABLE paid")).contains(cause));
            sql.run("DROP MATERIALIZED VIEW paid");
            sql.run(CREATE);
            assertThat(sql.run("TABLE paid")).containsExactly("4000");
        }
    }

    @Test
    void theSuggestedResetOfAJobRepeatsNoRecordOfItsRepartitionTopic(@TempDir Path plugins) throws Exception {
        Path segment = data.resolve("broker/logs/lines-0/00000000000000000000.log");
        long firstBatchBytes;
        try (Millrace node = start()) {
            succeed(node, "topic", "create", "lines", "--partitions", "1");
            succeed(node, "topic", "create", "word-counts", "--partitions", "1");
            succeed(node, "produce", "lines", "word ".repeat(100));
            firstBatchBytes = Files.size(segment);
            succeed(node, "produce", "lines", "word");
            Path plugin = PluginFile.of(WordCount.class).writeTo(plugins.resolve("words-1.0.0.jar"));
            node.sendFile("POST", "/plugins?filename=words-1.0.0.jar", plugin);
            node.send("POST", "/jobs", "{\"name\": \"words\", \"job\": \"WordCount\"}");
            node.await(
                    "the first counts",
                    SqlConnection.LIMIT,
                    () -> !countsFrom101(node).isEmpty());
            assertThat(node.terminate(SqlConnection.LIMIT)).isZero();
        }
        try (RandomAccessFile file = new RandomAccessFile(segment.toFile(), "rw")) {
            file.setLength(firstBatchBytes);
        }
        try (Millrace node = start()) {
            String fix = PipelineObjects.of(node)
                    .awaitCause("job words", "but the partition ends at 1")
                    .at("/problem/fix")
                    .asText();
            succeed(node, "produce", "lines", "word end");
            String reset = fix.replaceFirst(".*'millrace (group reset [^']*)'.*", "$1")
                    .replace("TOPIC:PARTITION", "lines:0")
                    .replace("OFFSET", "1");
            succeed(node, reset.split(" "));
            succeed(node, "job", "restart", "words");
            node.await(
                    "the count of the last word",
                    SqlConnection.LIMIT,
                    () -> countsFrom101(node).contains("1"));
            assertThat(countsFrom101(node)).containsExactlyInAnyOrder("101", "102", "1");
        }
    }

    private static List<String> countsFrom101(Millrace node) {
        return TopicTail.committed(node.bootstrap(), "word-counts").stream()
                .dropWhile(count -> !count.equals("101"))
                .toList();
    }

    private Millrace start() {
        return Millrace.start(data, "--set", "sql.listen=127.0.0.1:" + port);
    }

    private static void awaitFinding(Millrace node, String cause) {
        node.await(cause, SqlConnection.LIMIT, () -> {
            String status = assertDoesNotThrow(() -> run(node, "status")).output();
            return status.contains(cause) && status.contains(FIX);
        });
    }

    private static void pay(Millrace node, int cents) throws Exception {
        succeed(node, "produce", "payments", "{\"cents\":" + cents + "}");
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
