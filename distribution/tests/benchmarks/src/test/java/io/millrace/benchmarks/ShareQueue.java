package io.millrace.benchmarks;

import io.millrace.itest.support.Pause;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** A topic with one partition and a share group of stock consumers with implicit acknowledgement. */
final class ShareQueue implements MeasuredQueue {

    private final String name;
    private final KafkaProducer<byte[], byte[]> producer;
    private final List<Thread> members = new ArrayList<>();
    private volatile boolean closed;

    ShareQueue(String bootstrap, String name, int memberCount, Consumer<byte[]> receiver) throws Exception {
        this.name = name;
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", bootstrap))) {
            admin.createTopics(Set.of(new NewTopic(name, 1, (short) 1))).all().get();
            admin.incrementalAlterConfigs(Map.of(
                            new ConfigResource(ConfigResource.Type.GROUP, name),
                            List.of(new AlterConfigOp(
                                    new ConfigEntry("share.auto.offset.reset", "earliest"), AlterConfigOp.OpType.SET))))
                    .all()
                    .get();
            for (int i = 0; i < memberCount; i++) {
                members.add(Thread.ofPlatform().daemon().start(() -> consume(bootstrap, receiver)));
            }
            while (assigned(admin) < memberCount) {
                Pause.aMoment();
            }
        }
        producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", bootstrap, "linger.ms", 0),
                new ByteArraySerializer(),
                new ByteArraySerializer());
    }

    private long assigned(Admin admin) throws InterruptedException {
        try {
            return admin.describeShareGroups(List.of(name)).all().get().get(name).members().stream()
                    .filter(member -> !member.assignment().topicPartitions().isEmpty())
                    .count();
        } catch (ExecutionException _) {
            // The group does not exist yet.
            return 0;
        }
    }

    private void consume(String bootstrap, Consumer<byte[]> receiver) {
        try (var member = new KafkaShareConsumer<>(
                Map.<String, Object>of("bootstrap.servers", bootstrap, "group.id", name),
                new ByteArrayDeserializer(),
                new ByteArrayDeserializer())) {
            member.subscribe(List.of(name));
            while (!closed) {
                member.poll(Duration.ofMillis(200)).forEach(record -> receiver.accept(record.value()));
            }
        }
    }

    @Override
    public void send(byte[] value) {
        var _ = producer.send(new ProducerRecord<>(name, value));
    }

    @Override
    public void flush() {
        producer.flush();
    }

    @Override
    public void close() throws InterruptedException {
        closed = true;
        for (Thread member : members) {
            member.join();
        }
        producer.close();
    }
}
