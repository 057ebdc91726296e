package io.millrace.sql.metastore;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.sql.catalog.Cancellation;
import io.millrace.sql.dataflow.StoredJson;
import io.millrace.sql.format.RecordField;
import io.millrace.sql.plan.Exprs;
import io.millrace.sql.platform.Node;
import io.millrace.sql.platform.PartitionReader;
import io.millrace.sql.platform.SerialWriter;
import io.millrace.sql.platform.Topics;
import io.millrace.sql.type.Bytes;
import io.millrace.sql.type.RelationName;
import io.millrace.sql.type.SqlException;
import io.millrace.sql.type.SqlState;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** The catalog in a compacted topic, which the first statement that creates an object creates. Thread-safe. */
public final class CatalogTopic implements AutoCloseable {

    public static final String NAME = "_sql_catalog";
    private static final int MAX_ENTRY_BYTES = 900_000;
    private static final long SHARED_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final ScopedValue<SharedRead> SHARED = ScopedValue.newInstance();

    private static final class SharedRead {
        Catalog catalog;
        long readAt;
    }

    /** @param parsed the entries by their stored value, so that a change does not parse the others again */
    private record Snapshot(String topicId, long end, Catalog catalog, Map<Bytes, CatalogEntry> parsed) {}

    /** @param entry null to remove the object */
    public record Change(RelationName name, CatalogEntry entry) {

        public static Change put(CatalogEntry entry) {
            return new Change(entry.name(), entry);
        }
    }

    private final Node node;
    private final Topics topics;
    private final SerialWriter writer;
    private volatile Snapshot snapshot = new Snapshot("", 0, Catalog.EMPTY, Map.of());

    public CatalogTopic(Node node) {
        this.node = node;
        this.topics = new Topics(node);
        this.writer = new SerialWriter(node, NAME);
    }

    /** Lets the steps of a short query share one read, which may be a request to another node. */
    public <T> T sharingReads(Supplier<T> query) {
        return ScopedValue.where(SHARED, new SharedRead()).call(query::get);
    }

    /** Returns the catalog with every change that any node has committed; see also {@link #sharingReads}. */
    public Catalog read() {
        if (!SHARED.isBound()) {
            return readLatest();
        }
        SharedRead shared = SHARED.get();
        if (shared.catalog == null || System.nanoTime() - shared.readAt > SHARED_NANOS) {
            shared.catalog = readLatest();
            shared.readAt = System.nanoTime();
        }
        return shared.catalog;
    }

    private Catalog readLatest() {
        Optional<String> topicId = topics.id(NAME).or(() -> topics.latestId(NAME));
        if (topicId.isEmpty()) {
            return Catalog.EMPTY;
        }
        PartitionReader reader = new PartitionReader(topics.reader(NAME, 0), 0);
        long end = reader.highWatermark();
        Snapshot known = snapshot;
        if (known.topicId.equals(topicId.get()) && known.end == end) {
            return known.catalog;
        }
        // The statement behind the change may have created or deleted topics, on any node.
        node.logs().invalidateMetadata();
        // From the start, because compaction may have removed tombstones since the last read.
        Map<Bytes, byte[]> latest = new HashMap<>();
        reader.forEach(
                end,
                record -> latest.put(new Bytes(RecordField.bytes(record.key())), RecordField.bytes(record.value())));
        Map<Bytes, CatalogEntry> parsed = new HashMap<>();
        latest.values().stream()
                .filter(Objects::nonNull)
                .map(Bytes::new)
                .forEach(value ->
                        parsed.put(value, known.parsed.containsKey(value) ? known.parsed.get(value) : parse(value)));
        Catalog catalog = new Catalog(
                parsed.values().stream().collect(Collectors.toUnmodifiableMap(CatalogEntry::name, entry -> entry)));
        snapshot = new Snapshot(topicId.get(), end, catalog, parsed);
        return catalog;
    }

    private static CatalogEntry parse(Bytes value) {
        try {
            return StoredJson.read(new String(value.value(), UTF_8), CatalogEntry.class);
        } catch (IllegalArgumentException e) {
            throw new SqlException(
                    SqlState.DATA_CORRUPTED,
                    "topic " + NAME + " has a damaged record, or one of a later release: " + e.getMessage(),
                    e);
        }
    }

    /** Commits the changes that the decision makes on the current catalog, unless another node changes it meanwhile. */
    public void update(Function<Catalog, List<Change>> decision) {
        if (!topics.exists(NAME)) {
            topics.create(NAME, 1, Topics.METADATA);
        }
        writer.write(new Cancellation(), () -> Exprs.map(decision.apply(readLatest()), CatalogTopic::encode));
    }

    private static SerialWriter.Write encode(Change change) {
        byte[] value =
                change.entry == null ? null : StoredJson.write(change.entry).getBytes(UTF_8);
        if (value != null && value.length > MAX_ENTRY_BYTES) {
            throw SqlState.PROGRAM_LIMIT_EXCEEDED.error("the definition of " + change.entry.describe() + " exceeds "
                    + MAX_ENTRY_BYTES + " bytes; use fewer tables or a smaller query");
        }
        return new SerialWriter.Write(
                StoredJson.write(List.of(change.name.schema(), change.name.name()))
                        .getBytes(UTF_8),
                value);
    }

    @Override
    public void close() {
        writer.close();
    }
}
