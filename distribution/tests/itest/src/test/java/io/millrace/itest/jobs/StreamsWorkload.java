package io.millrace.itest.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.itest.support.ClientSettings;
import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.Pause;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.IntegerSerializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Input for the programs of this module's tests, and what has to come out of it, counted here by plain loops. */
final class StreamsWorkload {

    private static final Duration LIMIT = Duration.ofSeconds(90);
    private static final List<String> WORDS = List.of("stream", "table", "topic", "record", "offset");
    private static final List<String> REGIONS = List.of("north", "south", "west");
    private static final int USERS = 12;

    /** In the past, as the broker refuses times that are far ahead, and at the beginning of a window. */
    private final long start = (System.currentTimeMillis() - 3_600_000) / 10_000 * 10_000;
    private final Map<String, Object> client;
    private final Random random = new Random(20261218);
    private final Map<String, String> words = new TreeMap<>();
    private final Map<String, String> regions = new TreeMap<>();
    private final Map<String, Integer> hottest = new TreeMap<>();
    private final Map<String, String> orders = new TreeMap<>();
    private final Map<String, String> products = new TreeMap<>();
    private List<String> regionsWithSales = List.of("north");
    private int sent;

    StreamsWorkload(String bootstrap) {
        client = ClientSettings.of(bootstrap, Map.of("enable.auto.commit", "false", "isolation.level", "read_committed", "fetch.max.wait.ms", "20"));
    }

    /** All but those of page views and users' regions. */
    static List<NewTopic> topics() {
        return List.of(new NewTopic("lines", 2, (short) 1), new NewTopic("temperatures", 1, (short) 1), new NewTopic("orders", 2, (short) 1),
                new NewTopic("customers", 3, (short) 1), new NewTopic("names", 1, (short) 1), new NewTopic("sales-north", 2, (short) 1));
    }

    /** Of each kind. */
    void send(int records) throws ExecutionException, InterruptedException {
        try (KafkaProducer<String, String> texts = new KafkaProducer<>(client, new StringSerializer(), new StringSerializer());
                KafkaProducer<String, Integer> numbers = new KafkaProducer<>(client, new StringSerializer(), new IntegerSerializer())) {
            if (sent == 0) {
                // Before the first view: of records of the same time a join may take either first.
                for (int user = 0; user < USERS; user++) {
                    texts.send(new ProducerRecord<>("user-regions", null, start - 1, "user" + user, REGIONS.get(user % REGIONS.size()))).get();
                    texts.send(new ProducerRecord<>("customers", null, start, "c" + user, "customer " + user)).get();
                }
            }
            for (int i = 0; i < records; i++, sent++) {
                long time = start + sent * 100L;
                String one = WORDS.get(random.nextInt(WORDS.size()));
                String two = WORDS.get(random.nextInt(WORDS.size()));
                texts.send(new ProducerRecord<>("lines", null, time, "line" + sent, one + " " + two));
                count(words, one);
                count(words, two);

                int user = random.nextInt(USERS + 1);
                texts.send(new ProducerRecord<>("page-views", null, time, "user" + user, "page" + random.nextInt(9)));
                count(regions, user == USERS ? "nowhere" : REGIONS.get(user % REGIONS.size()));

                String sensor = "s" + random.nextInt(4);
                int degrees = random.nextInt(95);
                numbers.send(new ProducerRecord<>("temperatures", null, time, sensor, degrees));
                hottest.merge(sensor + "@" + time / 10_000 * 10_000, degrees, Math::max);

                int customer = random.nextInt(USERS);
                String order = "o" + random.nextInt(100);
                texts.send(new ProducerRecord<>("orders", null, time, order, "c" + customer + ":item " + sent));
                orders.put(order, "customer " + customer + " buys item " + sent);

                // One region opens later, and closes before the last records.
                String region = regionsWithSales.get(sent % regionsWithSales.size());
                texts.send(new ProducerRecord<>("sales-" + region, null, time, "shop", "product" + sent % 7));
                count(products, "product" + sent % 7);
            }
        }
    }

    /** From now on products are sold there; each region has a topic. */
    void sellIn(String... regions) {
        regionsWithSales = List.of(regions);
    }

    /** Until all sales are counted. */
    void awaitSales(Millrace millrace) {
        assertCounts(millrace, "products-sold", products);
    }

    /** How often a word was sent. */
    String count(String word) {
        return words.get(word);
    }

    private static void count(Map<String, String> counts, String key) {
        counts.merge(key, "1", (now, _) -> Long.toString(Long.parseLong(now) + 1));
    }

    /** Sends names until it is closed. */
    Names names() {
        return new Names(new KafkaProducer<>(client, new StringSerializer(), new StringSerializer()));
    }

    static final class Names implements AutoCloseable {

        private final KafkaProducer<String, String> producer;
        private final Thread thread = Thread.ofPlatform().name("names").unstarted(this::send);
        private volatile boolean closed;

        Names(KafkaProducer<String, String> producer) {
            this.producer = producer;
            thread.start();
        }

        private void send() {
            try (producer) {
                while (!closed) {
                    producer.send(new ProducerRecord<>("names", "somebody"));
                    Pause.aMoment();
                }
            }
        }

        @Override
        public void close() throws InterruptedException {
            closed = true;
            thread.join();
        }
    }

    /** Closes the last window. */
    void end() throws ExecutionException, InterruptedException {
        try (KafkaProducer<String, Integer> numbers = new KafkaProducer<>(client, new StringSerializer(), new IntegerSerializer())) {
            numbers.send(new ProducerRecord<>("temperatures", null, start + 1_800_000, "last", 0)).get();
        }
    }

    void assertExact(Millrace millrace) {
        assertCounts(millrace, "word-counts", words);
        assertCounts(millrace, "region-views", regions);
        awaitSales(millrace);
        Map<String, String> alarms = new TreeMap<>();
        hottest.forEach((window, degrees) -> {
            if (degrees > 90) {
                alarms.put(window, Integer.toString(degrees));
            }
        });
        assertThat(alarms).isNotEmpty();
        assertThat(awaited(millrace, "temperature-alarms", alarms).stream().map(Map.Entry::getKey)).as("each alarm once").doesNotHaveDuplicates();
        awaited(millrace, "orders-enriched", orders);
    }

    /** A count that comes twice, or falls back, was not counted once. */
    private void assertCounts(Millrace millrace, String topic, Map<String, String> expected) {
        Map<String, List<Long>> told = new HashMap<>();
        awaited(millrace, topic, expected).forEach(count -> told.computeIfAbsent(count.getKey(), _ -> new ArrayList<>()).add(Long.parseLong(count.getValue())));
        told.forEach((key, counts) -> assertThat(counts).as(topic + " of " + key).isSorted().doesNotHaveDuplicates());
    }

    /** @return all that was written to the topic, once the last values of its keys are as expected */
    private List<Map.Entry<String, String>> awaited(Millrace millrace, String topic, Map<String, String> expected) {
        List<List<Map.Entry<String, String>>> read = new ArrayList<>();
        try {
            millrace.await("the results in " + topic, LIMIT, () -> {
                read.add(committed(topic));
                return last(read.getLast()).equals(expected);
            });
        } catch (AssertionError e) {
            assertThat(last(read.getLast())).as(e.getMessage()).isEqualTo(expected);
        }
        return read.getLast();
    }

    private static Map<String, String> last(List<Map.Entry<String, String>> records) {
        Map<String, String> last = new TreeMap<>();
        records.forEach(record -> last.put(record.getKey(), record.getValue()));
        return last;
    }

    private List<Map.Entry<String, String>> committed(String topic) {
        try (KafkaConsumer<String, String> consumer = new KafkaConsumer<>(client, new StringDeserializer(), new StringDeserializer())) {
            List<TopicPartition> partitions = IntStream.range(0, consumer.partitionsFor(topic).size()).mapToObj(partition -> new TopicPartition(topic, partition)).toList();
            consumer.assign(partitions);
            consumer.seekToBeginning(partitions);
            Map<TopicPartition, Long> ends = new LinkedHashMap<>(consumer.endOffsets(partitions));
            List<Map.Entry<String, String>> records = new ArrayList<>();
            while (ends.entrySet().stream().anyMatch(end -> consumer.position(end.getKey()) < end.getValue())) {
                consumer.poll(Duration.ofMillis(50)).forEach(record -> records.add(Map.entry(record.key(), record.value())));
            }
            return records;
        }
    }
}
