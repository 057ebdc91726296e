package io.millrace.connect.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class FileDigestsTest {

    @Test
    void aNodesFileIsAppliedWheneverItChanges() {
        FileDigests digests = FileDigests.NONE;
        for (String file : new String[] {"a", "b", "a"}) {
            assertThat(digests.isApplied(1, file)).isFalse();
            digests = FileDigests.of(digests.with(1, file).toMap());
            assertThat(digests.isApplied(1, file)).isTrue();
        }
    }

    @Test
    void aCopyOnAnotherNodeIsSkippedAndDifferentFilesDoNotUndoEachOther() {
        FileDigests digests = FileDigests.of(Map.of("digest", "a"));
        assertThat(digests.isApplied(1, "a")).as("stored by a single node").isTrue();
        digests = digests.with(1, "a");
        assertThat(digests.isApplied(2, "a")).as("a copy").isTrue();
        assertThat(digests.isApplied(3, "c")).isFalse();
        digests = digests.with(2, "a").with(3, "c");
        assertThat(digests.isApplied(1, "a")).isTrue();
        assertThat(digests.isApplied(2, "a")).isTrue();
        assertThat(digests.isApplied(2, "c")).as("changed").isFalse();
    }
}
