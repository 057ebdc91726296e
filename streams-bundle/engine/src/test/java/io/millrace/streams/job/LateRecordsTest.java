package io.millrace.streams.job;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.millrace.streams.Consumed;
import io.millrace.streams.Grouped;
import io.millrace.streams.KeyValue;
import io.millrace.streams.LambdaJob;
import io.millrace.streams.Materialized;
import io.millrace.streams.Produced;
import io.millrace.streams.StreamsBuilder;
import io.millrace.streams.TimeWindows;
import io.millrace.streams.append.RunningBroker;
import io.millrace.streams.local.LocalCheckpoints;
import io.millrace.streams.plan.PlanBuilder;
import io.millrace.streams.shard.Shard;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

@Timeout(120)
class LateRecordsTest {

    @TempDir
    private Path directory;

    private static void countPerMinute(StreamsBuilder builder) {
        builder.stream("events", Consumed.with(Serdes.String(), Serdes.String()))
                .groupByKey(Grouped.with("by-key", Serdes.String(), Serdes.String()))
                .windowedBy(TimeWindows.ofSizeWithNoGrace(Duration.ofMinutes(1)))
                .count(Materialized.with("count", Serdes.String(), Serdes.Long()))
                .toStream()
                .map((window, count) -> KeyValue.pair(window.key(), Long.toString(count)))
                .to("counts", Produced.with(Serdes.String(), Serdes.String()));
    }

    @Test
    void aJobThatDropsALateRecordLogsAWarning() throws Exception {
        BlockingQueue<String> warnings = new LinkedBlockingQueue<>();
        AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
            @Override
            protected void append(ILoggingEvent event) {
                warnings.add(event.getLevel() + " " + event.getFormattedMessage());
            }
        };
        appender.start();
        Logger log = (Logger) LoggerFactory.getLogger(Worker.class);
        log.addAppender(appender);
        try (RunningBroker broker = new RunningBroker(directory);
                KafkaProducer<String, String> events =
                        new KafkaProducer<>(broker.client(), new StringSerializer(), new StringSerializer())) {
            broker.createTopic("events", 1, Map.of());
            broker.createTopic("counts", 1, Map.of());
            long now = System.currentTimeMillis();
            events.send(new ProducerRecord<>("events", 0, now, "key", "new")).get();
            events.send(new ProducerRecord<>(
                            "events", 0, now - Duration.ofHours(3).toMillis(), "key", "old"))
                    .get();

            JobSpec spec = new JobSpec("counting", "lambda", Map.of("commit.interval.ms", "10"));
            Definition.Planned definition = new Definition.Planned(
                    PlanBuilder.of(new LambdaJob(LateRecordsTest::countPerMinute), spec.config()));
            DslFlow flow = new DslFlow(spec.name(), definition.plan());
            JobCounters counters = new JobCounters();
            ShardedRun run = new ShardedRun(
                    spec,
                    counters,
                    definition,
                    flow,
                    broker.logs(),
                    () -> Optional.of(Set.of(Shard.ALL)),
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
            try {
                assertThat(warnings.take()).startsWith("WARN job counting has dropped 1 late records");
            } finally {
                run.stop();
            }
        } finally {
            log.detachAppender(appender);
        }
    }
}
