package io.millrace.broker;

import static io.millrace.broker.RestartableNodes.await;

import io.millrace.broker.log.PartitionLog;
import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.ClusterMetadata;
import io.millrace.broker.metadata.MetadataRecord;
import io.millrace.broker.mirror.Mirror;
import io.millrace.broker.mirror.MirrorChanges;
import io.millrace.broker.mirror.MirrorPartition;
import io.millrace.broker.mirror.MirrorTopic.Phase;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/** A cluster of real brokers whose mirrors a test changes directly in the metadata. Topics have one partition. */
final class MirrorSite implements AutoCloseable {

    final RestartableNodes nodes;
    private final int size;

    MirrorSite(Path directory, int size) throws Exception {
        this.size = size;
        nodes = new RestartableNodes(directory, false);
        nodes.set("remote.storage.url", directory.resolve("store").toString());
        nodes.set("log.segment.delete.delay.ms", "0");
        nodes.set("log.retention.check.interval.ms", "100");
        nodes.set("log.cleaner.backoff.ms", "50");
        nodes.set("transaction.state.log.num.partitions", "1");
        if (size == 1) {
            nodes.start(1, 0);
        } else {
            nodes.startThree();
        }
    }

    ClusterMetadata metadata() {
        return nodes.node(1).metadata();
    }

    TestClients clients() {
        return new TestClients(nodes.node(1));
    }

    Admin admin() {
        return clients().admin();
    }

    void decide(Function<ClusterImage, List<? extends MetadataRecord>> change) {
        metadata().decide(change);
    }

    void create(String topic, String... settings) {
        Map<String, String> config = new HashMap<>();
        for (int i = 0; i < settings.length; i += 2) {
            config.put(settings[i], settings[i + 1]);
        }
        metadata().topicChanges().create(topic, 1, config);
    }

    Uuid id(String topic) {
        return metadata().topicId(topic).orElseThrow();
    }

    /** Each topic has a mirror of its own name. */
    Mirror link(String topic, MirrorSite source, long bytesPerSecond) {
        Mirror mirror = new Mirror(
                topic, source.nodes.address(1), Map.of(), source.metadata().clusterId(), bytesPerSecond, Map.of());
        decide(_ -> List.of(mirror.record()));
        return mirror;
    }

    void mirror(String topic, MirrorSite source) {
        mirror(topic, source, 0);
    }

    void mirror(String topic, MirrorSite source, long bytesPerSecond) {
        Mirror mirror = link(topic, source, bytesPerSecond);
        metadata()
                .topicChanges()
                .create(
                        topic,
                        1,
                        source.metadata().image().topic(topic).orElseThrow().config());
        decide(_ -> MirrorChanges.mark(mirror, metadata().clusterId(), topic, source.id(topic)));
    }

    void failBack(String topic, MirrorSite source) {
        Mirror mirror = link(topic, source, 0);
        decide(image -> MirrorChanges.adopt(image, mirror, metadata().clusterId(), topic, source.id(topic)));
    }

    /** Points the mirror at a port that speaks another protocol, and waits until no fetch can be in flight. */
    void disconnect(String topic) throws Exception {
        Mirror mirror = Mirror.of(metadata().image(), topic).orElseThrow();
        decide(_ -> List.of(new Mirror(
                        topic,
                        mirror.bootstrap(),
                        Map.of("security.protocol", "SSL"),
                        mirror.sourceClusterId(),
                        0,
                        Map.of())
                .record()));
        await(() -> Thread.getAllStackTraces().keySet().stream()
                .noneMatch(thread -> thread.getName().startsWith("mirror " + topic + " fetcher")));
    }

    MirrorPartition.Point promote(String topic, Phase how) throws Exception {
        decide(image -> MirrorChanges.enter(image, topic, how));
        await(() -> MirrorChanges.isSealed(metadata().image(), topic));
        decide(image -> MirrorChanges.enter(image, topic, Phase.PROMOTED));
        await(() -> !leader(topic).metadata().isMirror(topic));
        return state(topic).point().orElseThrow();
    }

    MirrorPartition state(String topic) {
        return MirrorPartition.of(metadata().image(), new TopicPartition(topic, 0));
    }

    MirrorPartition.Stop awaitStop(String topic) throws Exception {
        await(() -> state(topic).stop().isPresent());
        return state(topic).stop().orElseThrow();
    }

    BrokerServer leader(String topic) {
        return nodes.node(metadata().leaderNode(new TopicPartition(topic, 0)).orElseThrow());
    }

    PartitionLog log(String topic) throws Exception {
        TopicPartition partition = new TopicPartition(topic, 0);
        await(() -> leader(topic) != null
                && leader(topic).metadata().leader(partition).isPresent());
        return leader(topic).metadata().leader(partition).orElseThrow().log();
    }

    /** Waits until all replicas have the source's offsets. */
    void awaitCopy(String topic, MirrorSite source) throws Exception {
        long end = source.log(topic).endOffset();
        await(() -> state(topic).state() == MirrorPartition.State.COPYING
                && log(topic).highWatermark() == end
                && log(topic).knownStartOffset() == source.log(topic).knownStartOffset());
        for (int node = 1; node <= size; node++) {
            BrokerServer replica = nodes.node(node);
            await(() -> replica == null
                    || replica.metadata().replica(new TopicPartition(topic, 0)).endOffset() == end);
        }
    }

    /** Writes a batch for each {@code key=value}, or a tombstone for a lone key. */
    void write(String topic, String... records) throws Exception {
        try (KafkaProducer<String, String> producer = clients().producer("linger.ms", "0")) {
            send(producer, topic, records);
        }
    }

    static void send(KafkaProducer<String, String> producer, String topic, String... records) throws Exception {
        for (String record : records) {
            String[] parts = record.split("=", 2);
            producer.send(new ProducerRecord<>(topic, parts[0], parts.length == 1 ? null : parts[1]))
                    .get();
        }
    }

    KafkaProducer<String, String> transaction(String id) {
        KafkaProducer<String, String> producer =
                clients().producer("transactional.id", id, "compression.type", "lz4", "linger.ms", "0");
        producer.initTransactions();
        producer.beginTransaction();
        return producer;
    }

    /** Returns the committed records up to the last stable offset, as {@code offset:key=value}. */
    List<String> read(String topic) {
        return records(topic).stream()
                .map(record -> record.offset() + ":" + record.key() + "=" + record.value())
                .toList();
    }

    List<ConsumerRecord<String, String>> records(String topic) {
        List<TopicPartition> partition = List.of(new TopicPartition(topic, 0));
        List<ConsumerRecord<String, String>> records = new ArrayList<>();
        try (var consumer = clients().consumer("isolation.level", "read_committed", "fetch.max.wait.ms", "10")) {
            consumer.assign(partition);
            long end = consumer.endOffsets(partition).get(partition.getFirst());
            while (consumer.position(partition.getFirst()) < end) {
                consumer.poll(Duration.ofMillis(20)).forEach(records::add);
            }
        }
        return records;
    }

    @Override
    public void close() {
        nodes.close();
    }
}
