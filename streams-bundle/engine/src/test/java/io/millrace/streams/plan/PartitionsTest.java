package io.millrace.streams.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.streams.Consumed;
import io.millrace.streams.Grouped;
import io.millrace.streams.Joined;
import io.millrace.streams.KStream;
import io.millrace.streams.KTable;
import io.millrace.streams.LambdaJob;
import io.millrace.streams.Materialized;
import io.millrace.streams.Repartitioned;
import io.millrace.streams.StreamsBuilder;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;
import org.junit.jupiter.api.Test;

class PartitionsTest {

    private static final Serde<String> TEXT = Serdes.String();
    private static final Consumed<String, String> TEXTS = Consumed.with(TEXT, TEXT);

    private static Partitions partitions(Consumer<StreamsBuilder> job, Map<String, Integer> counts) {
        return Partitions.of("j", PlanBuilder.of(new LambdaJob(job), Map.of()), topic -> counts.getOrDefault(topic, 0));
    }

    @Test
    void aStreamMeetsOneTableUnderTwoKeys() {
        for (int asked : new int[] {0, 3}) {
            Partitions partitions = partitions(builder -> {
                KTable<String, String> friends = builder.table("friends", TEXTS);
                KStream<String, String> once = builder.stream("orders", TEXTS).join(friends, (_, friend) -> friend, Joined.with(TEXT, TEXT))
                        .selectKey((_, friend) -> friend);
                (asked == 0 ? once : once.repartition(Repartitioned.with("again", TEXT, TEXT).withNumberOfPartitions(asked)))
                        .join(friends, (one, other) -> one + other, Joined.with("again", TEXT, TEXT));
            }, Map.of("friends", 3, "orders", 3));

            assertThat(partitions).isEqualTo(new Partitions(Map.of("j-again-repartition", 3), List.of(3)));
        }
    }

    @Test
    void aStreamMeetsItsOwnAggregateUnderAnotherKey() {
        Partitions partitions = partitions(builder -> {
            KStream<String, String> in = builder.stream("in", TEXTS);
            KStream<String, String> counts = in.groupBy((_, value) -> value, Grouped.with("by-value", TEXT, TEXT))
                    .reduce((one, _) -> one, Materialized.with("firsts", TEXT, TEXT)).toStream();
            in.merge(counts).groupBy((key, _) -> key, Grouped.with("both", TEXT, TEXT)).count(Materialized.with("counts", TEXT, Serdes.Long()));
        }, Map.of("in", 4));

        assertThat(partitions.repartition()).isEqualTo(Map.of("j-by-value-repartition", 4, "j-both-repartition", 4));
    }

    @Test
    void aRepartitionTopicKeepsItsCountWhenItsInputGrows() {
        Consumer<StreamsBuilder> job = builder -> builder.stream("in", TEXTS).groupBy((_, value) -> value, Grouped.with("by-value", TEXT, TEXT))
                .count(Materialized.with("counts", TEXT, Serdes.Long()));

        assertThat(partitions(job, Map.of("in", 5)).tasks()).containsExactly(5, 5);
        assertThat(partitions(job, Map.of("in", 5, "j-by-value-repartition", 2)).tasks()).containsExactly(5, 2);
    }
}
