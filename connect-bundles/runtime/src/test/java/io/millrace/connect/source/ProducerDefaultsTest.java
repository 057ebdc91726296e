package io.millrace.connect.source;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.apache.kafka.connect.source.SourceTask;
import org.junit.jupiter.api.Test;

class ProducerDefaultsTest {

    public static final class LargeBatchTask {
        public static int producerBatchSize() {
            return 100_000;
        }
    }

    public static final class MistakenTask {
        public static String producerBatchSize() {
            return "large";
        }
    }

    @Test
    void onlyATaskThatDeclaresABatchSizeGetsIt() {
        assertThat(ProducerDefaults.of(LargeBatchTask.class)).containsEntry("batch.size", 100_000);
        assertThat(ProducerDefaults.of(SourceTask.class)).doesNotContainKey("batch.size");
    }

    @Test
    void aWrongSignatureIsReportedWithTheCorrectOne() {
        assertThatThrownBy(() -> ProducerDefaults.of(MistakenTask.class))
                .hasMessageContainingAll("Mistaken", "public static int producerBatchSize()");
    }

    public static final class LargeRecordTask {
        public static int largestRecordBytes() {
            return 5_000_000;
        }
    }

    @Test
    void onlyATaskThatDeclaresLargeRecordsMaySendThem() {
        assertThat(ProducerDefaults.of(LargeRecordTask.class)).containsEntry("max.request.size", 5_000_000);
        assertThat(ProducerDefaults.of(LargeBatchTask.class)).doesNotContainKey("max.request.size");
    }
}
