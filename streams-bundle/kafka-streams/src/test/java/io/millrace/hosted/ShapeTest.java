package io.millrace.hosted;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.hosted.task.PatternSources;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.OptionalInt;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.Grouped;
import org.apache.kafka.streams.kstream.JoinWindows;
import org.apache.kafka.streams.kstream.KStream;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.kstream.StreamJoined;
import org.junit.jupiter.api.Test;

class ShapeTest {

    private static final Consumed<String, String> TEXTS = Consumed.with(Serdes.String(), Serdes.String());

    private static Shape shape(StreamsBuilder builder) throws Exception {
        return Shape.of(builder.build(), new StreamsConfig(Settings.of("job", Map.of(), "localhost:1", Path.of("state")).properties()));
    }

    private static String lacks(Shape shape, Map<String, Integer> topics) {
        return shape.lacks(topic -> topics.containsKey(topic) ? OptionalInt.of(topics.get(topic)) : OptionalInt.empty()).orElse("nothing");
    }

    @Test
    void inputsAreTheTopicsThatOthersMake() throws Exception {
        StreamsBuilder builder = new StreamsBuilder();
        builder.globalTable("countries", TEXTS);
        builder.stream("visits", TEXTS).groupBy((_, page) -> page, Grouped.with("pages", Serdes.String(), Serdes.String())).count(Materialized.as("counts"));
        Shape shape = shape(builder);
        assertThat(shape.inputs()).containsExactly("countries", "visits");
        assertThat(shape.kept()).containsOnlyKeys("job-counts-changelog", "job-pages-repartition");
        assertThat(lacks(shape, Map.of("visits", 3))).isEqualTo("waits for the topics [countries] to exist");
        assertThat(lacks(shape, Map.of("visits", 3, "countries", 1))).isEqualTo("nothing");
    }

    @Test
    void onlyTopicsThatAreJoinedNeedTheSameNumberOfPartitions() throws Exception {
        StreamsBuilder builder = new StreamsBuilder();
        KStream<String, String> clicks = builder.stream("clicks", TEXTS);
        clicks.join(builder.stream("views", TEXTS), (click, view) -> click + view, JoinWindows.ofTimeDifferenceWithNoGrace(Duration.ofSeconds(1)),
                StreamJoined.with(Serdes.String(), Serdes.String(), Serdes.String()));
        clicks.merge(builder.stream("taps", TEXTS)).foreach((_, _) -> { });
        assertThat(lacks(shape(builder), Map.of("clicks", 2, "views", 3, "taps", 5)))
                .isEqualTo("waits for its joined topics to have the same number of partitions; they have {clicks=2, views=3}");
        assertThat(lacks(shape(builder), Map.of("clicks", 3, "views", 3, "taps", 5))).isEqualTo("nothing");
    }

    @Test
    void aPatternMeansTheTopicsThatKafkaStreamsReads() throws Exception {
        StreamsBuilder builder = new StreamsBuilder();
        builder.stream(Pattern.compile(".*-(changelog|repartition|orders)", Pattern.CASE_INSENSITIVE), TEXTS).groupByKey().count(Materialized.as("counts"));
        Shape shape = shape(builder);
        assertThat(shape.inputs()).isEmpty();
        assertThat(shape.kept()).as("state is kept without any topic, too").containsOnlyKeys("job-counts-changelog");
        Predicate<String> pattern = PatternSources.pattern(shape.builder(), "job").orElseThrow();
        assertThat(Stream.of("new-orders", "new-ORDERS", "new-orders-2", "another-counts-changelog", "job-counts-changelog", "job-pages-repartition").filter(pattern))
                .as("its consumers know no flags, and the job's own topics are its state").containsExactly("new-orders", "another-counts-changelog");
    }

    @Test
    void aTopicIsReadByOneSource() {
        StreamsBuilder builder = new StreamsBuilder();
        builder.stream("new-orders", TEXTS);
        builder.stream(Pattern.compile(".*-orders"), TEXTS);
        assertThatThrownBy(() -> shape(builder)).hasMessageContaining("Pattern .*-orders will match a topic that has already been registered by another source");
    }

    private static Shape counting(String store, boolean more) throws Exception {
        StreamsBuilder builder = new StreamsBuilder();
        KStream<String, String> visits = builder.stream("visits", TEXTS);
        visits.groupByKey().count(Materialized.as(store));
        if (more) {
            visits.groupByKey().count(Materialized.as("more"));
        }
        return shape(builder);
    }

    @Test
    void stateMayBeAddedButNotLost() throws Exception {
        assertThat(counting("counts", false).problem(counting("counts", true))).isEmpty();
        assertThat(counting("counts", false).problem(counting("tally", false))).hasValueSatisfying(problem -> assertThat(problem)
                .contains("it had [store of job-counts-changelog]").contains("would have [store of job-tally-changelog]"));
    }
}
