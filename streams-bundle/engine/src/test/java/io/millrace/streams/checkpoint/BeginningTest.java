package io.millrace.streams.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.streams.checkpoint.Beginning.Input;
import io.millrace.streams.checkpoint.Checkpoint.Position;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

class BeginningTest {

    private static final TopicPartition VISITS = new TopicPartition("visits", 0);
    private static final Shape SHAPE = new Shape(Map.of("store counts", "store counts"), Map.of());
    private static final Checkpoint AT_SEVEN = new Checkpoint(Optional.of(SHAPE), Map.of("j-counts-changelog", "c1"), Map.of(VISITS, new Position("t1", 7)));

    private static Input visits(String id, boolean hasState) {
        return new Input(VISITS, id, 2, 10, hasState);
    }

    private static Beginning beginning(Input input, Checkpoint checkpoint, Map<TopicPartition, Long> committed) {
        return Beginning.of("j", List.of(input), checkpoint, committed, _ -> "set the offset");
    }

    @Test
    void aNewJobReadsFromTheFirstRecord() {
        assertThat(beginning(visits("t1", false), Checkpoint.NONE, Map.of())).isEqualTo(new Beginning(Map.of(VISITS, 2L), List.of()));
    }

    @Test
    void offsetsThatExpiredOrWereDeletedAreThoseBesideTheState() {
        assertThat(beginning(visits("t1", true), AT_SEVEN, Map.of()).positions()).isEqualTo(Map.of(VISITS, 7L));
    }

    @Test
    void offsetsThatSomebodySetCount() {
        assertThat(beginning(visits("t1", true), AT_SEVEN, Map.of(VISITS, 8L)).positions()).isEqualTo(Map.of(VISITS, 8L));
        assertThat(beginning(visits("t2", true), AT_SEVEN, Map.of(VISITS, 3L)).positions()).as("of a topic made anew, too").isEqualTo(Map.of(VISITS, 3L));
    }

    @Test
    void aTopicThatWasMadeAnewIsReadFromItsBeginningAndThatIsSaid() {
        Beginning without = beginning(visits("t2", true), AT_SEVEN, Map.of());

        assertThat(without.positions()).isEqualTo(Map.of(VISITS, 2L));
        assertThat(without.notes()).singleElement().asString().contains("[visits]", "recreated", "keeps its existing state");
        assertThat(beginning(visits("t2", true), AT_SEVEN, Map.of(VISITS, 7L))).as("an offset of the old topic that came too late").isEqualTo(without);
    }

    @Test
    void stateWithoutPositionsIsNotCountedOnFromTheStart() {
        assertThatThrownBy(() -> beginning(visits("t1", true), Checkpoint.NONE, Map.of())).isInstanceOf(UnfitStateException.class)
                .hasMessageContaining("[visits-0]").hasMessageContaining("--group j --reset-offsets");
        assertThat(beginning(visits("t1", true), Checkpoint.NONE, Map.of(VISITS, 7L)).positions()).as("of a version without checkpoints")
                .isEqualTo(Map.of(VISITS, 7L));
    }

    @Test
    void aPartitionThatWasAddedIsReadFromItsBeginning() {
        TopicPartition added = new TopicPartition("visits", 1);

        assertThat(beginning(new Input(added, "t1", 0, 3, true), AT_SEVEN, Map.of()).positions()).isEqualTo(Map.of(added, 0L));
    }

    @Test
    void aPositionBeyondTheEndIsSaidInsteadOfWaitedFor() {
        assertThatThrownBy(() -> beginning(visits("t1", false), AT_SEVEN, Map.of(VISITS, 11L))).isInstanceOf(UnfitStateException.class)
                .hasMessageContaining("visits-0 is 11").hasMessageContaining("ends at 10");
        assertThat(beginning(visits("t1", false), AT_SEVEN, Map.of(VISITS, 10L)).positions()).isEqualTo(Map.of(VISITS, 10L));
    }
}
