package io.millrace.structure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ReleasedListTest {

    private Path file;

    @BeforeEach
    void listTwoLines(@TempDir Path directory) throws IOException {
        file = Files.writeString(directory.resolve("list.txt"), "alpha\ngamma\n");
    }

    @Test
    void anUnlistedLineFailsWithTheCommandThatAddsIt() {
        assertThatThrownBy(() -> new ReleasedList(file, false).assertMatches(List.of("alpha", "beta", "gamma")))
                .hasMessageContainingAll("beta", "-Dreleased.append");
        assertThat(file).hasContent("alpha\ngamma\n");
    }

    @Test
    void appendingKeepsTheListSorted() throws IOException {
        new ReleasedList(file, true).assertMatches(List.of("gamma", "beta", "alpha"));
        assertThat(file).hasContent("alpha\nbeta\ngamma\n");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRenamedLineFailsAndLeavesTheListUnchanged(boolean appending) {
        assertThatThrownBy(() -> new ReleasedList(file, appending).assertMatches(List.of("alpha", "delta")))
                .hasMessageContainingAll("gamma", "restore");
        assertThat(file).hasContent("alpha\ngamma\n");
    }
}
