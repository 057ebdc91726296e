package io.millrace.itest.queues;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.itest.support.ClientSettings;
import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.PipelineObjects;
import io.millrace.itest.support.Result;
import io.millrace.itest.support.TopicTail;
import io.millrace.testing.Suite;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** The delivery rules of docs/build/queues.md, with the stock share consumer. */
@Tag(Suite.E2E)
@Timeout(300)
class QueueIT {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Duration POLL = Duration.ofMillis(100);
    private static final long FAR_FUTURE = Instant.parse("2200-01-01T00:00:00Z").toEpochMilli();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    @Test
    void finishedRecordsStayFinishedAndTheOthersReturnAfterAKill() throws Exception {
        Path data = directory.resolve("data");
        try (Millrace node = Millrace.start(data)) {
            run(node, "topic create jobs --partitions 1");
            run(node, "topic create dlq.jobs --partitions 1 --set errors.deadletterqueue.group.enable=true");
            run(
                    node,
                    "group config workers share.auto.offset.reset=earliest share.record.lock.duration.ms=60000"
                            + " errors.deadletterqueue.topic.name=dlq.jobs errors.deadletterqueue.copy.record.enable=true");
            run(node, "produce jobs delayed -H millrace.deliver.at=" + FAR_FUTURE);
            produce(node, "accept", "reject", "release");
            KafkaShareConsumer<String, String> member = member(node);
            try {
                assertThat(process(node, member, "accept 1", "reject 1", "release 2"))
                        .containsExactlyInAnyOrder("accept 1", "reject 1", "release 1", "release 2");
                node.await("the dead letter", TIMEOUT, () -> !deadLetters(node).isEmpty());
                produce(node, "locked");
                node.await("a lock", TIMEOUT, () -> !member.poll(POLL).isEmpty());
                checkFigures(node);
                node.kill();
            } finally {
                member.close(Duration.ZERO);
            }
        }
        try (Millrace node = Millrace.start(data)) {
            produce(node, "new");
            try (KafkaShareConsumer<String, String> member = member(node)) {
                // The attempt that the kill interrupted does not count.
                assertThat(process(node, member, "locked 1", "new 1")).containsExactlyInAnyOrder("locked 1", "new 1");
            }
            assertThat(deadLetters(node)).containsOnly("reject");
            produce(node, "printed");
            assertThat(run(node, "consume jobs --queue workers --follow --count 1"))
                    .contains("printed");
        }
    }

    /** One record is delayed, one is locked and one is dead. */
    private static void checkFigures(Millrace node) throws Exception {
        JsonNode queue = PipelineObjects.of(node)
                .await("queue workers", object -> object.path("lag").asLong() == 2);
        assertThat(PipelineObjects.refs(queue, "inputs")).containsExactly("topic jobs");
        assertThat(PipelineObjects.refs(queue, "outputs")).containsExactly("topic dlq.jobs");
        JsonNode group = node.get("/console/data/groups/workers");
        assertThat(group.at("/partitions/0").toString()).contains("\"locked\":1,\"waiting\":1,\"pending_dead\":0");
        assertThat(group.path("dead_letters").asLong()).isOne();
    }

    /** Acknowledges each record as its value says, and returns the values with their delivery counts. */
    private static List<String> process(Millrace node, KafkaShareConsumer<String, String> member, String... until) {
        List<String> deliveries = new ArrayList<>();
        node.await(List.of(until).toString(), TIMEOUT, () -> {
            for (ConsumerRecord<String, String> record : member.poll(POLL)) {
                deliveries.add(record.value() + " " + record.deliveryCount().orElseThrow());
                member.acknowledge(
                        record,
                        switch (deliveries.getLast()) {
                            case "reject 1" -> AcknowledgeType.REJECT;
                            case "release 1" -> AcknowledgeType.RELEASE;
                            default -> AcknowledgeType.ACCEPT;
                        });
            }
            assertThat(member.commitSync().values()).allMatch(Optional::isEmpty);
            return deliveries.containsAll(List.of(until));
        });
        return deliveries;
    }

    private static KafkaShareConsumer<String, String> member(Millrace node) {
        Map<String, Object> settings = Map.ofEntries(
                Map.entry("bootstrap.servers", node.bootstrap()),
                Map.entry("group.id", "workers"),
                Map.entry("share.acknowledgement.mode", "explicit"));
        var member = new KafkaShareConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
        member.subscribe(List.of("jobs"));
        return member;
    }

    private static void produce(Millrace node, String... values) throws Exception {
        try (var producer = new KafkaProducer<>(
                ClientSettings.of(node.bootstrap()), new StringSerializer(), new StringSerializer())) {
            for (String value : values) {
                producer.send(new ProducerRecord<>("jobs", value)).get();
            }
        }
    }

    private static List<String> deadLetters(Millrace node) {
        return TopicTail.committed(node.bootstrap(), "dlq.jobs");
    }

    private static String run(Millrace node, String command) throws Exception {
        Result result = Millrace.commandWith(Map.of("MILLRACE_URL", node.url()), TIMEOUT, command.split(" "));
        assertThat(result.exitCode()).as(result.output()).isZero();
        return result.output();
    }
}
