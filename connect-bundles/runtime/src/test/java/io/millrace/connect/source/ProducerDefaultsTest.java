package io.millrace.connect.source;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.apache.kafka.connect.source.SourceTask;
import org.junit.jupiter.api.Test;

class ProducerDefaultsTest {

    public static final class Busy {
        public static int producerBatchSize() {
            return 100_000;
        }
    }

    public static final class Mistaken {
        public static String producerBatchSize() {
            return "large";
        }
    }

    @Test
    void onlyATaskThatAsksForThemGetsOtherBatches() {
        assertThat(ProducerDefaults.of(Busy.class)).containsEntry("batch.size", 100_000);
        assertThat(ProducerDefaults.of(SourceTask.class)).doesNotContainKey("batch.size");
    }

    @Test
    void aMethodOfAnotherFormIsNamedWithTheRightOne() {
        assertThatThrownBy(() -> ProducerDefaults.of(Mistaken.class)).hasMessageContainingAll("Mistaken", "public static int producerBatchSize()");
    }

    public static final class Rows {
        public static int largestRecordBytes() {
            return 5_000_000;
        }
    }

    @Test
    void onlyATaskThatDeclaresLargeRecordsMaySendThem() {
        assertThat(ProducerDefaults.of(Rows.class)).containsEntry("max.request.size", 5_000_000);
        assertThat(ProducerDefaults.of(Busy.class)).doesNotContainKey("max.request.size");
    }
}
