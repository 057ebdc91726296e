package io.millrace.streams.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.streams.Consumed;
import io.millrace.streams.Grouped;
import io.millrace.streams.KeyValue;
import io.millrace.streams.LambdaJob;
import io.millrace.streams.Materialized;
import io.millrace.streams.Produced;
import io.millrace.streams.append.RunningBroker;
import io.millrace.streams.local.LocalCheckpoints;
import io.millrace.streams.plan.PlanBuilder;
import io.millrace.streams.shard.Shard;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.LongStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Simulates two cluster nodes with two runs of one job on the same broker, each with its own shard assignment. */
@Timeout(120)
class ShardHandoverTest {

    private static final TopicPartition COUNTS = new TopicPartition("counts", 0);

    @TempDir
    private Path directory;

    /** One node's run of the job. */
    private static final class NodeRun implements AutoCloseable {

        private volatile Set<Shard> assigned = Set.of();
        private final ShardedRun run;

        NodeRun(RunningBroker broker) throws Exception {
            JobSpec spec = new JobSpec("counting", "lambda", Map.of("commit.interval.ms", "10"));
            Definition.Planned definition = new Definition.Planned(PlanBuilder.of(
                    new LambdaJob(builder -> builder.stream("events", Consumed.with(Serdes.String(), Serdes.String()))
                            .groupByKey(Grouped.with("by-key", Serdes.String(), Serdes.String()))
                            .count(Materialized.with("count", Serdes.String(), Serdes.Long()))
                            .toStream()
                            .map((key, count) -> KeyValue.pair(key, Long.toString(count)))
                            .to("counts", Produced.with(Serdes.String(), Serdes.String()))),
                    spec.config()));
            DslFlow flow = new DslFlow(spec.name(), definition.plan());
            JobCounters counters = new JobCounters();
            run = new ShardedRun(
                    spec,
                    counters,
                    definition,
                    flow,
                    broker.logs(),
                    () -> Optional.of(assigned),
                    IncomingShards.NONE,
                    shard -> new JobRun(
                            spec,
                            definition,
                            flow,
                            getClass().getClassLoader(),
                            broker.broker(),
                            broker.logs(),
                            counters,
                            shard,
                            true,
                            new LocalCheckpoints(Path.of("unused"))));
            run.start();
        }

        void assign(Set<Shard> shards) {
            assigned = shards;
            run.placesChanged();
        }

        void awaitTasks(int tasks) {
            while (run.tasks() != tasks || tasks > 0 && run.status().state() != JobState.RUNNING) {
                LockSupport.parkNanos(1_000_000);
            }
        }

        @Override
        public void close() throws InterruptedException {
            run.stop();
        }
    }

    @Test
    void aReassignedShardKeepsRunningUntilItsNewOwnerStarts() throws Exception {
        try (RunningBroker broker = new RunningBroker(directory)) {
            broker.createTopic("events", 1, Map.of());
            broker.createTopic("counts", 1, Map.of());
            try (NodeRun previous = new NodeRun(broker);
                    NodeRun next = new NodeRun(broker);
                    KafkaProducer<String, String> events =
                            new KafkaProducer<>(broker.client(), new StringSerializer(), new StringSerializer());
                    KafkaConsumer<String, String> counts = new KafkaConsumer<>(
                            broker.client("isolation.level", "read_committed"),
                            new StringDeserializer(),
                            new StringDeserializer())) {
                counts.assign(List.of(COUNTS));
                counts.seekToBeginning(List.of(COUNTS));
                List<Long> seen = new ArrayList<>();
                previous.assign(Set.of(Shard.ALL));
                previous.awaitTasks(1);
                count(events, counts, seen, 1);

                // The new owner is still starting.
                previous.assign(Set.of());
                count(events, counts, seen, 2);
                count(events, counts, seen, 3);

                next.assign(Set.of(Shard.ALL));
                next.awaitTasks(1);
                // The previous owner detects that it is fenced even though it has no record to commit.
                previous.awaitTasks(0);
                count(events, counts, seen, 4);
                assertThat(seen)
                        .as("each event is counted once")
                        .isEqualTo(LongStream.rangeClosed(1, 4).boxed().toList());
                assertThat(policy(broker, "counting-job.checkpoint-changelog"))
                        .as("offsets are retained as long as the state")
                        .isEqualTo("compact");
            }
        }
    }

    private static String policy(RunningBroker broker, String topic) throws Exception {
        ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
        try (Admin admin = Admin.create(broker.client())) {
            return admin.describeConfigs(List.of(resource))
                    .all()
                    .get()
                    .get(resource)
                    .get("cleanup.policy")
                    .value();
        }
    }

    private static void count(
            KafkaProducer<String, String> events, KafkaConsumer<String, String> counts, List<Long> seen, int until)
            throws Exception {
        events.send(new ProducerRecord<>("events", "key", "event " + until)).get();
        while (seen.size() < until) {
            counts.poll(Duration.ofMillis(100)).forEach(count -> seen.add(Long.valueOf(count.value())));
        }
    }
}
