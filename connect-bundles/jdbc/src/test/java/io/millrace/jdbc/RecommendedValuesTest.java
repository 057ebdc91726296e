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

    private static ConfigValue validated(ConfigDef definition, String option, String value) {
        return definition.validate(Map.of(option, value)).stream().filter(found -> found.name().equals(option)).findFirst().orElseThrow();
    }

    @Test
    void anOptionWithAFewValuesOffersThemAndTakesEach() {
        Map<String, List<Object>> sink = Map.of("insert.mode", List.of("insert", "upsert", "update"), "pk.mode", List.of("none", "kafka", "record_key", "record_value"),
                "delivery", List.of("auto", "exactly-once", "at-least-once"));
        sink.forEach((option, values) -> assertOffered(SinkConfig.DEFINITION, option, values));
        assertOffered(SourceConfig.DEFINITION, "mode", List.of("bulk", "incrementing", "timestamp", "timestamp+incrementing"));
    }

    private static void assertOffered(ConfigDef definition, String option, List<Object> values) {
        assertThat(validated(definition, option, "others").recommendedValues()).as(option).isEqualTo(values);
        assertThat(validated(definition, option, "others").errorMessages()).as(option).hasSize(1);
        values.forEach(value -> assertThat(validated(definition, option, value.toString()).errorMessages()).as(option + "=" + value).isEmpty());
    }
}
