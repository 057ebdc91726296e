package io.millrace.sql.epoch;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.millrace.sql.source.SourceTable;
import java.util.List;
import java.util.Map;

/** A record of the epoch log. Topics appear by their ids. The names of the records and of their components are stored. */
@JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, property = "type")
@JsonSubTypes({
    @JsonSubTypes.Type(EpochRecord.Commit.class),
    @JsonSubTypes.Type(EpochRecord.Result.class),
    @JsonSubTypes.Type(EpochRecord.Schema.class),
    @JsonSubTypes.Type(EpochRecord.Swap.class)
})
public sealed interface EpochRecord {

    /** Compaction keeps the last record of each key. */
    String key();

    /**
     * Ends an epoch, whose number is the record's offset.
     *
     * @param origin the id of a source or table
     * @param position in the log of a source's database; 0 for a table
     * @param ends the end offset of each of its topics after a whole transaction, or {@link #UNKNOWN}
     * @param problem for the status on all nodes; null if there is none
     */
    record Commit(String origin, long position, Map<String, Long> ends, String problem) implements EpochRecord {
        /** No offset of the topic has the table's state at this epoch. */
        public static final long UNKNOWN = -1;

        /** The position of a transaction that changes several tables. Its records precede its outcome. */
        public static final long SEVERAL_TABLES = -1;

        boolean isOfSeveralTables() {
            return position == SEVERAL_TABLES;
        }

        @Override
        public String key() {
            return origin;
        }
    }

    /**
     * A view has written its result for an epoch.
     *
     * @param revision that of the view's plan
     * @param roots the end offsets of the source and table topics that the result derives from
     * @param ends by partition
     */
    record Result(String topic, int revision, long epoch, Map<String, Long> roots, List<Long> ends)
            implements EpochRecord {
        @Override
        public String key() {
            return topic;
        }
    }

    /**
     * Ends the first epoch at which a view has a new query. The job of the old one can no longer write.
     *
     * @param readers the {@link Result#topic} of the view, and of all that derive from it
     */
    record Swap(String topic, int revision, List<String> readers) implements EpochRecord {
        public static String key(String topic) {
            return topic + "/swap";
        }

        @Override
        public String key() {
            return key(topic);
        }
    }

    /** The state of a source's table. It precedes the epochs that depend on it. */
    record Schema(String topic, SourceTable table) implements EpochRecord {
        @Override
        public String key() {
            return topic;
        }
    }
}
