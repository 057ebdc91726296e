package io.millrace.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.jdbc.sink.SinkConfig;
import io.millrace.jdbc.source.SourceConfig;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigValue;
import org.junit.jupiter.api.Test;

/** The values that forms offer for enumerated settings. */
class RecommendedValuesTest {

    private static ConfigValue validated(ConfigDef definition, String setting, String value) {
        return definition.validate(Map.of(setting, value)).stream()
                .filter(found -> found.name().equals(setting))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void anEnumeratedSettingRecommendsAndAcceptsEachValue() {
        Map<String, List<Object>> sink = Map.of(
                "insert.mode",
                List.of("insert", "upsert", "update"),
                "pk.mode",
                List.of("none", "kafka", "record_key", "record_value"),
                "delivery",
                List.of("auto", "exactly-once", "at-least-once"));
        sink.forEach((setting, values) -> assertOffered(SinkConfig.DEFINITION, setting, values));
        assertOffered(
                SourceConfig.DEFINITION,
                "mode",
                List.of("bulk", "incrementing", "timestamp", "timestamp+incrementing"));
    }

    private static void assertOffered(ConfigDef definition, String setting, List<Object> values) {
        assertThat(validated(definition, setting, "others").recommendedValues())
                .as(setting)
                .isEqualTo(values);
        assertThat(validated(definition, setting, "others").errorMessages())
                .as(setting)
                .hasSize(1);
        values.forEach(value -> assertThat(
                        validated(definition, setting, value.toString()).errorMessages())
                .as(setting + "=" + value)
                .isEmpty());
    }
}
