package io.millrace.hosted;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.hosted.Comparison.Input;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Compares every feature of Millrace's engine with Kafka Streams. To support another one, add a comparison that uses it,
 * then add it to {@code supported-features.txt}.
 */
class SupportedFeaturesTest {

    private static final List<String> TOPICS = List.of("t", "a", "u", "b", "a");

    @TempDir
    private Path directory;

    static Stream<Comparison> comparisons() {
        return Stream.of(DslComparisons.all(), StoreComparisons.all(), SettingComparisons.all())
                .flatMap(all -> all);
    }

    /**
     * The records are in timestamp order, because Kafka's processors forget their stream time in a restart and then
     * accept late records. {@link KafkaStreamsOracleTest} covers out-of-order input.
     */
    static List<Input> inputs() {
        List<Input> inputs = new ArrayList<>();
        long time = 1_000;
        for (int i = 0; i < 60; i++) {
            time += i % 17 == 16 ? 25 : 1 + i % 2;
            String topic = TOPICS.get(i % TOPICS.size());
            boolean tombstone = i % 7 == 6 && topic.compareTo("t") >= 0;
            inputs.add(new Input(
                    topic, i % 19 == 10 ? null : "k" + i * i / 7 % 5, tombstone ? null : "v" + i * 37 % 211, time));
        }
        return inputs;
    }

    @ParameterizedTest
    @MethodSource("comparisons")
    void resultsAreThoseOfKafkaStreamsAcrossRestarts(Comparison comparison) throws Exception {
        comparison.assertSameResults(directory, inputs(), 11);
    }

    @Test
    void theListHasExactlyTheFeaturesThatAreCompared() throws Exception {
        Set<String> compared = new TreeSet<>();
        for (Comparison comparison : comparisons().toList()) {
            comparison.features(directory).forEach(feature -> compared.add(feature.name()));
        }
        assertThat(Feature.SUPPORTED).containsExactlyInAnyOrderElementsOf(compared);
    }
}
