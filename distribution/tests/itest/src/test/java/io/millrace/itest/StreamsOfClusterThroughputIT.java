package io.millrace.itest;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.itest.programs.Measured;
import io.millrace.testing.Suite;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Measures a job's CPU time per record, summed over three nodes, on existing records. Alternates between the in-process
 * writer, which sends batches to the partition leaders, and Kafka's producer, which jobs use when client quotas exist.
 */
@Tag(Suite.TIMING)
class StreamsOfClusterThroughputIT {

    private static final int NODES = 3;
    private static final ClientQuotaEntity UNUSED_CLIENT =
            new ClientQuotaEntity(Map.of(ClientQuotaEntity.CLIENT_ID, "somebody"));

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private static Path directory;

    @Test
    void aRecordCostsLessThanWithKafkasProducer() throws Exception {
        List<Millrace> nodes = new ArrayList<>();
        Map<String, Double> minimum = new TreeMap<>();
        try {
            for (int node = 0; node < NODES; node++) {
                Millrace started = Millrace.fork(
                        directory.resolve("node-" + node),
                        node == 0
                                ? new String[] {"start"}
                                : new String[] {
                                    "start", "--join", nodes.getFirst().bootstrap()
                                });
                nodes.add(started);
                started.await("node " + node + " to be ready", Duration.ofMinutes(2), () -> started.answers("/status"));
            }
            Millrace first = nodes.getFirst();
            StreamsThroughputIT.fill(first.bootstrap(), NODES);
            first.sendFile(
                    "POST",
                    "/plugins?filename=measured-1.0.0.jar",
                    PluginFile.of(Measured.class).writeTo(directory.resolve("measured-1.0.0.jar")));
            for (int round = 0; round < StreamsThroughputIT.ROUNDS; round++) {
                for (String program : StreamsThroughputIT.PROGRAMS) {
                    for (boolean useKafkaProducer : new boolean[] {true, false}) {
                        setQuota(first, useKafkaProducer ? 1e12 : null);
                        String name = program + "-" + round + (useKafkaProducer ? "-producer" : "-process");
                        StreamsThroughputIT.Cost cost = cost(nodes, name, program);
                        minimum.merge(
                                program + (useKafkaProducer ? " with Kafka's producer" : " in the process"),
                                cost.microseconds(),
                                Math::min);
                        System.out.printf(
                                Locale.ROOT,
                                "%s: %.2f us, %.0f records/s%n",
                                name,
                                cost.microseconds(),
                                cost.perSecond());
                    }
                }
            }
        } finally {
            nodes.forEach(Millrace::close);
        }
        System.out.println("minimum of " + StreamsThroughputIT.ROUNDS + " rounds, in us: " + minimum);
        StreamsThroughputIT.PROGRAMS.forEach(program -> assertThat(minimum.get(program + " in the process"))
                .as(program)
                .isLessThan(minimum.get(program + " with Kafka's producer")));
    }

    private static StreamsThroughputIT.Cost cost(List<Millrace> nodes, String name, String program) throws Exception {
        nodes.getFirst()
                .send(
                        "POST",
                        "/jobs",
                        "{\"name\": \"%s\", \"job\": \"Measured\", \"config\": {\"%s\": \"%s\"}}"
                                .formatted(name, Measured.PROGRAM, program));
        try {
            return StreamsThroughputIT.measure(
                    name,
                    program,
                    nodes.getFirst().bootstrap(),
                    nodes.stream()
                            .map(node -> ProcessHandle.of(node.pid()).orElseThrow())
                            .toArray(ProcessHandle[]::new));
        } finally {
            nodes.getFirst().send("DELETE", "/jobs/" + name, null);
        }
    }

    /** @param bytes the quota in bytes per second for an unused client id; null removes it */
    private static void setQuota(Millrace node, Double bytes) throws Exception {
        try (Admin admin = Admin.create(ClientSettings.of(node.bootstrap()))) {
            admin.alterClientQuotas(List.of(new ClientQuotaAlteration(
                            UNUSED_CLIENT, List.of(new ClientQuotaAlteration.Op("producer_byte_rate", bytes)))))
                    .all()
                    .get();
        }
    }
}
