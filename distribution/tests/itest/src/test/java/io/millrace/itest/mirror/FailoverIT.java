package io.millrace.itest.mirror;

import static io.millrace.itest.mirror.LiveCutoverIT.describe;
import static io.millrace.itest.mirror.LiveCutoverIT.run;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.itest.support.CutProxy;
import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.SeveralNodes;
import io.millrace.testing.Suite;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Loses a site and returns to it, over a link with a round trip of 50 ms that is cut again and again. */
@Tag(Suite.E2E)
@SeveralNodes
@Timeout(400)
class FailoverIT {

    private static final Duration TIMEOUT = Duration.ofSeconds(120);

    @TempDir
    private Path directory;

    /** A node whose local clients connect directly, and which the other site reaches through a proxy. */
    private static final class Site implements AutoCloseable {
        private final int port = Millrace.freePort();
        private final int remotePort = Millrace.freePort();
        private final CutProxy link = CutProxy.to(remotePort);
        private final Path data;
        private Millrace node;

        Site(Path data) throws IOException {
            this.data = data;
            link.setDelay(Duration.ofMillis(25));
            start();
        }

        void start() {
            node = Millrace.startWithListeners(
                    port,
                    data,
                    List.of(
                            "--set", "listeners=PLAINTEXT://127.0.0.1:" + port + ",REMOTE://127.0.0.1:" + remotePort,
                            "--set", "advertised.listeners=REMOTE://" + remote(),
                            "--set", "listener.security.protocol.map=PLAINTEXT:PLAINTEXT,REMOTE:PLAINTEXT"));
        }

        String local() {
            return node.bootstrap();
        }

        String remote() {
            return "127.0.0.1:" + link.port();
        }

        @Override
        public void close() throws IOException {
            node.close();
            link.close();
        }
    }

    @Test
    @SuppressWarnings("try") // The clients are stopped one after the other.
    void everyCommittedRecordIsEitherReadOnceOrSetAside() throws Exception {
        try (Site east = new Site(directory.resolve("east"));
                Site west = new Site(directory.resolve("west"))) {
            LiveCutoverIT.createTopics(east.local());
            run(west.node, "mirror create east " + east.remote() + " --topics payments,balances");
            List<String> committed = new ArrayList<>();
            try (Payments payments = new Payments(east.local(), "payments", "east");
                    var torn = Payments.producer(east.local(), "torn")) {
                cutWhileCopying(east, west, "east");
                torn.beginTransaction();
                torn.send(new ProducerRecord<>("payments", 0, "torn", "torn")).get();
                awaitProgress(west, "east");
                awaitProgress(west, "east");
                east.link.setDown(true);
                torn.commitTransaction();
                int arrived = payments.committed().size();
                east.node.await(
                        "records that are not copied",
                        TIMEOUT,
                        () -> payments.committed().size() > arrived + 30);
                payments.close();
                committed.addAll(payments.committed());
                committed.add("torn");
            }
            List<ConsumerRecord<String, String>> written = Ledger.readAll(east.local(), "payments");
            assertThat(written)
                    .map(ConsumerRecord::value)
                    .hasSameSizeAs(committed)
                    .containsAll(committed);
            backUp(west);
            east.node.kill();

            JsonNode report = new ObjectMapper().readTree(run(west.node, "mirror failover east --json"));

            List<String> survivors = values(west, "payments");
            assertUpToThePoint(report, written, survivors);
            assertRestored(describe(west.local()));
            east.start();
            east.link.setDown(false);
            try (Payments payments = new Payments(west.local(), "payments", "west");
                    Ledger before = new Ledger(west.local(), "ledger", "classic")) {
                assertThat(run(
                                east.node,
                                "mirror create west " + west.remote() + " --topics payments,balances --failback"))
                        .contains("payments.set-aside");
                cutWhileCopying(west, east, "west");
                before.close();
                payments.close();
                run(east.node, "mirror cutover west");

                List<String> all = Stream.concat(survivors.stream(), payments.committed().stream())
                        .sorted()
                        .toList();
                try (Ledger after = new Ledger(east.local(), "ledger", "classic")) {
                    east.node.await(
                            "the group",
                            TIMEOUT,
                            () -> before.values().size() + after.values().size() >= all.size());
                    assertThat(Stream.concat(before.values().stream(), after.values().stream())
                                    .sorted())
                            .isEqualTo(all);
                }
            }
            assertThat(describe(east.local())).isEqualTo(describe(west.local()));
            assertThat(Ledger.balances(east.local())).isEqualTo(Ledger.balances(west.local()));
            committed.removeAll(survivors);
            assertThat(values(east, "payments.set-aside"))
                    .contains("torn")
                    .containsExactlyInAnyOrderElementsOf(committed);
        }
    }

    /** Each partition has the committed records before its point, except those of the reported transactions. */
    private static void assertUpToThePoint(
            JsonNode report, List<ConsumerRecord<String, String>> written, List<String> survivors) {
        Map<Integer, JsonNode> points = new HashMap<>();
        report.path("topics").forEach(row -> {
            if (row.path("topic").asText().equals("payments")) {
                points.put(row.path("partition").asInt(), row);
            }
        });
        assertThat(points).hasSize(Payments.PARTITIONS);
        points.forEach((partition, point) -> {
            List<String> before = new ArrayList<>();
            for (var record : written) {
                if (record.partition() == partition
                        && record.offset() < point.path("end_offset").asLong()) {
                    before.add(record.value());
                }
            }
            List<String> here = survivors.stream()
                    .filter(value -> value.endsWith("/" + partition))
                    .toList();
            assertThat(before).containsSubsequence(here);
            // A transaction has one record in a partition.
            assertThat(before.size() - here.size())
                    .isLessThanOrEqualTo(point.path("aborted_transactions").asInt());
        });
        assertThat(report.toString()).contains("was aborted");
        assertThat(survivors).doesNotContain("torn");
    }

    private void backUp(Site site) throws Exception {
        run(site.node, "backup " + directory.resolve("backup"));
    }

    /** The backup of a mirror topic has the source's open transactions, which must not block its readers. */
    private void assertRestored(List<String> promoted) throws Exception {
        Path data = directory.resolve("restored");
        var restore =
                Millrace.command(TIMEOUT, "restore", directory.resolve("backup").toString(), "--data", data.toString());
        assertThat(restore.exitCode()).as(restore.output()).isZero();
        try (Millrace restored = Millrace.start(data)) {
            assertThat(describe(restored.bootstrap())).isEqualTo(promoted);
            run(restored, "restore " + directory.resolve("backup") + " --topic payments --as earlier");
            assertThat(Ledger.readAll(restored.bootstrap(), "earlier").stream()
                            .map(Ledger::describe)
                            .sorted())
                    .isEqualTo(promoted);
        }
    }

    private static void cutWhileCopying(Site source, Site target, String mirror) {
        for (int cuts = 0; cuts < 3; cuts++) {
            awaitProgress(target, mirror);
            source.link.cut();
        }
        awaitProgress(target, mirror);
    }

    private static void awaitProgress(Site target, String mirror) {
        String meter = "millrace_mirror_fetched_bytes_total{mirror=\"" + mirror + "\"}";
        double before = target.node.meter(meter);
        target.node.await("the copy", TIMEOUT, () -> target.node.meter(meter) > before + 5_000);
    }

    private static List<String> values(Site site, String topic) {
        return Ledger.readAll(site.local(), topic).stream()
                .map(ConsumerRecord::value)
                .toList();
    }
}
