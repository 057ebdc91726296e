package io.millrace.streams.job;

import static io.millrace.api.log.LogReader.Isolation.READ_COMMITTED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.api.log.LogReader;
import io.millrace.api.log.LogSlice;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class TopicIdReaderTest {

    private String topicId = "old";

    /** The topic is recreated during the first call that passes offset 0. */
    private final class RecreatedLog implements LogReader {

        @Override
        public long startOffset() {
            topicId = "new";
            return 5;
        }

        @Override
        public long endOffset(Isolation isolation) {
            return 10;
        }

        @Override
        public LogSlice read(long offset, int maxBytes, Isolation isolation) {
            topicId = offset > 0 ? "new" : topicId;
            return new LogSlice(ByteBuffer.allocate(0), offset + 1, 10, List.of());
        }

        @Override
        public boolean awaitBeyond(long offset, Isolation isolation, Duration timeout) {
            return true;
        }
    }

    private final LogReader reader = new TopicIdReader(new RecreatedLog(), "orders", "old", _ -> Optional.of(topicId));

    @Test
    void theRecordsOfATopicThatIsRecreatedDuringAReadAreNotReturned() {
        assertThat(reader.read(0, 1024, READ_COMMITTED).nextOffset()).isOne();
        assertThatThrownBy(() -> reader.read(1, 1024, READ_COMMITTED)).hasMessage("topic orders was deleted");
    }

    /** A job would report the offsets before it as lost to retention. */
    @Test
    void theStartOffsetOfARecreatedTopicIsNotReturned() {
        assertThatThrownBy(reader::startOffset).hasMessage("topic orders was deleted");
    }
}
