package io.millrace.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.broker.config.NodeSettings;
import io.millrace.broker.log.LogStore;
import io.millrace.broker.metadata.ClusterMetadata;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Checks that a node's default for a topic setting reaches the partition logs from every level at which it can be set.
 * Other tests cover each setting's effect on a log. The synonyms are those of Kafka's ServerTopicConfigSynonyms.
 */
@Timeout(60)
class TopicDefaultsTest {

    /** The three values are for the static configuration, the cluster-wide default and the per-node override. */
    record Default(String key, String property, List<String> values) {
        Default(String key, String property, String... values) {
            this(key, property, List.of(values));
        }
    }

    private static final List<Default> DEFAULTS = List.of(
            new Default("compression.gzip.level", "compression.gzip.level", "1", "2", "3"),
            new Default("compression.lz4.level", "compression.lz4.level", "1", "2", "3"),
            new Default("compression.type", "compression.type", "gzip", "lz4", "zstd"),
            new Default("compression.zstd.level", "compression.zstd.level", "4", "5", "6"),
            new Default("log.cleaner.delete.retention.ms", "delete.retention.ms", "11", "12", "13"),
            new Default("log.cleaner.max.compaction.lag.ms", "max.compaction.lag.ms", "1001", "1002", "1003"),
            new Default("log.cleaner.min.cleanable.ratio", "min.cleanable.dirty.ratio", "0.1", "0.2", "0.3"),
            new Default("log.cleaner.min.compaction.lag.ms", "min.compaction.lag.ms", "21", "22", "23"),
            new Default("log.cleanup.policy", "cleanup.policy", "compact", "delete", "compact,delete"),
            new Default("log.flush.interval.messages", "flush.messages", "31", "32", "33"),
            new Default("log.flush.interval.ms", "flush.ms", "41", "42", "43"),
            new Default("log.index.interval.bytes", "index.interval.bytes", "51", "52", "53"),
            new Default("log.index.size.max.bytes", "segment.index.bytes", "61", "62", "63"),
            new Default("log.message.timestamp.after.max.ms", "message.timestamp.after.max.ms", "71", "72", "73"),
            new Default("log.message.timestamp.before.max.ms", "message.timestamp.before.max.ms", "81", "82", "83"),
            new Default(
                    "log.message.timestamp.type",
                    "message.timestamp.type",
                    "LogAppendTime",
                    "CreateTime",
                    "LogAppendTime"),
            new Default("log.retention.bytes", "retention.bytes", "91", "92", "93"),
            new Default("log.retention.ms", "retention.ms", "101", "102", "103"),
            new Default("log.roll.jitter.ms", "segment.jitter.ms", "111", "112", "113"),
            new Default("log.roll.ms", "segment.ms", "121", "122", "123"),
            new Default("log.segment.bytes", "segment.bytes", "2000001", "2000002", "2000003"),
            new Default("log.segment.delete.delay.ms", "file.delete.delay.ms", "131", "132", "133"),
            new Default("log.write.caching", "write.caching", "true", "false", "true"),
            new Default("max.decompressed.message.bytes", "max.decompressed.message.bytes", "141", "142", "143"),
            new Default("message.max.bytes", "max.message.bytes", "151", "152", "153"));

    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

    @TempDir
    private Path directory;

    private LogStore store;
    private ClusterMetadata metadata;

    @AfterEach
    void stop() {
        if (metadata != null) {
            metadata.close();
            store.close();
        }
    }

    @Test
    void theMostSpecificLevelReachesTheLogAlsoAfterARestart() {
        start(values(0, Default::key));
        metadata.topicChanges().create(ORDERS.topic(), 1, Map.of());
        assertThat(effectiveConfig()).containsAllEntriesOf(values(0, Default::property));

        alter(ConfigResource.Type.BROKER, "", values(1, Default::key));
        assertThat(effectiveConfig()).containsAllEntriesOf(values(1, Default::property));
        alter(ConfigResource.Type.BROKER, "1", values(2, Default::key));
        assertThat(effectiveConfig()).containsAllEntriesOf(values(2, Default::property));
        alter(ConfigResource.Type.TOPIC, ORDERS.topic(), values(1, Default::property));
        assertThat(effectiveConfig()).containsAllEntriesOf(values(1, Default::property));

        alter(ConfigResource.Type.TOPIC, ORDERS.topic(), Map.of());
        stop();
        start(values(0, Default::key));
        assertThat(effectiveConfig()).containsAllEntriesOf(values(2, Default::property));
        alter(ConfigResource.Type.BROKER, "1", Map.of());
        alter(ConfigResource.Type.BROKER, "", Map.of());
        assertThat(effectiveConfig()).containsAllEntriesOf(values(0, Default::property));
    }

    @ParameterizedTest
    @CsvSource({
        "log.retention.hours, retention.ms, 7200000", "log.retention.minutes, retention.ms, 120000",
        "log.roll.hours, segment.ms, 7200000", "log.roll.jitter.hours, segment.jitter.ms, 7200000"
    })
    void aSynonymInAnotherUnitReachesTheLog(String key, String property, String twoInMillis) {
        start(Map.of(key, "2"));
        metadata.topicChanges().create(ORDERS.topic(), 1, Map.of());
        assertThat(effectiveConfig()).containsEntry(property, twoInMillis);
    }

    @Test
    void aDefaultForAFeatureThatDoesNotExistIsRejectedAtEveryLevel() {
        start(Map.of());
        Map.of("log.preallocate", "true").forEach((key, value) -> {
            assertThatThrownBy(() -> NodeSettings.of(Map.of(key, value))).hasMessageContaining("leave it at");
            for (String node : List.of("", "1")) {
                assertThatThrownBy(() -> alter(ConfigResource.Type.BROKER, node, Map.of(key, value)))
                        .hasMessageContaining("leave it at");
            }
        });
    }

    private void start(Map<String, String> file) {
        BrokerConfig config = BrokerConfig.with(directory, file);
        NodeSettings settings = config.settings();
        store = LogStore.open(directory.resolve("logs"), config.logs(settings), Clock.systemUTC());
        metadata = ClusterMetadata.open(
                "cluster", new Node(1, "localhost", 9092), directory.resolve("metadata"), store, settings);
    }

    private void alter(ConfigResource.Type type, String name, Map<String, String> config) {
        metadata.configChanges().alter(new ConfigResource(type, name), _ -> config, false);
    }

    private Map<String, String> effectiveConfig() {
        return store.log(ORDERS).orElseThrow().config().values();
    }

    private static Map<String, String> values(int level, Function<Default, String> name) {
        return DEFAULTS.stream()
                .collect(Collectors.toMap(name, setting -> setting.values().get(level)));
    }
}
