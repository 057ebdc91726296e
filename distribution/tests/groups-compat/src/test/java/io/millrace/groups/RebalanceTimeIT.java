package io.millrace.groups;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.testing.Suite;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Measures the time from a consumer's subscription until the group is balanced and every member has received a record
 * from each of its partitions, with default settings. {@code -Dupstream.kafka=DIRECTORY} chooses Kafka's jars.
 */
@Tag(Suite.TIMING)
@Timeout(600)
class RebalanceTimeIT {

    private static final String TOPIC = "orders";
    private static final int MEMBERS = 6;

    /** Divisible by every number of members. */
    private static final int PARTITIONS = 60;

    /** Keeps a join from coinciding with the heartbeats of the member before. */
    private static final Duration PAUSE = Duration.ofMillis(1_300);

    private static final Duration ROUND = Duration.ofMillis(25);

    private record Member(Consumer<byte[], byte[]> consumer, Set<TopicPartition> received) {}

    @Test
    void aJoinTakesAtMostHalfOfKafkasTime() throws Exception {
        List<Long> millrace = joinTimes(null);
        List<Long> kafka =
                joinTimes(Objects.requireNonNullElse(ExternalCluster.KAFKA, System.getProperty("java.class.path")));
        System.out.println("milliseconds per join, sorted: Millrace " + millrace + ", Kafka " + kafka);

        assertThat(millrace.get(millrace.size() / 2)).isLessThanOrEqualTo(kafka.get(kafka.size() / 2) / 2);
    }

    private static List<Long> joinTimes(String kafkaClassPath) throws Exception {
        List<Member> members = new ArrayList<>();
        List<Long> times = new ArrayList<>();
        try (ExternalCluster cluster = ExternalCluster.start(kafkaClassPath, List.of(Map.of()))) {
            Map<String, Object> client = Map.of("bootstrap.servers", cluster.bootstrapServers());
            try (Admin admin = Admin.create(client);
                    Producer<byte[], byte[]> producer =
                            new KafkaProducer<>(client, new ByteArraySerializer(), new ByteArraySerializer())) {
                admin.createTopics(List.of(new NewTopic(TOPIC, PARTITIONS, (short) 1)))
                        .all()
                        .get();
                while (members.size() < MEMBERS) {
                    Member joining = new Member(
                            new KafkaConsumer<>(
                                    Map.of(
                                            "bootstrap.servers",
                                            cluster.bootstrapServers(),
                                            "group.id",
                                            "billing",
                                            "group.protocol",
                                            "consumer"),
                                    new ByteArrayDeserializer(),
                                    new ByteArrayDeserializer()),
                            new HashSet<>());
                    members.add(joining);
                    members.forEach(member -> member.received().clear());
                    long began = System.nanoTime();
                    joining.consumer().subscribe(List.of(TOPIC));
                    while (!allConsume(members)) {
                        exchange(producer, members);
                    }
                    if (members.size() > 1) {
                        times.add(Duration.ofNanos(System.nanoTime() - began).toMillis());
                    }
                    for (long end = System.nanoTime() + PAUSE.toNanos(); System.nanoTime() < end; ) {
                        exchange(producer, members);
                    }
                }
            } finally {
                members.forEach(member -> member.consumer().close());
            }
        }
        return times.stream().sorted().toList();
    }

    private static boolean allConsume(List<Member> members) {
        return members.stream()
                .allMatch(member -> member.consumer().assignment().size() == PARTITIONS / members.size()
                        && member.received().containsAll(member.consumer().assignment()));
    }

    private static void exchange(Producer<byte[], byte[]> producer, List<Member> members) throws InterruptedException {
        for (int partition = 0; partition < PARTITIONS; partition++) {
            producer.send(new ProducerRecord<>(TOPIC, partition, null, new byte[1]));
        }
        producer.flush();
        members.forEach(member ->
                member.received().addAll(member.consumer().poll(Duration.ZERO).partitions()));
        Thread.sleep(ROUND);
    }
}
