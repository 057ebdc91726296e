package io.millrace.itest.storage;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.Result;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;

/**
 * Apache Kafka and disturbed nodes that mirror it. The workloads write to Kafka until {@link #restore}, which is a
 * cutover here, and to Millrace afterwards.
 *
 * <p>While a node is down, Kafka may delete records or tombstones that were not yet copied. Such a partition must stop,
 * and be equal after the command that its finding names.
 */
final class MirroredKafka implements DifferentialRun.Brokers {

    private static final Duration TIMEOUT = Duration.ofSeconds(180);
    private static final String MIRROR = "kafka";

    private final DifferentialRun.Brokers kafka;
    private final DisturbedNodes nodes;
    private List<SeededWorkload> workloads = List.of();
    private boolean isCutOver;
    private int resyncs;

    MirroredKafka(DifferentialRun.Brokers kafka, DisturbedNodes nodes) {
        this.kafka = kafka;
        this.nodes = nodes;
    }

    int resyncs() {
        return resyncs;
    }

    @Override
    public boolean isKafka() {
        return !isCutOver;
    }

    @Override
    public String bootstrap() {
        return isCutOver ? nodes.bootstrap() : kafka.bootstrap();
    }

    @Override
    public Path directory() {
        return kafka.directory();
    }

    /** The mirror starts first, so that it has to follow a restart of its source and a jump of its offsets. */
    @Override
    public void whileStopped(DifferentialRun.Action action) throws Exception {
        succeed("create", MIRROR, kafka.bootstrap(), "--topics", "seed-*");
        kafka.whileStopped(action);
    }

    @Override
    public void disturb(int phase) throws Exception {
        nodes.disturb(phase);
    }

    @Override
    public void afterPhase(List<SeededWorkload> checked) throws Exception {
        workloads = checked;
        try (Admin source = WorkloadClients.admin(kafka.bootstrap());
                Admin target = WorkloadClients.admin(nodes.bootstrap());
                KafkaConsumer<byte[], byte[]> committed = WorkloadClients.consumer(nodes.bootstrap(), Map.of());
                KafkaConsumer<byte[], byte[]> theirs = uncommittedConsumer(kafka.bootstrap());
                KafkaConsumer<byte[], byte[]> ours = uncommittedConsumer(nodes.bootstrap())) {
            for (SeededWorkload workload : workloads) {
                for (TopicModel topic : workload.topics) {
                    awaitEqual(topic, source, target, new TopicCheck(topic, target, committed));
                    if (!topic.isCompacted()) {
                        assertThat(readAll(ours, topic.partition))
                                .as("all records of %s", topic)
                                .isEqualTo(readAll(theirs, topic.partition));
                    }
                }
                workload.checkCopiedOffsets(target);
            }
        }
    }

    @Override
    public void restore() throws Exception {
        workloads.forEach(SeededWorkload::commitAll);
        for (SeededWorkload workload : workloads) {
            workload.checkRecords();
        }
        afterPhase(workloads);
        succeed("verify", MIRROR);
        succeed("cutover", MIRROR, "--wait", "120");
        try (Admin target = WorkloadClients.admin(nodes.bootstrap())) {
            for (SeededWorkload workload : workloads) {
                workload.adoptCopiedOffsets(target);
            }
        }
        isCutOver = true;
    }

    private void awaitEqual(TopicModel topic, Admin source, Admin target, TopicCheck check) throws Exception {
        // A mirror may never have seen the deleted start of an open transaction. Its last stable offset is then further
        // than Kafka's, which is harmless as long as it shows only committed records.
        boolean knowsTransactions = topic.firstOpenOffset() >= topic.startOffset;
        TopicCheck.eventually(() -> {
            resyncIfStopped(topic);
            assertSameOffset(topic, source, target, OffsetSpec.earliest(), IsolationLevel.READ_UNCOMMITTED);
            assertSameOffset(topic, source, target, OffsetSpec.latest(), IsolationLevel.READ_UNCOMMITTED);
            List<TopicModel.Written> read = check.read();
            if (knowsTransactions) {
                assertSameOffset(topic, source, target, OffsetSpec.latest(), IsolationLevel.READ_COMMITTED);
                assertThat(topic.essence(read))
                        .as("the mirrored records of %s", topic)
                        .isEqualTo(topic.essence(topic.committed()));
            }
            return read;
        });
        if (knowsTransactions) {
            check.run(List.of(RecordGenerator.RECENT + 1_000), false);
        }
    }

    private void resyncIfStopped(TopicModel topic) throws Exception {
        String name = topic.partition.topic();
        JsonNode status = status();
        String state = status.path("topics")
                .valueStream()
                .filter(row -> row.path("topic").asText().equals(name))
                .map(row -> row.path("state").asText())
                .findFirst()
                .orElse("missing");
        if (state.equals("stopped")) {
            String finding = status.path("problems")
                    .valueStream()
                    .map(JsonNode::asText)
                    .filter(problem -> problem.contains(name))
                    .findFirst()
                    .orElseThrow(() -> new AssertionError("no finding for " + topic + ": " + status));
            System.out.println(finding);
            if (!topic.isCompacted() && topic.startOffset == 0) {
                throw new IllegalStateException(topic + " has lost nothing at the source, but: " + finding);
            }
            resyncs++;
            // A second reason may stop it again, so the exit code does not matter.
            run(
                    finding.contains("--discard")
                            ? new String[] {"resync", MIRROR, name, "--discard"}
                            : new String[] {"resync", MIRROR, name});
        }
        assertThat(state).as("the state of %s in %s", topic, status).isEqualTo("mirroring");
    }

    private JsonNode status() throws InterruptedException {
        try {
            return nodes.running().get("/mirrors/" + MIRROR);
        } catch (IOException e) {
            throw new AssertionError("no node has the role yet", e);
        }
    }

    private static void assertSameOffset(
            TopicModel topic, Admin source, Admin target, OffsetSpec spec, IsolationLevel isolation) throws Exception {
        assertThat(offset(target, topic, spec, isolation))
                .as("%s of %s for %s", spec.getClass().getSimpleName(), topic, isolation)
                .isEqualTo(offset(source, topic, spec, isolation));
    }

    private static long offset(Admin admin, TopicModel topic, OffsetSpec spec, IsolationLevel isolation)
            throws Exception {
        return admin.listOffsets(Map.of(topic.partition, spec), new ListOffsetsOptions(isolation))
                .partitionResult(topic.partition)
                .get()
                .offset();
    }

    private static KafkaConsumer<byte[], byte[]> uncommittedConsumer(String bootstrap) {
        return WorkloadClients.consumer(bootstrap, Map.of("isolation.level", "read_uncommitted"));
    }

    /** Has what the model lacks: aborted and open transactions, and the timestamps that Kafka has set. */
    private static List<String> readAll(KafkaConsumer<byte[], byte[]> consumer, TopicPartition partition) {
        consumer.assign(Set.of(partition));
        consumer.seekToBeginning(Set.of(partition));
        long end = consumer.endOffsets(Set.of(partition)).get(partition);
        List<String> seen = new ArrayList<>();
        while (consumer.position(partition) < end) {
            for (ConsumerRecord<byte[], byte[]> record : consumer.poll(Duration.ofMillis(20))) {
                seen.add(record.offset() + " " + record.timestampType() + " " + record.timestamp() + " "
                        + TopicModel.digest(record.key(), record.value(), record.headers()));
            }
        }
        consumer.unsubscribe();
        return seen;
    }

    private void succeed(String... arguments) throws Exception {
        Result result = run(arguments);
        assertThat(result.exitCode()).as(result.output()).isZero();
    }

    private Result run(String... arguments) throws Exception {
        List<String> command = new ArrayList<>(List.of("mirror"));
        command.addAll(List.of(arguments));
        command.addAll(List.of("--url", nodes.running().url()));
        return Millrace.command(TIMEOUT, command.toArray(String[]::new));
    }
}
