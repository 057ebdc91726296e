package io.millrace.broker.metadata;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MetadataVersionTest {

    @ParameterizedTest
    @ValueSource(
            strings = {
                "confluent.key.schema.validation",
                "confluent.value.schema.validation",
                "confluent.key.subject.name.strategy",
                "confluent.value.subject.name.strategy"
            })
    void schemaValidationSettingsWaitForTheLastNodesUpgrade(String name) {
        Map<String, String> config = Map.of(name, "any value");
        ClusterImage mixed = upgraded(ClusterImage.EMPTY.with(List.of(node(1, 2), node(2, 1))));

        assertThatThrownBy(() -> MetadataVersion.checkTopicConfig(mixed, config))
                .isInstanceOf(InvalidConfigurationException.class)
                .hasMessage(name + " requires metadata version 2, but the cluster is at 1; upgrade all nodes first");
        assertThatCode(() -> {
                    MetadataVersion.checkTopicConfig(mixed, Map.of("retention.ms", "1"));
                    MetadataVersion.checkTopicConfig(upgraded(mixed.with(List.of(node(2, 2)))), config);
                    MetadataVersion.checkTopicConfig(ClusterImage.EMPTY, config);
                })
                .doesNotThrowAnyException();
    }

    private static ClusterImage upgraded(ClusterImage image) {
        return image.with(MetadataVersion.upgrade(image));
    }

    static MetadataRecord node(int id, int version) {
        return new MetadataRecord.NodeRegistered(
                id, version, new Uuid(version, id), List.of(), null, List.of(), Map.of(MetadataVersion.FEATURE, (short)
                        version));
    }
}
