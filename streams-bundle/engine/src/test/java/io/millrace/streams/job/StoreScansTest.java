package io.millrace.streams.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.api.http.HttpCall;
import io.millrace.streams.flow.StorePage;
import io.millrace.streams.flow.StoreScan;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class StoreScansTest {

    private static final StoreScan THREE = new StoreScan("s", null, null, null, null, null, 3);

    /** @param entries each a letter, which is its cursor, and its partition */
    private static StorePage page(Map<Integer, Long> counts, boolean hasMore, String... entries) {
        List<StorePage.Entry> parsed = Stream.of(entries)
                .map(entry -> new StorePage.Entry(entry.substring(0, 1), entry.charAt(1) - '0', entry.substring(0, 1)))
                .toList();
        return StoreScans.decode(StoreScans.encode(new StorePage(2, counts, parsed, hasMore)));
    }

    private static String merge(StoreScan scan, StorePage... pages) {
        return StoreScans.merge(scan, List.of(pages)).toString().replace("\"", "");
    }

    @Test
    void theNodesPagesAreInterleaved() {
        assertThat(merge(THREE, page(Map.of(0, 0L), false, "a0", "d0"), page(Map.of(1, 0L), false, "b1", "c1")))
                .isEqualTo("{store:s,entries:[a,b,c],next:c}");
        assertThat(merge(THREE, page(Map.of(0, 0L), false, "a0", "d0"), page(Map.of(1, 0L), false, "b1")))
                .isEqualTo("{store:s,entries:[a,b,d],next:null}");
    }

    @Test
    void noEntryBeyondAShortPageIsReturnedBeforeThatNodesNextOnes() {
        assertThat(merge(THREE, page(Map.of(0, 0L), false, "a0", "d0"), page(Map.of(1, 0L), true, "b1")))
                .isEqualTo("{store:s,entries:[a,b],next:b}");
    }

    @Test
    void aPartitionThatTwoNodesHaveCountsOnce() {
        StoreScan count = new StoreScan("s", null, null, null, null, null, 0);

        assertThat(merge(count, page(Map.of(0, 5L), false), page(Map.of(0, 4L, 1, 2L), false)))
                .isEqualTo("{store:s,count:7}");
        assertThat(merge(THREE, page(Map.of(0, 0L), false, "a0"), page(Map.of(0, 0L, 1, 0L), false, "a0", "b1")))
                .isEqualTo("{store:s,entries:[a,b],next:null}");
    }

    @Test
    void aMissingPartitionFailsTheQuery() {
        assertThatThrownBy(() -> merge(THREE, page(Map.of(0, 0L), false, "a0")))
                .hasMessageContaining("the partitions [1] of store s are not running");
    }

    @Test
    void aParameterThatCannotBeHonouredIsNamed() {
        Map.of("limit", "0", "time_from", "yesterday", "prefix", "a")
                .forEach((name, value) -> assertThatThrownBy(() -> StoreScans.parse(new HttpCall(
                                "GET",
                                List.of("jobs", "j", "stores", "s", "entries"),
                                Map.of(name, List.of(value)),
                                Map.of(),
                                InputStream.nullInputStream())))
                        .hasMessageContaining(name));
    }
}
