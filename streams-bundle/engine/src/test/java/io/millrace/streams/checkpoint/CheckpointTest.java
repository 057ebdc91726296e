package io.millrace.streams.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.streams.Consumed;
import io.millrace.streams.Grouped;
import io.millrace.streams.LambdaJob;
import io.millrace.streams.Materialized;
import io.millrace.streams.TimeWindows;
import io.millrace.streams.checkpoint.Checkpoint.Position;
import io.millrace.streams.plan.PlanBuilder;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;
import org.junit.jupiter.api.Test;

class CheckpointTest {

    private static final Serde<String> TEXT = Serdes.String();
    private static final Topics THERE = new Topics(Map.of("j-counts-changelog", new Topics.Topic("c1", 1)));

    private static Shape counting(int minutes) {
        return Shape.of(PlanBuilder.of(new LambdaJob(builder -> builder.stream("in", Consumed.with(TEXT, TEXT)).groupByKey(Grouped.with(TEXT, TEXT))
                .windowedBy(TimeWindows.ofSizeAndGrace(Duration.ofMinutes(minutes), Duration.ZERO)).count(Materialized.with("counts", TEXT, Serdes.Long()))),
                Map.of()));
    }

    private static <V> Shape summing(Serde<V> type) {
        return Shape.of(PlanBuilder.of(new LambdaJob(builder -> builder.stream("in", Consumed.with(TEXT, type)).groupByKey(Grouped.with(TEXT, type))
                .reduce((one, _) -> one, Materialized.with("sums", TEXT, type))), Map.of()));
    }

    private static Checkpoint stored() {
        CheckpointRecords records = new CheckpointRecords();
        records.add(CheckpointRecords.stateKey(), CheckpointRecords.state(counting(10), Map.of("j-counts-changelog", "c1")));
        records.add(CheckpointRecords.key(new TopicPartition("a-1", 12)), CheckpointRecords.value(new Position("t1", 5)));
        records.add(CheckpointRecords.key(new TopicPartition("a-1", 12)), CheckpointRecords.value(new Position("t1", 1L << 40)));
        return records.checkpoint();
    }

    @Test
    void comesBackFromItsRecords() {
        assertThat(stored().positions()).isEqualTo(Map.of(new TopicPartition("a-1", 12), new Position("t1", 1L << 40)));
        assertThat(stored().changelogs()).isEqualTo(Map.of("j-counts-changelog", "c1"));
        assertThatCode(() -> stored().check("j", counting(10), THERE)).doesNotThrowAnyException();
    }

    @Test
    void theLastBatchIsStoredAndAppliesOnlyToItsOwnPosition() {
        TopicPartition partition = new TopicPartition("a", 0);
        BatchIdentity batch = new BatchIdentity(3, 4, -1, 0xFFFF_FFFFL, true);
        CheckpointRecords records = new CheckpointRecords();
        records.add(CheckpointRecords.key(partition), CheckpointRecords.value(new Position("t1", 5, Optional.of(batch))));

        assertThat(records.checkpoint().lastBatchBefore(partition, "t1", 5)).contains(batch);
        assertThat(records.checkpoint().lastBatchBefore(partition, "t1", 2)).as("an offset that was reset").isEmpty();
        assertThat(records.checkpoint().lastBatchBefore(partition, "t2", 5)).as("a recreated topic").isEmpty();
    }

    @Test
    void windowsOfAnotherSizeDoNotFit() {
        assertThatThrownBy(() -> stored().check("j", counting(60), THERE)).isInstanceOf(UnfitStateException.class)
                .hasMessageContaining("is incompatible").hasMessageContaining("counts of 600000 ms").hasMessageContaining("counts of 3600000 ms");
    }

    @Test
    void valuesOfAnotherTypeDoNotFit() {
        Shape counted = summing(Serdes.Long());

        assertThat(counted.problem(summing(Serdes.Long()))).isEmpty();
        assertThat(counted.problem(summing(Serdes.Double()))).hasValueSatisfying(problem -> assertThat(problem)
                .contains("values of store sums have type Long and would have type Double"));
        assertThat(counted.problem(summing(Serdes.serdeFrom(Serdes.Long().serializer(), Serdes.Long().deserializer())))).as("may read it").isEmpty();
    }

    @Test
    void stateWhoseTopicWasDeletedIsMissed() {
        assertThatThrownBy(() -> stored().check("j", counting(10), new Topics(Map.of()))).isInstanceOf(UnfitStateException.class)
                .hasMessageContaining("[j-counts-changelog]");
        assertThatThrownBy(() -> stored().check("j", counting(10), new Topics(Map.of("j-counts-changelog", new Topics.Topic("c2", 1)))))
                .as("and made anew").isInstanceOf(UnfitStateException.class);
    }

    @Test
    void stateOfVersionsWithoutCheckpointsIsGoneOnWith() {
        assertThatCode(() -> Checkpoint.NONE.check("j", counting(60), new Topics(Map.of()))).doesNotThrowAnyException();
    }

    @Test
    void anInputCountsAsRecreatedIfRecordsOfAnEarlierTopicOfItsNameWereRead() {
        Checkpoint checkpoint = new Checkpoint(Checkpoint.NONE.shape(), Map.of(), Map.of(
                new TopicPartition("same", 0), new Position("old", 5),
                new TopicPartition("unread", 0), new Position("old", 0),
                new TopicPartition("deleted", 0), new Position("old", 5),
                new TopicPartition("smaller", 0), new Position("old", 0),
                new TopicPartition("smaller", 1), new Position("old", 5)));
        Topics now = new Topics(Map.of(
                "same", new Topics.Topic("old", 1), "unread", new Topics.Topic("new", 1), "smaller", new Topics.Topic("new", 1)));

        assertThat(checkpoint.recreatedInputs(now)).containsExactly("smaller");
    }

    @Test
    void changesOfTopicsAreTold() {
        Topics before = new Topics(Map.of("in", new Topics.Topic("t1", 1)));

        assertThat(before.change(new Topics(Map.of("in", new Topics.Topic("t1", 1), "more", new Topics.Topic("t2", 1))))).isEmpty();
        assertThat(before.change(new Topics(Map.of("in", new Topics.Topic("t1", 2))))).hasValue("topic in has 2 partitions instead of 1");
        assertThat(before.change(new Topics(Map.of("in", new Topics.Topic("t2", 1))))).hasValue("topic in was deleted and recreated");
        assertThat(before.change(new Topics(Map.of()))).hasValue("topic in was deleted");
    }
}
