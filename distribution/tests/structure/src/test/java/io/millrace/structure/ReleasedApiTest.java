package io.millrace.structure;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.Set;
import org.junit.jupiter.api.Test;

/**
 * Programs that were compiled against a release run on all later ones. The packages are those of
 * {@code released-packages.txt}, which {@link ReleasedPackagesIT} compares with the bundles' manifests. That test runs
 * later, so the members of a newly exported package are appended by a second run.
 */
class ReleasedApiTest {

    @Test
    void exportedTypesAndMembersAreTheReleasedOnes() throws IOException {
        Set<String> current = new ExportedApi(ReleasedList.of("packages").lines()).lines(Bundle.ALL);
        ReleasedList list = ReleasedList.of("api");
        Set<String> released = list.lines();
        // Checked first, so that appending cannot accept such a method.
        assertThat(current).filteredOn(line -> line.endsWith(" required") && !released.contains(line))
                .filteredOn(line -> released.contains(line.substring(0, line.lastIndexOf('.', line.indexOf('(')))))
                .as("new abstract methods of released types that users implement; give them a default").isEmpty();
        list.assertMatches(current);
    }
}
