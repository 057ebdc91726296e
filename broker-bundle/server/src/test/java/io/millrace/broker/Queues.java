package io.millrace.broker;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.SharePartitionOffsetInfo;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Stock clients of share groups, for tests. A group reads the topic of its own name. */
final class Queues implements AutoCloseable {

    private static final Duration POLL = Duration.ofMillis(20);

    final Admin admin;
    private final Map<String, Object> connection;

    Queues(String bootstrap) {
        this(Map.of("bootstrap.servers", bootstrap));
    }

    Queues(Map<String, String> connection) {
        this.connection = Map.copyOf(connection);
        this.admin = Admin.create(this.connection);
    }

    /** Creates a topic with one partition, and a group that starts at its beginning. */
    void create(String name, String... groupSettings) throws Exception {
        admin.createTopics(List.of(new NewTopic(name, Optional.of(1), Optional.empty())))
                .all()
                .get();
        configure(name, "share.auto.offset.reset", "earliest");
        configure(name, groupSettings);
    }

    void configure(String group, String... settings) throws Exception {
        List<AlterConfigOp> changes = new ArrayList<>();
        pairs(settings)
                .forEach((name, value) -> changes.add(
                        new AlterConfigOp(new ConfigEntry(name, (String) value), AlterConfigOp.OpType.SET)));
        admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.GROUP, group), changes))
                .all()
                .get();
    }

    KafkaProducer<String, String> producer(String... settings) {
        Map<String, Object> all = pairs(settings);
        all.putAll(connection);
        return new KafkaProducer<>(all, new StringSerializer(), new StringSerializer());
    }

    void send(String topic, String... values) {
        try (KafkaProducer<String, String> producer = producer("linger.ms", "1000")) {
            Stream.of(values).forEach(value -> producer.send(new ProducerRecord<>(topic, "key of " + value, value)));
        }
    }

    KafkaShareConsumer<String, String> member(String group, String... settings) {
        Map<String, Object> all = pairs(settings);
        all.putAll(connection);
        all.putAll(Map.of("group.id", group, "share.acknowledgement.mode", "explicit", "fetch.max.wait.ms", "20"));
        KafkaShareConsumer<String, String> member =
                new KafkaShareConsumer<>(all, new StringDeserializer(), new StringDeserializer());
        member.subscribe(List.of(group));
        return member;
    }

    /** Receives at least {@code count} records, and returns when their acknowledgements have succeeded. */
    static List<ConsumerRecord<String, String>> receive(
            KafkaShareConsumer<String, String> member,
            int count,
            Function<ConsumerRecord<String, String>, AcknowledgeType> verdict) {
        List<ConsumerRecord<String, String>> received = new ArrayList<>();
        while (received.size() < count) {
            for (ConsumerRecord<String, String> record : member.poll(POLL)) {
                received.add(record);
                member.acknowledge(record, verdict.apply(record));
            }
            assertThat(member.commitSync().values()).allMatch(Optional::isEmpty);
        }
        return received;
    }

    static List<String> accept(KafkaShareConsumer<String, String> member, int count) {
        return receive(member, count, _ -> AcknowledgeType.ACCEPT).stream()
                .map(ConsumerRecord::value)
                .toList();
    }

    /** Returns the start offset and the lag, or nothing if the group has no offset. */
    List<Long> progress(String group) throws Exception {
        SharePartitionOffsetInfo info = admin.listShareGroupOffsets(Map.of(group, new ListShareGroupOffsetsSpec()))
                .partitionsToOffsetInfo(group)
                .get()
                .get(new TopicPartition(group, 0));
        return info == null ? List.of() : List.of(info.startOffset(), info.lag().orElse(-1L));
    }

    private static Map<String, Object> pairs(String... settings) {
        Map<String, Object> all = new HashMap<>();
        for (int i = 0; i < settings.length; i += 2) {
            all.put(settings[i], settings[i + 1]);
        }
        return all;
    }

    @Override
    public void close() {
        admin.close();
    }
}
