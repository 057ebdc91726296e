package io.millrace.itest.workload;

import static io.millrace.itest.workload.SecuredCluster.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/**
 * A member of a classic group copies payments in transactions, and aborts every fourth. A member of a group with the
 * consumer protocol follows the copies.
 */
final class TransactionLoad extends TopicLoad {

    private static final String SETTLED = "settled";

    private final KafkaConsumer<String, String> follower;
    private final Set<String> followed = ConcurrentHashMap.newKeySet();
    private KafkaConsumer<String, String> consumer;
    private KafkaProducer<String, String> producer;
    private int transactions;

    TransactionLoad(SecuredCluster cluster) throws Exception {
        super(cluster, "payments", Map.of());
        cluster.createTopic(SETTLED, Map.of());
        cluster.admin()
                .createAcls(List.of(new AclBinding(
                        new ResourcePattern(ResourceType.TRANSACTIONAL_ID, SETTLED, PatternType.LITERAL),
                        new AccessControlEntry(
                                "User:" + SecuredCluster.USER, "*", AclOperation.WRITE, AclPermissionType.ALLOW))))
                .all()
                .get();
        follower = cluster.consumer(Map.of("group.id", "followers", "group.protocol", "consumer"));
        follower.subscribe(List.of(SETTLED));
    }

    @Override
    public void step(int number) throws Exception {
        write("account " + number % 100, "payment " + number);
        process();
    }

    private void process() {
        try {
            settle();
        } catch (KafkaException e) {
            // The application restarts, as it would after any error whose outcome is unknown.
            System.out.println("restarting the transactional application after " + e);
            closeApplication();
        }
        follower.poll(Duration.ZERO).forEach(record -> followed.add(record.value()));
        follower.commitAsync((_, _) -> {});
    }

    private void settle() {
        if (producer == null) {
            consumer = cluster.consumer(Map.of("group.id", SETTLED, "group.instance.id", SETTLED));
            producer = cluster.producer(Map.of("transactional.id", SETTLED));
            producer.initTransactions();
            consumer.subscribe(List.of(topic));
        }
        ConsumerRecords<String, String> records = consumer.poll(Duration.ofMillis(100));
        if (records.isEmpty()) {
            return;
        }
        if (transactions++ % 4 == 0) {
            send(records, "aborted ");
            producer.flush();
            producer.abortTransaction();
        }
        send(records, "");
        producer.commitTransaction();
    }

    private void send(ConsumerRecords<String, String> records, String prefix) {
        producer.beginTransaction();
        for (ConsumerRecord<String, String> record : records) {
            var _ = producer.send(new ProducerRecord<>(SETTLED, record.key(), prefix + record.value()));
        }
        producer.sendOffsetsToTransaction(records.nextOffsets(), consumer.groupMetadata());
    }

    @Override
    public long progress() {
        return followed.size();
    }

    @Override
    public String verify() throws Exception {
        List<String> payments = expected().stream().map(Entry::value).toList();
        eventually(() -> {
            process();
            assertThat(followed).isEqualTo(Set.copyOf(payments));
        });
        assertThat(read(topic)).isEqualTo(expected());
        assertThat(read(SETTLED).stream().map(Entry::value).toList()).isEqualTo(payments);
        return payments.size() + " payments, each settled once and in order";
    }

    private void closeApplication() {
        if (producer != null) {
            producer.close(Duration.ZERO);
            consumer.close(CloseOptions.timeout(Duration.ZERO));
            producer = null;
        }
    }

    @Override
    public void close() {
        closeApplication();
        follower.close(CloseOptions.timeout(Duration.ZERO));
        super.close();
    }
}
