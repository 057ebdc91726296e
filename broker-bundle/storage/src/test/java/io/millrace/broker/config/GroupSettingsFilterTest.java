package io.millrace.broker.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GroupSettingsFilterTest {

    private final List<String> warnings = new ArrayList<>();

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        group.consumer.assignors | com.example.Assignor | uniform,range
        group.consumer.assignors | '' | uniform,range
        group.consumer.migration.policy | sideways | bidirectional
        group.coordinator.rebalance.protocols | consumer | classic,consumer,streams
        group.consumer.min.heartbeat.interval.ms | 5000 | 100
        group.share.session.timeout.ms | 61000 | 45000
        group.share.delivery.count.limit | 100 | 5
        group.streams.num.standby.replicas | 3 | 0
        """)
    void aSettingThatCannotBeHonouredIsNamedAndItsDefaultApplies(String key, String value, String applied) {
        assertThat(NodeSettings.of(Map.of(key, value)).value(key)).isEqualTo(applied);
        assertThat(GroupSettingsFilter.usable(Map.of(key, value), warnings::add))
                .isEmpty();
        assertThat(warnings)
                .singleElement(STRING)
                .startsWith(key + "=" + value + " is ignored, and the default " + applied + " applies");
    }

    @Test
    void settingsThatFitTogetherAreKept() {
        Map<String, String> settings = Map.of(
                "group.consumer.min.heartbeat.interval.ms", "5000",
                "group.consumer.heartbeat.interval.ms", "5000",
                "group.share.session.timeout.ms", "90000",
                "group.share.max.session.timeout.ms", "120000",
                "num.partitions", "left to the caller");
        assertThat(GroupSettingsFilter.usable(settings, warnings::add)).isEqualTo(settings);
        assertThat(warnings).isEmpty();
    }

    @Test
    void aBoundThatExcludesTheFallbackIsIgnoredToo() {
        Map<String, String> settings = Map.of(
                "group.consumer.min.heartbeat.interval.ms", "5000",
                "group.consumer.heartbeat.interval.ms", "20000",
                "group.consumer.max.size", "7");
        assertThat(GroupSettingsFilter.usable(settings, warnings::add)).containsOnlyKeys("group.consumer.max.size");
        assertThat(warnings).hasSize(2);
    }
}
