package io.millrace.sql.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.sql.format.TopicFormat;
import io.millrace.sql.platform.Topics;
import io.millrace.sql.state.StateSpace;
import io.millrace.sql.type.Column;
import io.millrace.sql.type.SqlType;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** A view cannot tell what compaction has removed, so any gap stands for a tombstone here. */
@ParameterizedClass
@ValueSource(booleans = {false, true})
class TombstoneWatchTest {

    private static final List<Column> KEY = List.of(new Column("id", SqlType.INT4));

    @Parameter
    boolean transactional;

    private SimulatedCluster cluster;

    @BeforeEach
    void createView(@TempDir Path directory) {
        cluster = new SimulatedCluster(new Random(1), new StateSpace(directory, Long.MAX_VALUE));
        cluster.transactional = transactional;
        cluster.declare("kept", TopicFormat.own("kept", false, KEY, null), KEY, 1);
        write(1);
        cluster.execute("CREATE MATERIALIZED VIEW v AS SELECT id FROM kept");
        cluster.settle(0);
    }

    /** Repeated ids leave a gap. */
    private void write(int... ids) {
        for (int id : ids) {
            cluster.append("kept", 0, Utils.utf8("k" + id), Utils.utf8("{\"id\":" + id + "}"));
        }
        cluster.compact("kept");
        cluster.endEpoch(List.of("kept"));
    }

    @Test
    void aViewThatWasAwayForTooLongStopsAtAGapAlsoBeforeARecentRecord() {
        cluster.advanceClock(Topics.TOMBSTONE_MILLIS + 1);
        write(2, 2, 2);
        for (int start = 0; start < 2; start++) {
            assertThatThrownBy(() -> cluster.settle(0)).hasMessageContaining("keeps tombstones");
            assertThat(cluster.rows("v")).containsExactly("1");
            cluster.restart();
        }
    }

    @Test
    void aViewThatReturnsInTimeContinues() {
        write(2, 2, 2);
        cluster.advanceClock(Topics.TOMBSTONE_MILLIS - 1000);
        cluster.restart();
        cluster.settle(0);
        assertThat(cluster.rows("v")).containsExactly("1", "2");
    }

    @Test
    void aViewThatHasMissedNothingContinuesAfterAnyTime() {
        write(2, 3);
        cluster.advanceClock(10 * Topics.TOMBSTONE_MILLIS);
        cluster.restart();
        cluster.settle(0);
        assertThat(cluster.rows("v")).containsExactly("1", "2", "3");
    }

    @Test
    void anIdleViewIsNotAwayAndANewOneHasNothingToMiss() {
        cluster.advanceClock(2 * Topics.TOMBSTONE_MILLIS);
        cluster.settle(0);
        cluster.restart();
        write(2, 2, 2);
        cluster.settle(0);
        assertThat(cluster.rows("v")).containsExactly("1", "2");

        cluster.advanceClock(2 * Topics.TOMBSTONE_MILLIS);
        cluster.execute("CREATE MATERIALIZED VIEW later AS SELECT id FROM kept");
        cluster.settle(0);
        assertThat(cluster.rows("later")).containsExactly("1", "2");
    }
}
