package io.millrace.structure;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A stale entry would exempt a new file that later gets the same path. */
class LintExemptionsTest {

    private static final Path PROJECT = Path.of("../../..");

    @ParameterizedTest
    @ValueSource(strings = {"older-files.txt", "unformatted-files.txt"})
    void everyExemptFileExists(String list) throws IOException {
        assertThat(Files.readAllLines(PROJECT.resolve(".mvn/lint").resolve(list)))
                .isNotEmpty()
                .filteredOn(file -> !Files.isRegularFile(PROJECT.resolve(file)))
                .as("entries of .mvn/lint/%s that name no file; correct or remove them", list)
                .isEmpty();
    }
}
