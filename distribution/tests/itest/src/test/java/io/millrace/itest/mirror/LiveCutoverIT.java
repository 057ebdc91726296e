package io.millrace.itest.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.itest.support.KafkaPeer;
import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.Result;
import io.millrace.itest.support.SeveralNodes;
import io.millrace.testing.Suite;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Moves a busy Apache Kafka to three nodes. */
@Tag(Suite.E2E)
@SeveralNodes
@Timeout(400)
class LiveCutoverIT {

    private static final Duration TIMEOUT = Duration.ofSeconds(120);

    @TempDir
    private Path directory;

    @Test
    void groupsReadEveryCommittedRecordOnceAcrossAKillAndACutover() throws Exception {
        try (KafkaPeer kafka = KafkaPeer.format(directory.resolve("kafka"))) {
            kafka.start();
            try (Millrace first = Millrace.start(directory.resolve("first"));
                    Millrace second = Millrace.start(directory.resolve("second"), "--join", first.bootstrap());
                    Millrace third = Millrace.start(directory.resolve("third"), "--join", first.bootstrap())) {
                try (Admin admin = Admin.create(Map.of("bootstrap.servers", second.bootstrap()))) {
                    while (admin.describeMetadataQuorum()
                                    .quorumInfo()
                                    .get()
                                    .voters()
                                    .size()
                            < 3) {
                        assertThat(third.alive()).isTrue();
                    }
                }
                createTopics(kafka.bootstrap());
                move(kafka, first, second);
            }
        }
    }

    static void createTopics(String bootstrap) throws Exception {
        Map<String, String> compacted =
                Map.of("cleanup.policy", "compact", "segment.ms", "200", "min.cleanable.dirty.ratio", "0");
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", bootstrap))) {
            admin.createTopics(List.of(
                            new NewTopic("payments", Payments.PARTITIONS, (short) -1),
                            new NewTopic("balances", 1, (short) -1).configs(compacted)))
                    .all()
                    .get();
        }
    }

    @SuppressWarnings("try") // The clients are stopped one after the other.
    private static void move(KafkaPeer kafka, Millrace killed, Millrace node) throws Exception {
        try (Payments cards = new Payments(kafka.bootstrap(), "cards", "cards");
                Payments wires = new Payments(kafka.bootstrap(), "wires", "wires");
                Ledger classic = new Ledger(kafka.bootstrap(), "classic", "classic");
                Ledger modern = new Ledger(kafka.bootstrap(), "modern", "consumer")) {
            node.await(
                    "both groups",
                    TIMEOUT,
                    () -> classic.values().size() > 150 && modern.values().size() > 150);
            run(node, "mirror create prod " + kafka.bootstrap() + " --topics payments,balances");
            killed.await(
                    "the copy",
                    TIMEOUT,
                    () -> killed.meter("millrace_mirror_fetched_bytes_total{mirror=\"prod\"}") > 10_000);
            killed.kill();
            classic.close();
            modern.close();
            int unread = cards.committed().size() + 60;
            node.await(
                    "records that no group has read",
                    TIMEOUT,
                    () -> cards.committed().size() > unread);
            cards.close();
            wires.close();

            run(node, "mirror cutover prod");

            assertThat(describe(node.bootstrap())).isEqualTo(describe(kafka.bootstrap()));
            assertThat(Ledger.balances(node.bootstrap())).isNotEmpty().isEqualTo(Ledger.balances(kafka.bootstrap()));
            try (Payments moved = new Payments(node.bootstrap(), "cards", "moved");
                    Ledger movedClassic = new Ledger(node.bootstrap(), "classic", "classic");
                    Ledger movedModern = new Ledger(node.bootstrap(), "modern", "consumer")) {
                node.await("new records", TIMEOUT, () -> moved.committed().size() > 30);
                moved.close();
                List<String> all = Stream.of(cards, wires, moved)
                        .flatMap(writer -> writer.committed().stream())
                        .toList();
                assertOnce(node, all, classic, movedClassic);
                assertOnce(node, all, modern, movedModern);
            }
        }
    }

    private static void assertOnce(Millrace node, List<String> all, Ledger before, Ledger after) {
        node.await(
                "the group",
                TIMEOUT,
                () -> before.values().size() + after.values().size() >= all.size());
        assertThat(Stream.concat(before.values().stream(), after.values().stream())
                        .sorted())
                .isEqualTo(all.stream().sorted().toList());
    }

    static List<String> describe(String bootstrap) {
        return Ledger.readAll(bootstrap, "payments").stream()
                .map(Ledger::describe)
                .sorted()
                .toList();
    }

    static String run(Millrace node, String line) throws Exception {
        Result result;
        try {
            result = Millrace.command(TIMEOUT, (line + " --url " + node.url()).split(" "));
        } catch (AssertionError timeout) {
            throw new AssertionError(timeout.getMessage() + node.output() + node.threadDump(), timeout);
        }
        assertThat(result.exitCode())
                .as("%s%n%s", result.output(), node.output())
                .isZero();
        return result.output();
    }
}
