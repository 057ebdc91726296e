package io.millrace.connect.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.connect.catalog.Catalog;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.ConfigDef;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SecretsTest {

    private static final Map<String, String> ENVIRONMENT = Map.of(
            "FIRST",
            "first-$1",
            "SECOND",
            "second-\\2",
            "PIN",
            "a",
            "WORD",
            "swordfish",
            "TOPIC",
            "orders-2026",
            "LINE",
            "line-4711\n");

    private final Variables variables =
            Variables.of(Path.of("."), ENVIRONMENT::get, List.of(), Map.of(), new Catalog(), Duration.ofSeconds(1));

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        anything            | x${env:FIRST}y                           | at first-$1.       | at ${env:FIRST}.
        anything            | ${env:LINE}                              | at line-4711.      | at ${env:LINE}.
        connection.password | literal-1                                | at literal-1.      | at [hidden].
        connection.url      | jdbc:x://db/?password=in-url-2&a=b       | =in-url-2&a        | =[hidden]&a
        connection.uri      | mongodb://ann:in-url-3@db/shop           | ann:in-url-3@db    | ann:[hidden]@db
        connection.url      | jdbc:oracle:thin:ann/in-url-4@db         | ann/in-url-4@db    | ann/[hidden]@db
        sasl.jaas.config    | Module required password="in-jaas-5";    | was in-jaas-5      | was [hidden]
        database.password   | postgres                                 | org.postgresql     | org.postgresql
        topics              | ${env:TOPIC}                             | topic orders-2026  | topic orders-2026
        """)
    void configuredSecretsAreMaskedInAnyText(String key, String value, String text, String masked) {
        variables.resolve(Map.of(key, value));
        assertThat(Secrets.mask(text)).isEqualTo(masked);
    }

    @ParameterizedTest
    @CsvSource({"FIRST", "PIN", "WORD", "LINE"})
    void aValidationErrorNamesTheVariableHoweverWeakItsValueIs(String name) {
        String variable = "${env:" + name + "}";
        Variables.Resolved config = variables.resolve(Map.of("batch.size", variable));
        Settings settings = new Settings();
        settings.define(
                new ConfigDef().define("batch.size", ConfigDef.Type.INT, 1, ConfigDef.Importance.LOW, ""),
                config.values());
        assertThat(settings.list(config, variables).getFirst().value().errorMessages())
                .singleElement()
                .asString()
                .startsWith("Invalid value " + variable)
                .contains("for configuration batch.size");
    }

    @Test
    void aTaskSettingWithTwoSecretsShowsNeither() {
        Variables.Resolved config = variables.resolve(Map.of("a", "${env:FIRST}", "b", "${env:SECOND}"));
        assertThat(config.restored(List.of(Map.of("joined", "first-$1:second-\\2"))))
                .containsExactly(Map.of("joined", "${env:FIRST}:${env:SECOND}"));
    }
}
