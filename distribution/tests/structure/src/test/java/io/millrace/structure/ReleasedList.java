package io.millrace.structure;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * A sorted text file with one line for each released item of one kind, such as routes. Lines are never removed.
 *
 * @param appending whether {@link #assertMatches} adds unlisted lines to the file instead of failing
 */
record ReleasedList(Path file, boolean appending) {

    private static final String APPEND = "released.append";

    /** Returns the list {@code src/test/resources/released-KIND.txt}. {@code -Dreleased.append} enables appending. */
    static ReleasedList of(String kind) {
        return new ReleasedList(Path.of("src/test/resources/released-" + kind + ".txt"), Boolean.getBoolean(APPEND));
    }

    /** Returns the lines for an item and for its default, which is null if there is none. */
    static List<String> withDefault(String item, Object value) {
        return List.of(item, item + " default=" + Objects.toString(value, "").replace("\n", "\\n"));
    }

    SortedSet<String> lines() {
        try {
            return new TreeSet<>(Files.readAllLines(file));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Fails if a listed line is not among the current ones, or a current line is not listed. */
    void assertMatches(Collection<String> current) throws IOException {
        SortedSet<String> listed = lines();
        assertThat(difference(listed, current))
                .as(
                        "released, according to %s, but removed or changed; restore them, "
                                + "because users depend on them",
                        file.getFileName())
                .isEmpty();
        if (appending && listed.addAll(current)) {
            Files.writeString(file, String.join("\n", listed) + "\n");
        }
        assertThat(difference(current, listed))
                .as(
                        "not listed in %s; if they are to be supported from now on, add "
                                + "them with ./mvnw verify -pl distribution/tests/structure -am -Dtest='Released*Test' "
                                + "-Dsurefire.failIfNoSpecifiedTests=false -Dit.test='Released*IT' -D%s",
                        file.getFileName(), APPEND)
                .isEmpty();
    }

    private static SortedSet<String> difference(Collection<String> all, Collection<String> without) {
        SortedSet<String> rest = new TreeSet<>(all);
        without.forEach(rest::remove);
        return rest;
    }
}
