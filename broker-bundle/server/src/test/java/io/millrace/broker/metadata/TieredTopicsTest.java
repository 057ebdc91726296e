package io.millrace.broker.metadata;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.broker.config.NodeSettings;
import io.millrace.broker.metadata.TieredTopics.State;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TieredTopicsTest {

    private static final Uuid ID = new Uuid(1, 1);
    private static final Map<String, String> TIERED = Map.of("remote.storage.enable", "true");
    private static final NodeSettings WITH_STORE = NodeSettings.of(Map.of("remote.storage.url", "/archive"));

    /** What is accepted follows the validation in Kafka's LogConfig. */
    @ParameterizedTest
    @CsvSource({
        "local.retention.ms=5 retention.ms=5,",
        "local.retention.ms=-1 retention.ms=-1,",
        "local.retention.bytes=7,",
        "cleanup.policy=,",
        "remote.storage.enable=false local.retention.ms=6 retention.ms=5,",
        "remote.log.copy.disable=true local.retention.ms=5 retention.ms=5,",
        "remote.copy.lag.ms=9 retention.ms=-1,",
        "local.retention.ms=6 retention.ms=5, local.retention.ms=6 keeps more than retention.ms=5",
        "local.retention.ms=-1, local.retention.ms=-1 keeps more than retention.ms=604800000",
        "local.retention.bytes=-1 retention.bytes=0, local.retention.bytes=-1 keeps more than retention.bytes=0",
        "remote.copy.lag.ms=6 retention.ms=5, remote.copy.lag.ms=6 is greater than retention.ms=5",
        "remote.copy.lag.bytes=6 local.retention.bytes=5, remote.copy.lag.bytes=6 is greater than local.retention.bytes",
        "remote.log.copy.disable=true local.retention.ms=5, cannot be combined with local.retention.ms=5",
        "remote.log.copy.disable=true local.retention.bytes=5, cannot be combined with local.retention.bytes=5",
        "cleanup.policy=compact, compacted topics cannot be tiered"
    })
    void settingsMustFitTogether(String settings, String error) {
        Map<String, String> config = new HashMap<>(TIERED);
        for (String setting : settings.split(" ", -1)) {
            config.put(setting.split("=", 2)[0], setting.split("=", 2)[1]);
        }
        TopicDefaults defaults = TopicDefaults.of(WITH_STORE);

        if (error == null) {
            assertThat(defaults.check(config)).isEqualTo(config);
        } else {
            assertThatThrownBy(() -> defaults.check(config))
                    .isInstanceOf(InvalidConfigurationException.class)
                    .hasMessageContaining(error);
        }
    }

    @Test
    void enablingWaitsForTheLastNodesUpgrade() {
        ClusterImage mixed =
                ClusterImage.EMPTY.with(List.of(MetadataVersionTest.node(1, 4), MetadataVersionTest.node(2, 3)));

        assertThatThrownBy(() -> TieredTopics.check(
                        mixed.with(MetadataVersion.upgrade(mixed)), WITH_STORE, "events", Map.of(), TIERED))
                .hasMessage("remote.storage.enable=true requires metadata version 4, but the cluster is at 3;"
                        + " upgrade all nodes first");
    }

    @Test
    void anInternalTopicIsRejectedByName() {
        assertThatThrownBy(() ->
                        TieredTopics.check(ClusterImage.EMPTY, WITH_STORE, "__share_group_state", Map.of(), TIERED))
                .hasMessageContaining("not allowed for the internal topic __share_group_state");
    }

    @Test
    void theRecordsHaveATypeThatEarlierReleasesReject() throws IOException {
        assertThat(RecordCodec.encode(TieredTopics.topicRecord(ID, 0))[0]).isEqualTo((byte) 47);
    }

    @Test
    void aManifestCountsOnlyInItsGenerationAndADeletedTopicIsRemembered() {
        ClusterImage image = ClusterImage.EMPTY.with(new MetadataRecord.TopicCreated(ID, "events", 2, 0, Map.of()));
        assertThat(TieredTopics.state(image, ID, 0).usesStore()).isFalse();

        image = configure(image, TIERED).with(TieredTopics.manifestRecord(ID, 0, 0));
        assertThat(TieredTopics.state(image, ID, 0)).isEqualTo(new State(true, 0, true));
        assertThat(TieredTopics.state(image, ID, 1)).isEqualTo(new State(true, 0, false));

        image = configure(configure(image, Map.of()), TIERED);
        assertThat(TieredTopics.state(image, ID, 0)).isEqualTo(new State(true, 2, false));
        assertThat(TieredTopics.deleted(image)).isEmpty();

        image = image.with(new MetadataRecord.TopicDeleted(ID));
        assertThat(TieredTopics.deleted(image)).containsExactly(ID);
        assertThat(TieredTopics.any(image.with(List.copyOf(TieredTopics.forget(image, ID)))))
                .isFalse();
    }

    private static ClusterImage configure(ClusterImage image, Map<String, String> config) {
        List<MetadataRecord> records = new ArrayList<>(
                TieredTopics.onChange(image, ID, image.topic(ID).orElseThrow().config(), config));
        records.add(new MetadataRecord.TopicConfigured(ID, config));
        return image.with(records);
    }
}
