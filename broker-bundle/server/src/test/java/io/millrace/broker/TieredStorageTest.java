package io.millrace.broker;

import static io.millrace.broker.RestartableNodes.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.api.health.HealthCheck.Finding;
import io.millrace.testing.LiveFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.DeleteRecordsOptions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.RetriableException;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** One broker with a directory as its store, as stock clients see it. Each record has a segment of its own. */
@Timeout(60)
class TieredStorageTest {

    private static final TopicPartition EVENTS = new TopicPartition("events", 0);
    private static final ConfigResource TOPIC = new ConfigResource(ConfigResource.Type.TOPIC, EVENTS.topic());
    private static final ConfigResource ALL_NODES = new ConfigResource(ConfigResource.Type.BROKER, "");
    private static final String TIERED = "remote.storage.enable=true";
    private static final String NO_LOCAL_RETENTION = "local.retention.bytes=0";

    @TempDir
    Path directory;

    private BrokerServer broker;
    private TestClients clients;
    private Admin admin;

    @AfterEach
    void stop() {
        if (broker != null) {
            admin.close();
            broker.close();
            broker = null;
        }
    }

    @Test
    void closedSegmentsMoveToTheStoreAndStayReadableAfterARestart() throws Exception {
        start("remote.log.storage.system.enable=true", "remote.log.manager.copier.thread.pool.size=-1");
        offload(6);
        await(() -> files(directory.resolve("data/logs/events-0"), ".log") == 1);
        assertThat(remoteSegments()).isEqualTo(5);

        stop();
        start();

        assertReads(0, 6);
        assertThat(offset(OffsetSpec.latestTiered())).isEqualTo(4);
        assertThat(broker.health().findings()).isEmpty();
        assertThat(nodeConfig().get("remote.log.storage.system.enable").value()).isEqualTo("true");
    }

    @Test
    void enablingUploadsAnExistingTopicAndDisablingDeletesItsObjects() throws Exception {
        start();
        create();
        produce(4);
        alter(TOPIC, TIERED, NO_LOCAL_RETENTION);
        awaitLocalStart(3);
        assertReads(0, 4);

        assertRejected(() -> alter(TOPIC, "remote.storage.enable=false"), "remote.log.delete.on.disable=true");
        alter(TOPIC, "remote.storage.enable=false", "remote.log.delete.on.disable=true");
        assertReads(3, 4);
        await(() -> remoteSegments() == 0);

        alter(TOPIC, TIERED);
        produce(2);
        awaitLocalStart(5);
        assertReads(3, 6);
    }

    @Test
    void withCopyingDisabledRemoteRecordsStayUntilRetentionTakesThemAndLocalOnes() throws Exception {
        start();
        offload(3);
        alter(TOPIC, "remote.log.copy.disable=true", "local.retention.bytes=-2");
        produce(3);
        assertReads(0, 6);
        assertThat(remoteSegments()).isEqualTo(2);

        alter(TOPIC, "retention.ms=1");

        await(() -> offset(OffsetSpec.earliest()) == 6 && remoteSegments() == 0);
    }

    @Test
    void deleteRecordsMovesTheStartInEitherTier() throws Exception {
        start();
        offload(6);

        assertThat(deleteBefore(2, 20_000)).isEqualTo(2);
        assertThat(deleteBefore(1, 20_000)).isEqualTo(2);
        assertReads(2, 6);
        await(() -> remoteSegments() == 3);

        assertThat(deleteBefore(6, 20_000)).isEqualTo(6);
        stop();
        start();
        assertThat(offset(OffsetSpec.earliest())).isEqualTo(6);
        await(() -> remoteSegments() == 0);
    }

    @Test
    void theObjectsOfADeletedTopicGoEvenIfTheNodeStopsFirst() throws Exception {
        start("log.segment.delete.delay.ms=3600000");
        offload(3);
        admin.deleteTopics(List.of(EVENTS.topic())).all().get();
        stop();
        assertThat(remoteSegments()).isEqualTo(2);

        start();

        await(() -> files(store().resolve(broker.clusterId()), "") == 0);
    }

    @Test
    void aNodeStartsAndServesItsLocalLogWhileTheStoreIsAway() throws Exception {
        start();
        offload(3);
        stop();
        Path away = Files.move(store(), directory.resolve("away"));

        start();
        produce(2);

        assertThat(clients.read(EVENTS, 2, 3)).hasSize(3);
        awaitFinding("store", "cannot be used");
        awaitFinding("manifests", "events-0 cannot serve its remote records");
        assertThatThrownBy(() -> deleteBefore(1, 300)).cause().isInstanceOf(RetriableException.class);

        Files.move(away, store());
        awaitLocalStart(4);
        assertThat(deleteBefore(1, 20_000)).isEqualTo(1);
        assertReads(1, 5);
        await(() -> broker.health().findings().isEmpty());
    }

    @Test
    void anotherStoreOrNoneIsNotTakenForAnEmptyOne() throws Exception {
        start();
        offload(3);
        stop();
        Path other = Files.createDirectory(directory.resolve("other"));

        start("remote.storage.url=" + other);
        awaitFinding("manifests", "/manifest is missing in");
        stop();
        assertThat(files(other, "manifest")).isZero();

        start("remote.storage.url=");
        awaitFinding("settings", "events is tiered, but this node has no remote.storage.url");
        awaitFinding("manifests", "this node has no remote.storage.url");
        stop();

        start();
        assertReads(0, 3);
    }

    @Test
    void aLostLocalLogContinuesAfterTheRemoteRecords() throws Exception {
        start();
        offload(4);
        stop();
        Files.move(directory.resolve("data/logs/events-0"), directory.resolve("lost"));

        start();
        produce(2);

        assertReads(0, 5);
    }

    @Test
    void compactedAndInternalTopicsAreNeverTiered() throws Exception {
        start();
        assertRejected(() -> create(TIERED, "cleanup.policy=compact,delete"), "compacted topics cannot be tiered");
        create("cleanup.policy=compact");
        assertRejected(() -> alter(TOPIC, TIERED), "cleanup.policy=compact");
        admin.deleteTopics(List.of(EVENTS.topic())).all().get();
        create(TIERED);
        assertRejected(() -> alter(TOPIC, "cleanup.policy=compact"), "remote.storage.enable=true");
        assertThatThrownBy(() -> alter(ALL_NODES, "log.cleanup.policy=compact")).hasMessageContaining("topic events");
        admin.listConsumerGroupOffsets("group").all().get();
        ConfigResource offsets = new ConfigResource(ConfigResource.Type.TOPIC, "__consumer_offsets");
        assertThatThrownBy(() -> alter(offsets, TIERED, "cleanup.policy=delete"))
                .hasMessageContaining("__consumer_offsets");

        stop();
        start("log.cleanup.policy=compact");

        awaitFinding("settings", "events is tiered, so this node's log.cleanup.policy cannot compact it");
        produce(1);
    }

    @Test
    void anIdleSegmentIsClosedAndUploadedAfterSegmentMs() throws Exception {
        start("log.local.retention.ms=1");
        create(TIERED, "segment.ms=100");

        produce(1);

        awaitLocalStart(1);
        assertReads(0, 1);
    }

    @Test
    void aNodesDefaultsDelayUploadsUntilEnoughBytesFollow() throws Exception {
        start("log.remote.copy.lag.ms=3600000", "log.remote.copy.lag.bytes=140", "log.local.retention.bytes=140");
        create(TIERED);

        // A batch has 70 bytes or a few more.
        produce(5);

        awaitLocalStart(3);
        assertThat(remoteSegments()).isEqualTo(3);
    }

    @Test
    void theUploadRateIsLimited() throws Exception {
        start("remote.log.manager.copy.max.bytes.per.second=700");
        long began = System.nanoTime();

        offload(7);

        // Five segments of at least 70 bytes precede the last upload.
        assertThat(System.nanoTime() - began).isGreaterThan(500_000_000);
    }

    @Test
    void contradictoryNodeSettingsAreRejectedByName() {
        Map.of(
                        "remote.log.storage.system.enable=false", "contradicts remote.storage.url",
                        "remote.storage.url=gs://bucket", "remote.storage.url",
                        "remote.storage.s3.endpoint=http://127.0.0.1:1", "[endpoint]",
                        "remote.storage.s3.region=here", "[region]",
                        "remote.storage.s3.access.key=me", "[access.key]",
                        "remote.storage.s3.secret.key=hush", "[secret.key]",
                        "remote.storage.s3.path.style=true", "[path.style]",
                        "remote.storage.s3.timeout.ms=5", "[timeout.ms]",
                        "log.local.retention.ms=-1", "local.retention.ms=-1 keeps more than retention.ms")
                .forEach((setting, error) ->
                        assertThatThrownBy(() -> start(setting)).hasMessageContaining(error));
        assertThatThrownBy(() -> start("remote.storage.url=", "remote.log.storage.system.enable=true"))
                .hasMessageContaining("requires an object store");
    }

    @Test
    void keysAreNotDescribed() throws Exception {
        start("remote.storage.url=", "remote.storage.s3.access.key=me", "remote.storage.s3.secret.key=hush");

        assertThat(nodeConfig().entries())
                .filteredOn(entry -> entry.name().matches("remote.storage.s3.*key"))
                .hasSize(2)
                .allMatch(entry -> entry.isSensitive() && entry.value() == null);
    }

    private Path store() {
        return directory.resolve("store");
    }

    private void start(String... settings) {
        Map<String, String> all = new HashMap<>(settings(
                "listen=127.0.0.1:0", "log.segment.delete.delay.ms=0", "remote.storage.url=" + store().toUri()));
        all.putAll(settings(settings));
        broker = BrokerServer.start(BrokerConfig.with(directory.resolve("data"), all));
        clients = new TestClients(broker);
        admin = clients.admin();
    }

    private static Map<String, String> settings(String... settings) {
        Map<String, String> parsed = new HashMap<>();
        Arrays.stream(settings).map(setting -> setting.split("=", 2)).forEach(pair -> parsed.put(pair[0], pair[1]));
        return parsed;
    }

    private void create(String... settings) throws Exception {
        Map<String, String> config = settings(settings);
        config.put("internal.segment.bytes", "100");
        clients.createTopic(EVENTS.topic(), 1, config);
    }

    /** Creates the topic, and waits until only its last record is local. */
    private void offload(int records) throws Exception {
        create(TIERED, NO_LOCAL_RETENTION);
        produce(records);
        awaitLocalStart(records - 1);
    }

    private void produce(int records) throws Exception {
        long first = offset(OffsetSpec.latest());
        try (KafkaProducer<String, String> producer = clients.producer("linger.ms", "0")) {
            for (long offset = first; offset < first + records; offset++) {
                producer.send(new ProducerRecord<>(EVENTS.topic(), "v" + offset))
                        .get();
            }
        }
    }

    private void assertReads(long start, long end) throws Exception {
        assertThat(offset(OffsetSpec.earliest())).isEqualTo(start);
        assertThat(clients.read(
                        EVENTS, start, (int) (end - start), "auto.offset.reset", "none", "fetch.max.wait.ms", "50"))
                .extracting(ConsumerRecord::value)
                .isEqualTo(LongStream.range(start, end)
                        .mapToObj(offset -> "v" + offset)
                        .toList());
    }

    private void alter(ConfigResource resource, String... settings) throws Exception {
        List<AlterConfigOp> changes = new ArrayList<>();
        settings(settings)
                .forEach((name, value) ->
                        changes.add(new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET)));
        admin.incrementalAlterConfigs(Map.of(resource, changes)).all().get();
    }

    private static void assertRejected(ThrowingCallable change, String error) {
        assertThatThrownBy(change)
                .cause()
                .isInstanceOf(InvalidConfigurationException.class)
                .hasMessageContaining(error);
    }

    private Config nodeConfig() throws Exception {
        ConfigResource node = new ConfigResource(ConfigResource.Type.BROKER, "1");
        return admin.describeConfigs(List.of(node)).all().get().get(node);
    }

    private long deleteBefore(long offset, int timeoutMs) throws Exception {
        return admin.deleteRecords(
                        Map.of(EVENTS, RecordsToDelete.beforeOffset(offset)),
                        new DeleteRecordsOptions().timeoutMs(timeoutMs))
                .lowWatermarks()
                .get(EVENTS)
                .get()
                .lowWatermark();
    }

    private long offset(OffsetSpec spec) throws Exception {
        return admin.listOffsets(Map.of(EVENTS, spec))
                .partitionResult(EVENTS)
                .get()
                .offset();
    }

    private void awaitLocalStart(long offset) throws Exception {
        await(() -> offset(OffsetSpec.earliestLocal()) == offset);
    }

    private void awaitFinding(String name, String detail) throws Exception {
        await(() -> broker.health().findings().stream()
                .filter(finding -> finding.name().equals(name))
                .map(Finding::detail)
                .anyMatch(text -> text.contains(detail)));
    }

    private long remoteSegments() throws IOException {
        return files(store(), ".log");
    }

    private static long files(Path root, String suffix) throws IOException {
        try {
            return LiveFiles.under(root).stream()
                    .filter(file -> file.toString().endsWith(suffix))
                    .count();
        } catch (NoSuchFileException e) {
            return 0;
        }
    }
}
