package io.millrace.jdbc.sink;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.connect.sink.SinkRecord;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A connector's offset for each partition, stored in a table of the target database. A batch's rows and its offsets are
 * committed together, so redelivered records are written only once. A partition belongs to the task that claimed it
 * last. This fences a zombie task: it no longer finds its id in the row and rolls back. Not thread-safe.
 */
final class SinkOffsetStore {

    private static final Logger LOG = LoggerFactory.getLogger(SinkOffsetStore.class);
    private static final List<String> KEY = List.of("connector", "topic_id", "kafka_partition");

    private final String connector;
    private final String taskId = UUID.randomUUID().toString();
    private final UnaryOperator<String> topicIds;
    private final OffsetsTable table;
    private final Map<TopicPartition, ClaimedPartition> claimed = new HashMap<>();

    /** The state of a partition that this task has claimed. */
    private static final class ClaimedPartition {

        private final String topicId;
        private long next;

        ClaimedPartition(String topicId, long next) {
            this.topicId = topicId;
            this.next = next;
        }
    }

    /** @param topicIds maps a topic name to an id that changes when the topic is recreated */
    SinkOffsetStore(String connector, OffsetsTable table, UnaryOperator<String> topicIds) {
        this.connector = connector;
        this.table = table;
        this.topicIds = topicIds;
    }

    /** Returns the table's definition: the PostgreSQL type of each column. */
    static Map<String, String> columns() {
        Map<String, String> columns = new LinkedHashMap<>();
        columns.put("connector", "text");
        columns.put("topic_id", "text");
        columns.put("kafka_partition", "integer");
        columns.put("topic", "text");
        columns.put("next_offset", "bigint");
        columns.put("task", "text");
        return columns;
    }

    static List<String> key() {
        return KEY;
    }

    /** Drops the cached offsets after a commit failed or is in doubt. The next batch reloads them. */
    void clear() {
        claimed.clear();
    }

    /** Drops the cached offsets of partitions that were assigned or revoked. */
    void invalidate(Collection<TopicPartition> partitions) {
        claimed.keySet().removeAll(partitions);
    }

    /**
     * The records that have not been written yet.
     *
     * @param nextOffsets the offset after the records, per partition
     */
    record Unwritten(Collection<SinkRecord> records, Map<TopicPartition, Long> nextOffsets) {}

    /** Filters out the records that the database already has. */
    Unwritten unwritten(Session session, Collection<SinkRecord> records) throws SQLException {
        List<SinkRecord> remaining = null;
        Map<TopicPartition, Long> nextOffsets = new HashMap<>();
        TopicPartition partition = null;
        long next = 0;
        int index = 0;
        for (SinkRecord record : records) {
            if (partition == null
                    || record.originalKafkaPartition() != partition.partition()
                    || !record.originalTopic().equals(partition.topic())) {
                if (partition != null) {
                    nextOffsets.put(partition, next);
                }
                partition = new TopicPartition(record.originalTopic(), record.originalKafkaPartition());
                Long reached = nextOffsets.get(partition);
                next = reached == null ? next(session, partition, record.originalKafkaOffset()) : reached;
            }
            long offset = record.originalKafkaOffset();
            if (offset >= next) {
                next = offset + 1;
                if (remaining != null) {
                    remaining.add(record);
                }
            } else if (remaining == null) {
                remaining = new ArrayList<>(records.stream().limit(index).toList());
            }
            index++;
        }
        if (partition != null) {
            nextOffsets.put(partition, next);
        }
        return new Unwritten(remaining == null ? records : remaining, nextOffsets);
    }

    private long next(Session session, TopicPartition partition, long offset) throws SQLException {
        ClaimedPartition state = claimed.get(partition);
        // An offset below the next one means either a redelivered record or a recreated topic.
        if (state == null || offset < state.next && !state.topicId.equals(topicIds.apply(partition.topic()))) {
            String topicId = topicIds.apply(partition.topic());
            state = new ClaimedPartition(topicId, claim(session.connection(), partition, topicId));
            claimed.put(partition, state);
            if (offset < state.next) {
                LOG.info(
                        "connector {}: the database already has the records of {} up to offset {}; skipping"
                                + " redelivered records from offset {}",
                        connector,
                        partition,
                        state.next - 1,
                        offset);
            }
        }
        return state.next;
    }

    /** Claims the partition's row, waiting for another task's open transaction on it. Returns the next offset. */
    private long claim(Connection connection, TopicPartition partition, String topicId) throws SQLException {
        if (executeUpdate(
                        connection,
                        "UPDATE " + table.name() + " SET " + table.column("task") + " = ? WHERE " + table.key(),
                        taskId,
                        connector,
                        topicId,
                        partition.partition())
                == 0) {
            executeUpdate(
                    connection,
                    "INSERT INTO " + table.name() + " ("
                            + table.columns("task", "connector", "topic_id", "kafka_partition", "topic", "next_offset")
                            + ") VALUES (?, ?, ?, ?, ?, ?)",
                    taskId,
                    connector,
                    topicId,
                    partition.partition(),
                    partition.topic(),
                    0L);
        }
        try (PreparedStatement query = connection.prepareStatement(
                "SELECT " + table.column("next_offset") + " FROM " + table.name() + " WHERE " + table.key())) {
            bind(query, connector, topicId, partition.partition());
            try (ResultSet row = query.executeQuery()) {
                long next = row.next() ? row.getLong(1) : 0;
                connection.commit();
                return next;
            }
        }
    }

    /**
     * Stores the next offsets in the transaction that wrote the rows. May run on another thread, but not concurrently.
     *
     * @throws SQLException if another task has claimed a partition
     */
    void store(Connection connection, Map<TopicPartition, Long> nextOffsets) throws SQLException {
        String sql = "UPDATE " + table.name() + " SET " + table.column("next_offset") + " = ? WHERE " + table.key()
                + " AND " + table.column("task") + " = ?";
        try (PreparedStatement update = connection.prepareStatement(sql)) {
            for (Map.Entry<TopicPartition, Long> entry : nextOffsets.entrySet()) {
                TopicPartition partition = entry.getKey();
                ClaimedPartition state = claimed.get(partition);
                if (state == null || entry.getValue() != state.next) {
                    bind(
                            update,
                            entry.getValue(),
                            connector,
                            state == null ? "" : state.topicId,
                            partition.partition(),
                            taskId);
                    if (update.executeUpdate() == 0) {
                        throw new SQLException("partition " + partition + " was claimed by another task of connector "
                                + connector + ", or its offsets were reset; " + "the batch was not written");
                    }
                }
            }
        }
    }

    /** Updates the cache after the transaction with these offsets has committed. */
    void onCommitted(Map<TopicPartition, Long> nextOffsets) {
        nextOffsets.forEach((partition, next) -> {
            ClaimedPartition state = claimed.get(partition);
            if (state != null) {
                state.next = next;
            }
        });
    }

    private static int executeUpdate(Connection connection, String sql, Object... parameters) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            bind(statement, parameters);
            return statement.executeUpdate();
        }
    }

    private static void bind(PreparedStatement statement, Object... parameters) throws SQLException {
        for (int i = 0; i < parameters.length; i++) {
            statement.setObject(i + 1, parameters[i]);
        }
    }

    /**
     * Deletes the stored offsets, so that the connector resumes from its consumer group's offsets.
     *
     * @param partitions empty means all
     */
    static void reset(
            Connection connection, OffsetsTable table, String connector, Collection<TopicPartition> partitions)
            throws SQLException {
        String delete = "DELETE FROM " + table.name() + " WHERE " + table.column("connector") + " = ?";
        if (partitions.isEmpty()) {
            executeUpdate(connection, delete, connector);
        }
        for (TopicPartition partition : partitions) {
            executeUpdate(
                    connection,
                    delete + " AND " + table.column("topic") + " = ? AND " + table.column("kafka_partition") + " = ?",
                    connector,
                    partition.topic(),
                    partition.partition());
        }
        connection.commit();
    }
}
