package io.millrace.hosted;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.streams.flow.AnotherLifeException;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.state.KeyValueStore;
import org.apache.kafka.streams.state.Stores;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HeapLimitTest {

    private static final int ENTRIES = 100;
    private static final String VALUE = "x".repeat(100_000);

    private final AtomicInteger puts = new AtomicInteger();

    @TempDir
    private Path directory;

    /** Stores 10 MB for each record. */
    private Topology hoarding(boolean catches) {
        StreamsBuilder builder = new StreamsBuilder();
        StoreComparisons.<KeyValueStore<Integer, String>>use(
                builder.stream("a"),
                builder,
                Stores.keyValueStoreBuilder(Stores.persistentKeyValueStore("hoard"), Serdes.Integer(), Serdes.String()),
                (store, _) -> {
                    try {
                        for (int key = 0; key < ENTRIES; key++) {
                            store.put(key, VALUE);
                            puts.incrementAndGet();
                        }
                        return "complete";
                    } catch (RuntimeException e) {
                        if (catches) {
                            return "interrupted";
                        }
                        throw e;
                    }
                });
        return builder.build();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRecordThatOutgrowsTheBudgetIsInterruptedAndProcessedAgainOnDisk(boolean catches) throws Exception {
        Settings settings = new Comparison("defaults", _ -> {}).settings(directory);
        try (FlowDriver driver = new FlowDriver(() -> hoarding(catches), settings, Map.of("a", 1), 2 << 20)) {
            driver.feed("a", Comparison.bytes("k"), Comparison.bytes("v"), 1);

            assertThatThrownBy(driver::process).isInstanceOf(AnotherLifeException.class);
            assertThat(puts).hasValueLessThan(ENTRIES / 3);

            driver.crash();
            driver.drain();
            assertThat(driver.read("hoard"))
                    .extracting(record -> Comparison.text(Utils.toArray(record.value())))
                    .containsExactly("complete");
        }
    }
}
