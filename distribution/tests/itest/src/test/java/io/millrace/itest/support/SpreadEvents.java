package io.millrace.itest.support;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.itest.programs.Measured;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Produces events to all partitions of a topic until closed, for the {@link Measured} jobs that count them by key. */
public final class SpreadEvents implements AutoCloseable {

    public static final int PARTITIONS = 6;
    private static final int KEYS = 24;

    private final String bootstrap;
    private final Map<String, Long> sent = new TreeMap<>();
    private final Thread thread = Thread.ofPlatform().name("events").unstarted(this::send);
    private volatile boolean closed;

    public SpreadEvents(String bootstrap) {
        this.bootstrap = bootstrap;
        thread.start();
    }

    /** Returns the event topic and a result topic for each program. Results carry their log append time. */
    public static List<NewTopic> topics(String... programs) {
        List<NewTopic> topics = new ArrayList<>(List.of(new NewTopic(Measured.EVENTS, PARTITIONS, (short) -1)));
        for (String program : programs) {
            topics.add(new NewTopic(Measured.RESULTS + program, PARTITIONS, (short) -1)
                    .configs(Map.of("message.timestamp.type", "LogAppendTime")));
        }
        return topics;
    }

    private void send() {
        try (KafkaProducer<String, String> producer = new KafkaProducer<>(
                ClientSettings.of(
                        bootstrap,
                        Map.of("metadata.max.age.ms", "500", "linger.ms", "0", "delivery.timeout.ms", "120000")),
                new StringSerializer(),
                new StringSerializer())) {
            for (int number = 0; !closed; number++) {
                String key = "k" + number % KEYS;
                producer.send(new ProducerRecord<>(Measured.EVENTS, key, "event " + number));
                sent.merge(key, 1L, Long::sum);
                Pause.ofWriter(5_000_000);
            }
        }
    }

    /** Returns when all events have been written. */
    @Override
    public void close() throws InterruptedException {
        closed = true;
        thread.join();
    }

    public Map<String, Long> sent() {
        return sent;
    }

    /** Returns the job's count for each key, summed over windows. Fails if a count repeats or decreases. */
    public Map<String, Long> counted(String program) {
        Map<String, Long> last = new TreeMap<>();
        for (ConsumerRecord<String, String> result : results(program)) {
            Long before = last.put(result.key(), Long.valueOf(result.value()));
            assertThat(Long.parseLong(result.value()))
                    .as("%s of %s after %s", program, result.key(), before)
                    .isGreaterThan(before == null ? 0 : before);
        }
        return last.entrySet().stream()
                .collect(Collectors.groupingBy(
                        count -> count.getKey().split("@")[0],
                        TreeMap::new,
                        Collectors.summingLong(Map.Entry::getValue)));
    }

    /** Returns the longest gap between two results for each partition, in milliseconds. */
    public List<Long> maxGaps(String program) {
        Map<Integer, Long> last = new TreeMap<>();
        Map<Integer, Long> maxGaps = new TreeMap<>();
        for (ConsumerRecord<String, String> result : results(program)) {
            Long before = last.put(result.partition(), result.timestamp());
            maxGaps.merge(result.partition(), before == null ? 0 : result.timestamp() - before, Math::max);
        }
        return List.copyOf(maxGaps.values());
    }

    private List<ConsumerRecord<String, String>> results(String program) {
        List<TopicPartition> partitions = IntStream.range(0, PARTITIONS)
                .mapToObj(partition -> new TopicPartition(Measured.RESULTS + program, partition))
                .toList();
        List<ConsumerRecord<String, String>> results = new ArrayList<>();
        try (KafkaConsumer<String, String> consumer = new KafkaConsumer<>(
                ClientSettings.of(
                        bootstrap,
                        Map.of(
                                "isolation.level",
                                "read_committed",
                                "enable.auto.commit",
                                "false",
                                "fetch.max.wait.ms",
                                "20")),
                new StringDeserializer(),
                new StringDeserializer())) {
            consumer.assign(partitions);
            consumer.seekToBeginning(partitions);
            Map<TopicPartition, Long> endOffsets = consumer.endOffsets(partitions);
            while (endOffsets.entrySet().stream().anyMatch(end -> consumer.position(end.getKey()) < end.getValue())) {
                consumer.poll(Duration.ofMillis(50)).forEach(results::add);
            }
        }
        return results;
    }
}
