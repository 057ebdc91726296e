package io.millrace.streams.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.api.log.LogSlice;
import io.millrace.streams.flow.CommittedRecords;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;

class CommittedRecordsTest {

    private static List<Long> times(Iterator<Record> records) {
        List<Long> times = new ArrayList<>();
        records.forEachRemaining(record -> times.add(record.timestamp()));
        return times;
    }

    /** As the broker does with a topic of {@code LogAppendTime}. */
    private static LogSlice stamped(Compression compression) {
        MemoryRecords records = MemoryRecords.withRecords(5, compression, new SimpleRecord(7, null, new byte[1]), new SimpleRecord(3, null, new byte[1]));
        records.batches().forEach(batch -> batch.setMaxTimestamp(TimestampType.LOG_APPEND_TIME, 1_000));
        return new LogSlice(records.buffer().asReadOnlyBuffer(), 7, 7, List.of());
    }

    @Test
    void stateKeepsTheTimesOfItsEventsAlthoughTheTopicHadItsOwn() {
        for (Compression compression : List.of(Compression.NONE, Compression.gzip().build())) {
            assertThat(times(new CommittedRecords(stamped(compression)))).containsExactly(1_000L, 1_000L);
            assertThat(times(CommittedRecords.asSent(stamped(compression)))).containsExactly(7L, 3L);
        }
    }
}
