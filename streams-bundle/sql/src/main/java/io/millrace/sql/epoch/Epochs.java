package io.millrace.sql.epoch;

import java.util.Iterator;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.common.record.internal.Record;

/** What the tasks of views need of the epoch log and of the topics that it describes. Thread-safe. */
public interface Epochs {

    Timeline timeline();

    /** Returns the timeline with every record that any node has appended. */
    default Timeline syncedTimeline() {
        return timeline();
    }

    /** Returns the id under which the timeline knows a topic. */
    String id(String topic);

    /** Appends a record unless it is the last of its key. It does not wait, and the record may be lost. */
    void offer(EpochRecord record);

    /** Ends an epoch if the topic is that of a table. Its writer may have crashed, or be a plain producer. */
    void requestEpoch(String topic);

    /** Returns the high watermarks. */
    List<Long> ends(String topic);

    /** Whether the partition's log ends before the offset. */
    boolean endsBefore(String topic, int partition, long offset);

    /** Whether the topic lacks records of the last result that this revision of a view has written to it. */
    default boolean hasLostResult(String topic, int revision) {
        List<Long> ends = timeline()
                .newest(id(topic))
                .filter(result -> result.revision() == revision)
                .map(EpochRecord.Result::ends)
                .orElse(List.of());
        return IntStream.range(0, ends.size()).anyMatch(partition -> endsBefore(topic, partition, ends.get(partition)));
    }

    /** Reads all committed records. */
    Iterator<Record> read(String topic);

    /** Whether a record of this age may have made compaction remove earlier ones. */
    boolean mayBeCompacted(String topic, long ageMillis);
}
