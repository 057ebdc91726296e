package io.millrace.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ConnectorSettingsTest {

    private static final Set<String> KNOWN = Set.of("file", "topic", "value.converter", "transforms");

    @Test
    void warnsAboutMisspelledSettings() {
        assertThat(ConnectorSettings.misspellings(
                        Map.of("fil", "notes.txt", "topic", "notes", "value.convertr", "x"), KNOWN))
                .containsExactly(
                        "warning: unknown connector setting fil; did you mean file?",
                        "warning: unknown connector setting value.convertr; did you mean value.converter?");
    }

    @Test
    void doesNotWarnAboutUserDefinedSettings() {
        assertThat(ConnectorSettings.misspellings(
                        Map.of(
                                "file",
                                "a",
                                "files",
                                "b",
                                "transforms.flat.type",
                                "c",
                                "value.converter.schemas.enable",
                                "false"),
                        KNOWN))
                .isEmpty();
    }
}
