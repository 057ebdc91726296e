package io.millrace.hosted.rows;

import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.Grouped;
import org.apache.kafka.streams.kstream.KTable;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.kstream.Named;
import org.apache.kafka.streams.kstream.Repartitioned;
import org.apache.kafka.streams.state.KeyValueStore;

/**
 * Reads captured tables as Java records, and writes records for the JDBC sink.
 *
 * <p>A record component may be a {@code boolean}, {@code short}, {@code int}, {@code long}, {@code float} or
 * {@code double}, one of their wrappers, a {@code BigDecimal}, {@code String}, {@code byte[]}, {@code UUID},
 * {@code Instant}, {@code LocalDateTime}, {@code LocalDate}, {@code LocalTime} or an enum. The component
 * {@code placedAt} corresponds to the column {@code placed_at}.
 *
 * <p>Every method throws {@link IllegalArgumentException} for an unsupported type. The serdes are thread-safe, map null
 * to null, and throw {@link org.apache.kafka.common.errors.SerializationException} for data that does not fit.
 */
public final class Rows {

    private Rows() {}

    /**
     * Reads a topic of Debezium change events, in JSON with schemas, as the current rows of its table. Delete events
     * and tombstones remove a row. A large value that an update event omits keeps its previous value. A topic of plain
     * rows with schemas works as well.
     *
     * <p>The table is repartitioned by the keys of {@link #serde}, so that it can be joined with any number of
     * partitions. Its store and its repartition topic are named after the topic. The store has no cache, so every
     * change is forwarded.
     *
     * @param keyType the type of the primary key column, or a record with a component for each key column
     * @param rowType a record with the columns to read; a {@code List} component reads a one-dimensional array
     */
    public static <K, V extends Record> KTable<K, V> table(
            StreamsBuilder builder, String topic, Class<K> keyType, Class<V> rowType) {
        RecordType row = RecordType.of(rowType);
        Serde<K> keys = serde(keyType);
        Serde<RowChange> changes = RowChange.serde(row);
        Serde<K> capturedKeys = Serdes.serdeFrom(keys.serializer(), new CapturedKeyDeserializer<>(keyType));
        Serde<RowChange> capturedChanges = Serdes.serdeFrom(changes.serializer(), new ChangeEventDeserializer(row));
        // The connector partitions by its own key bytes, which include the table's name, so no two tables would match.
        return builder.stream(
                        topic, Consumed.with(capturedKeys, capturedChanges).withName(topic + "-events"))
                .repartition(Repartitioned.with(keys, changes).withName(topic))
                .groupByKey(Grouped.with(keys, changes))
                .aggregate(
                        () -> null,
                        (_, change, previous) -> rowType.cast(change.applyTo(previous, row, topic)),
                        Named.as(topic + "-rows"),
                        // A cache hides a row that is inserted and deleted between two flushes. A foreign-key join
                        // sees that row, drops the response to an earlier deletion as outdated, and keeps its result.
                        store(topic, keyType, rowType).withCachingDisabled());
    }

    /**
     * Returns a serde for keys and values inside a job: in repartition topics, stores and joins. The format is JSON
     * without a schema. Equal values have equal bytes; as in {@code BigDecimal.equals}, 1.0 differs from 1.00.
     *
     * <p>Stored data survives changes to a record: a removed component is ignored, and an added one is null. Any change
     * to a record that is used as a key changes the key's bytes.
     *
     * @param type a record or one of the component types; records may also contain records and lists
     */
    public static <T> Serde<T> serde(Class<T> type) {
        ValueType valueType = ValueType.of(type);
        return Serdes.serdeFrom(
                (topic, value) -> value == null ? null : JsonBytes.write(topic, out -> valueType.write(out, value)),
                (topic, bytes) -> bytes == null ? null : cast(JsonBytes.read(topic, bytes, 0, valueType::read)));
    }

    /** Describes a named store that uses {@link #serde} for its keys and values. */
    public static <K, V> Materialized<K, V, KeyValueStore<Bytes, byte[]>> store(
            String name, Class<K> keyType, Class<V> valueType) {
        return Materialized.<K, V, KeyValueStore<Bytes, byte[]>>as(name)
                .withKeySerde(serde(keyType))
                .withValueSerde(serde(valueType));
    }

    /**
     * Returns a serde for the keys or values of a topic that a sink connector reads. The format is that of Kafka
     * Connect's {@code JsonConverter} with schemas, from which the JDBC sink derives its column types.
     * {@code LocalDateTime} and {@code LocalTime} are truncated to microseconds.
     */
    public static <T extends Record> Serde<T> sinkSerde(Class<T> type) {
        RecordType row = RecordType.of(type);
        return Serdes.serdeFrom(new SinkRowSerializer<T>(row), new SinkRowDeserializer<>(type, row));
    }

    /** Unlike {@link Class#cast}, this accepts a wrapper for a primitive class such as {@code long.class}. */
    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"}) // The value was read as the caller's type.
    static <T> T cast(Object value) {
        return (T) value;
    }
}
