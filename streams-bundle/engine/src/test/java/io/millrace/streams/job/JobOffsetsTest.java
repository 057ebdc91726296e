package io.millrace.streams.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.streams.Consumed;
import io.millrace.streams.Grouped;
import io.millrace.streams.LambdaJob;
import io.millrace.streams.Materialized;
import io.millrace.streams.StreamsBuilder;
import io.millrace.streams.append.RunningBroker;
import io.millrace.streams.checkpoint.UnfitStateException;
import io.millrace.streams.local.LocalCheckpoints;
import io.millrace.streams.plan.PlanBuilder;
import io.millrace.streams.shard.Shard;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The offsets that a job leaves in its consumer group, on a real broker. Each job reads the topic of its own name. */
@Timeout(120)
class JobOffsetsTest {

    private static RunningBroker broker;
    private static Admin admin;

    @BeforeAll
    static void startBroker(@TempDir Path directory) throws Exception {
        broker = new RunningBroker(directory);
        admin = Admin.create(broker.client());
    }

    @AfterAll
    static void stopBroker() throws Exception {
        admin.close();
        broker.close();
    }

    /** Counts by key, and skips records whose value is a negative time. */
    private static void count(StreamsBuilder builder, String topic) {
        builder.stream(
                        topic,
                        Consumed.with(Serdes.String(), Serdes.String())
                                .withTimestampExtractor((record, _) -> Long.parseLong((String) record.value())))
                .groupByKey(Grouped.with("by-key", Serdes.String(), Serdes.String()))
                .count(Materialized.with("count", Serdes.String(), Serdes.Long()));
    }

    /** Runs a job until it has committed all the values. */
    private static void run(String job, String... values) throws Exception {
        broker.createTopic(job, 1, Map.of());
        try (KafkaProducer<String, String> producer =
                new KafkaProducer<>(broker.client(), new StringSerializer(), new StringSerializer())) {
            for (String value : values) {
                producer.send(new ProducerRecord<>(job, "key", value)).get();
            }
        }
        JobSpec spec = new JobSpec(job, "lambda", Map.of("commit.interval.ms", "10"));
        Definition.Planned definition =
                new Definition.Planned(PlanBuilder.of(new LambdaJob(builder -> count(builder, job)), spec.config()));
        JobRun run = new JobRun(
                spec,
                definition,
                new DslFlow(job, definition.plan()),
                JobOffsetsTest.class.getClassLoader(),
                broker.broker(),
                broker.logs(),
                new JobCounters(),
                Shard.ALL,
                false,
                new LocalCheckpoints(Path.of("unused")));
        run.start();
        try {
            while (run.progress().committed().getOrDefault(new TopicPartition(job, 0), 0L) < values.length
                    && !Thread.currentThread().isInterrupted()) {
                LockSupport.parkNanos(1_000_000);
            }
        } finally {
            run.stop();
        }
    }

    private static long offset(String job) throws Exception {
        return admin.listConsumerGroupOffsets(job)
                .partitionsToOffsetAndMetadata()
                .get()
                .get(new TopicPartition(job, 0))
                .offset();
    }

    private static void handOver(String job) throws InterruptedException {
        new EngineHandover(job, broker.broker(), broker.logs()).prepare(() -> false);
    }

    @Test
    void skippedRecordsAreCommittedAlthoughNoRecordFollows() throws Exception {
        run("skipping", "-1", "-1");

        assertThat(offset("skipping")).isEqualTo(2);
    }

    @Test
    void kafkaStreamsGetsTheOffsetsThatOnlyTheCheckpointHas() throws Exception {
        run("expired", "1", "2", "3");
        admin.deleteConsumerGroupOffsets("expired", Set.of(new TopicPartition("expired", 0)))
                .all()
                .get();

        handOver("expired");

        assertThat(offset("expired")).isEqualTo(3);
    }

    @Test
    void theHandoverKeepsOffsetsThatWereResetAndAbortsOpenTransactions() throws Exception {
        run("reset", "1", "2", "3");
        admin.alterConsumerGroupOffsets("reset", Map.of(new TopicPartition("reset", 0), new OffsetAndMetadata(1)))
                .all()
                .get();
        try (KafkaProducer<String, String> killed = new KafkaProducer<>(
                broker.client("transactional.id", "reset-0"), new StringSerializer(), new StringSerializer())) {
            killed.initTransactions();
            killed.beginTransaction();
            killed.send(new ProducerRecord<>("reset-count-changelog", "key", "uncommitted"))
                    .get();

            handOver("reset");

            assertThat(admin.describeTransactions(List.of("reset-0"))
                            .description("reset-0")
                            .get()
                            .state())
                    .isNotEqualTo(TransactionState.ONGOING);
        }
        assertThat(offset("reset")).isOne();
    }

    @Test
    void aJobWhoseChangelogWasDeletedIsNotHandedOver() throws Exception {
        run("lost", "1");
        admin.deleteTopics(List.of("lost-count-changelog")).all().get();

        assertThatThrownBy(() -> handOver("lost"))
                .isInstanceOf(UnfitStateException.class)
                .hasMessageContaining("its state is lost");
    }
}
