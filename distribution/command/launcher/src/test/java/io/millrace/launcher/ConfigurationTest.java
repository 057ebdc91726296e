package io.millrace.launcher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ConfigurationTest {

    private final Configuration configuration = new Configuration(Map.of(
            "listen", ConfigKey.parse("listen", "address | 127.0.0.1:9092 | Where Kafka clients connect"),
            "num.partitions", ConfigKey.parse("num.partitions", "int | 1 | Partitions | of a topic")));

    @Test
    void laterSourcesWin() throws StartFailure {
        configuration.apply("file", Map.of("num.partitions", " 2 "));
        configuration.apply("command line", Map.of("num.partitions", "3"));
        assertThat(configuration.values()).containsEntry("num.partitions", "3").containsEntry("listen", "127.0.0.1:9092");
    }

    @Test
    void theNearestKnownKeyIsNamed() {
        assertThatThrownBy(() -> configuration.apply("x.properties", Map.of("lisen", "1")))
                .hasMessage("x.properties: unknown setting lisen; the closest known setting is listen");
    }

    @ParameterizedTest
    @CsvSource({
        "int, 2147483647, true", "int, 2147483648, false", "int, 1.5, false", "long, -9223372036854775808, true", "long, '', false",
        "double, .5, true", "double, NaN, false", "list, 'a,b', true", "boolean, true, true", "boolean, yes, false", "address, localhost:0, true", "address, [::1]:9092, true", "address, ::1:9092, false",
        "address, localhost, false", "address, :9092, false", "address, localhost:65536, false", "string, '', true", "path, data/x, true"})
    void valuesAreCheckedByType(String type, String value, boolean accepted) {
        assertThat(ConfigKey.parse("key", type + " | | what").read(value)).isEqualTo(accepted ? value : null);
    }

    @ParameterizedTest
    @CsvSource(quoteCharacter = '`', value = {
        "boolean, enable, False, false", "boolean, enable, TRUE, true", "int, num, \"3\", 3", "int, num, '3' # three, 3", "int, num, 3 # three, 3", "int, num, +3, 3",
        "long, retention.ms, 7d, 604800000", "int, retention.hours, 7 days, 168", "long, retention.ms, 5m, 300000", "long, segment.bytes, 64MiB, 67108864",
        "double, io.max.bytes.per.second, 1 KiB, 1024", "address, listen, \"a:1\", a:1", "string, name, \"a\" # b, \"a\" # b", "string, name, \"lz4\", lz4",
        "password, name, \"a\", \"a\"", "string, producer.*, \"a\", \"a\""})
    void aValueThatLeavesNoDoubtIsTaken(String type, String name, String typed, String meant) {
        assertThat(ConfigKey.parse(name, type + " | | what").read(typed)).isEqualTo(meant);
    }

    @ParameterizedTest
    @ValueSource(strings = {"/a,/b c", "\"/a,/b c\"", "\"/a\", '/b c'", "/a , /b c"})
    void aListMayHaveQuotesAroundItAndAroundItsEntries(String typed) {
        assertThat(ConfigKey.parse("log.dirs", "list | | what").read(typed)).isEqualTo("/a,/b c");
    }

    @ParameterizedTest
    @CsvSource({"long, segment.bytes, 64MB, '64MB is not an integer; use 67108864, or 64000000 for decimal units (what)'",
        "int, segment.bytes, 3G, '3G is not an integer from -2147483648 to 2147483647; use 3221225472, or 3000000000 for decimal units (what)'",
        "boolean, enable, yes, 'yes is not true or false; use true (what)'", "int, retention.hours, 90m, '90m is not an integer from -2147483648 to 2147483647 (what)'",
        "long, retention.ms, 5M, '5M is not an integer (what)'", "int, num.partitions, 7d, '7d is not an integer from -2147483648 to 2147483647 (what)'"})
    void aValueWithTwoMeaningsIsRefusedWithWhatToWrite(String type, String name, String typed, String message) {
        Configuration one = new Configuration(Map.of(name, ConfigKey.parse(name, type + " | | what")));
        assertThatThrownBy(() -> one.apply("x", Map.of(name, typed))).hasMessage("x: " + name + "=" + message);
    }

    @Test
    void whatNobodySeesAroundAKeyIsNoPartOfIt() throws StartFailure {
        configuration.apply("file", Map.of("\u00a0num.partitions\u200b", "\u00a02\ufeff"));
        assertThat(configuration.values()).containsEntry("num.partitions", "2");
    }

    @Test
    void aDeclarationWithAnUnknownTypeIsRefused() {
        assertThatThrownBy(() -> ConfigKey.parse("key", "number | 1 | what")).hasMessageContaining("number");
    }

    @Test
    void foreignKeysAreIgnoredWithAWarningOrRefusedWithTheMend() throws StartFailure {
        Configuration kafkas = new Configuration(Map.of("node.id", ConfigKey.parse("node.id", "int | 1 | Number")), new ForeignKeys(Map.of(
                "process.roles", "ignored | every node is both", "controller.*", "ignored | built in", "ssl.*", "refused | there is no TLS")));
        kafkas.apply("server.properties", Map.of("process.roles", "broker", "controller.quorum.voters", "1@a:1", "node.id", "7"));
        assertThat(kafkas.values()).containsOnly(Map.entry("node.id", "7"));
        assertThat(kafkas.given()).containsExactly("node.id");
        assertThat(kafkas.warnings()).singleElement().asString().contains("controller.quorum.voters, process.roles");
        assertThatThrownBy(() -> kafkas.apply("server.properties", Map.of("ssl.keystore.location", "x")))
                .hasMessage("server.properties: ssl.keystore.location is not supported: there is no TLS");
        assertThatThrownBy(() -> kafkas.apply("server.properties", Map.of("ssl.keystore.location", "x", "ssl.protocol", "y", "node.id", "a", "nodeid", "1")))
                .as("all at once").extracting(failure -> failure.getMessage().lines().toList()).asInstanceOf(InstanceOfAssertFactories.LIST)
                .satisfiesExactly(line -> assertThat(line).asString().contains("node.id=a"), line -> assertThat(line).asString().contains("nodeid"),
                        line -> assertThat(line).asString().contains("ssl.keystore.location"), line -> assertThat(line).asString().contains("ssl.protocol"));
        assertThatThrownBy(() -> kafkas.apply("server.properties", Map.of("controller", "x"))).hasMessageContaining("unknown setting controller");
    }

    @Test
    void aFamilyTakesTheKeysThatNobodyElseKnows() throws StartFailure {
        Configuration families = new Configuration(Map.of("producer.*", ConfigKey.parse("producer.*", "string | | Of producers"),
                "producer.id.expiration.ms", ConfigKey.parse("producer.id.expiration.ms", "int | 1 | Of the broker")),
                new ForeignKeys(Map.of("producer.purgatory.*", "ignored | no purgatory")));
        assertThat(families.values()).containsOnlyKeys("producer.id.expiration.ms");
        families.apply("file", Map.of("producer.linger.ms", "7", "producer.id.expiration.ms", "2", "producer.purgatory.size", "1"));
        assertThat(families.values()).containsOnly(Map.entry("producer.linger.ms", "7"), Map.entry("producer.id.expiration.ms", "2"));
        assertThat(families.given()).containsExactly("producer.id.expiration.ms", "producer.linger.ms");
        assertThatThrownBy(() -> families.apply("file", Map.of("producers.linger.ms", "7"))).hasMessageContaining("unknown setting");
    }
}
