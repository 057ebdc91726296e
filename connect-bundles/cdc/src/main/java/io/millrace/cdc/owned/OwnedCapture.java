package io.millrace.cdc.owned;

import io.millrace.api.capture.CaptureOwner;
import io.millrace.cdc.SnapshotWarnings;
import io.millrace.database.event.ColumnHeader;
import io.millrace.database.plugin.Cluster;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.errors.RetriableException;
import org.apache.kafka.connect.source.SourceRecord;

/**
 * Tells the SQL source that owns a connector where its transactions end. After a snapshot or a reconnect, the stream may
 * repeat changes that the topics already have, so nothing counts until it passes a position that is taken afterwards.
 */
public final class OwnedCapture implements AutoCloseable {

    private static final Pattern OWNED_NAME = Pattern.compile("sql-\\w+-[0-9a-f]{8}");
    private static final Pattern FOLLOWED =
            Pattern.compile("the server logs no deletes|were logged as a statement|^" + SnapshotWarnings.PREFIX);
    private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long MARK_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
    /** After a call has waited for a lock, the task reads for this multiple of that time before it tries again. */
    private static final int READING_PER_WAIT = 4;

    private static final long MAX_POSTPONED_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final String POSITION = "lsn";
    private static final Struct END = new Struct(SchemaBuilder.struct()
                    .name("io.millrace.TransactionEnd")
                    .field("status", Schema.STRING_SCHEMA)
                    .build())
            .put("status", "END");
    private static final long UNKNOWN = Long.MAX_VALUE;

    private final CaptureOwner.Session session;
    private final String transactionTopic;
    private final KeylessTables keyless;
    private final boolean isPostgres;
    private final Set<String> snapshots;
    private final Map<String, String> routes;
    private final Map<String, Long> covered;
    private final ReusedOffsets reusedOffsets;
    private final Boundaries boundaries = new Boundaries();
    private final Queue<Map.Entry<String, List<String>>> newFields = new ConcurrentLinkedQueue<>();
    // Of the polling thread.
    private final Map<String, Schema> schemas = new HashMap<>();
    private long required = UNKNOWN;
    private boolean passed;
    /** The position of the last end of a transaction; -1 if a row has followed. */
    private long lastEnd = -1;

    private long markedNanos = System.nanoTime() - MARK_NANOS;

    private volatile long reportedNanos = System.nanoTime();
    private volatile long postponedUntilNanos = System.nanoTime();
    private volatile boolean outdated;
    private volatile boolean hasRelationMessages;

    OwnedCapture(CaptureOwner.Session session, Map<String, String> config, boolean isPostgres) {
        this.isPostgres = isPostgres;
        this.snapshots = session.snapshots();
        this.routes = ColumnHeader.parse(session.settings().getOrDefault(CaptureOwner.ROUTES, ""));
        this.covered = session.snapshotPositions();
        this.reusedOffsets = new ReusedOffsets(session.endOffsets());
        this.session = session;
        this.transactionTopic = transactionTopic(config);
        this.keyless = new KeylessTables(config.get("name"), session);
    }

    /**
     * @param isPostgres its log lacks DDL, so only the fields of events show it
     * @return null if no source owns the connector
     */
    public static OwnedCapture open(Map<String, String> config, boolean hasOffset, boolean isPostgres) {
        if (!OWNED_NAME.matcher(config.getOrDefault("name", "")).matches()) {
            return null;
        }
        CaptureOwner owner = Cluster.ask(CaptureOwner.class, service -> service, null);
        if (owner == null) {
            throw new RetriableException("the SQL service has not started");
        }
        return retriable(() -> owner.open(config, hasOffset))
                .map(session -> new OwnedCapture(session, config, isPostgres))
                .orElse(null);
    }

    private static String transactionTopic(Map<String, String> config) {
        return config.get("topic.prefix") + ".transaction";
    }

    /** Returns a record like that of Debezium's PostgreSQL connector, which says that no transaction is open at a position. */
    public static SourceRecord endOfTransaction(Map<String, String> config, long position) {
        return new SourceRecord(Map.of(), Map.of(POSITION, position), transactionTopic(config), END.schema(), END);
    }

    private static <T> T retriable(Supplier<T> call) {
        try {
            return call.get();
        } catch (RuntimeException e) {
            throw new RetriableException(e.getMessage(), e);
        }
    }

    /**
     * Returns empty if the database's catalog is locked, or was a moment ago. Waiting could deadlock: a VACUUM FULL that
     * wants the lock waits for the snapshot, which waits for this task to take its rows.
     */
    private <T> Optional<T> unlessLocked(Supplier<T> call) {
        long start = System.nanoTime();
        try {
            return start - postponedUntilNanos < 0 ? Optional.empty() : Optional.of(call.get());
        } catch (CaptureOwner.BusyException _) {
            long now = System.nanoTime();
            postponedUntilNanos = now + Math.min(READING_PER_WAIT * (now - start), MAX_POSTPONED_NANOS);
            return Optional.empty();
        }
    }

    public Map<String, String> settings(Map<String, String> config) {
        Map<String, String> settings = new HashMap<>(config);
        settings.putAll(session.settings());
        return settings;
    }

    /** Makes Debezium's PostgreSQL connector send a record at each commit. */
    public static Map<String, String> withTransactions(Map<String, String> settings) {
        settings.put("provide.transaction.metadata", "true");
        return settings;
    }

    /** Whether the owner wants a snapshot of the table that has this topic under its present name. */
    public Predicate<String> snapshots() {
        return topic -> snapshots.contains(routes.getOrDefault(topic, topic));
    }

    /** Leaves out the warnings about changes without events, which the owner follows or reports itself. */
    public static List<String> relevant(OwnedCapture owner, List<String> warnings) {
        return warnings.stream()
                .filter(warning -> owner == null || !FOLLOWED.matcher(warning).find())
                .toList();
    }

    /** Whether the task must begin again, with a new instance. */
    public boolean isOutdated() {
        return outdated;
    }

    /** Makes the owner read the catalog before the next epoch. Thread-safe. */
    public void redefined(String topic) {
        newFields.add(Map.entry(topic, List.of()));
    }

    /** Thread-safe. */
    public void received(CaptureOwner.RelationMessage message) {
        session.received(message);
        // So that the owner is called before the task begins again, too.
        hasRelationMessages = true;
    }

    /** Says that a table's rows may have changed without events. Thread-safe. */
    public void altered(String topic, long position) {
        // A stream can resume before a statement that it has reported.
        if (position >= covered.getOrDefault(topic, Long.MAX_VALUE)) {
            invalidate(topic);
        }
    }

    /** @param topic that of the table under its present name. Thread-safe. */
    public void requestSnapshot(String topic) {
        invalidate(routes.getOrDefault(topic, topic));
    }

    private void invalidate(String topic) {
        // The owner answers unknown fields with a snapshot.
        newFields.add(Map.entry(topic, List.of("")));
    }

    public boolean isAllCommitted() {
        return boundaries.isAllCommitted();
    }

    /** Returns the settings for the snapshot that the owner wants; empty if it wants none. */
    public Optional<Map<String, String>> snapshotSettings(Map<String, String> config) {
        Map<String, String> settings = new HashMap<>(config);
        settings.putAll(session.settings(snapshots));
        return snapshots.isEmpty() ? Optional.empty() : Optional.of(settings);
    }

    /** The stream may now repeat changes. */
    public void interrupted() {
        required = UNKNOWN;
        passed = false;
        lastEnd = -1;
    }

    /** Called before each poll while changes are streamed. */
    public void beforePoll() {
        long now = System.nanoTime();
        // A mark is lost if it precedes the replication slot.
        if (!passed && now - markedNanos > MARK_NANOS) {
            markedNanos = now;
            required = Math.min(
                    required, retriable(() -> unlessLocked(session::mark)).orElse(UNKNOWN));
            passed = lastEnd >= required;
            if (passed) {
                boundaries.end(lastEnd);
            }
        }
        if (boundaries.isAllCommitted() && (boundaries.hasNew() || now - reportedNanos > IDLE_NANOS)) {
            retriable(this::report);
        }
    }

    /** Returns the records as they would be without transaction metadata. All of them must be committed. */
    public List<SourceRecord> polled(List<SourceRecord> records) {
        List<SourceRecord> kept = new ArrayList<>(records.size());
        int written = 0;
        int beforeEnd = 0;
        long end = UNKNOWN;
        for (SourceRecord record : records) {
            if (!transactionTopic.equals(record.topic())) {
                kept.add(record);
                written += record.topic() == null ? 0 : 1;
                inspect(record);
            } else if ("END".equals(((Struct) record.value()).get("status"))) {
                lastEnd = ((Number) record.sourceOffset().get(POSITION)).longValue();
                if (lastEnd >= required) {
                    passed = true;
                    end = lastEnd;
                    beforeEnd = written;
                }
            }
        }
        boundaries.polled(beforeEnd);
        if (end != UNKNOWN) {
            boundaries.end(end);
        }
        boundaries.polled(written - beforeEnd);
        return kept;
    }

    private void inspect(SourceRecord record) {
        if (!(record.value() instanceof Struct event) || event.schema().field("after") == null) {
            return;
        }
        event.put("transaction", null);
        if (isPostgres
                && "r".equals(event.get("op"))
                && "incremental".equals(event.getStruct("source").get("snapshot"))) {
            // Such a row can be ahead of the stream. It is for other consumers; the owner takes its own snapshots.
            record.headers().addBoolean(CaptureOwner.REDUNDANT, true);
            return;
        }
        lastEnd = -1;
        if (!keyless.inspect(record, event, passed)) {
            invalidate(record.topic());
        }
        if ("r".equals(event.get("op"))) {
            interrupted();
        }
        if (isPostgres && !event.schema().equals(schemas.put(record.topic(), event.schema()))) {
            newFields.add(Map.entry(
                    record.topic(),
                    event.schema().field("after").schema().fields().stream()
                            .map(Field::name)
                            .toList()));
        }
    }

    public void committed(SourceRecord record, RecordMetadata metadata) {
        if (metadata != null && reusedOffsets.isReused(metadata)) {
            invalidate(metadata.topic());
        }
        if (record.topic() != null) {
            boundaries.committed(metadata);
        }
    }

    /** Called while the task has no open Kafka transaction. Returns {@link #isOutdated}. */
    public synchronized boolean report() {
        CaptureOwner.Boundary boundary = boundaries.take();
        if (boundary != null || !newFields.isEmpty() || System.nanoTime() - reportedNanos > IDLE_NANOS) {
            reportedNanos = System.nanoTime();
            // A postponed boundary is taken again, unless a later one replaces it.
            outdated |= unlessLocked(() -> tell(boundary)).orElse(false);
        }
        return outdated;
    }

    /** Called before the task begins again, once it holds no locks, so that no request for a snapshot is lost. */
    public synchronized void reportRemaining() {
        if (hasRelationMessages || !newFields.isEmpty()) {
            retriable(() -> tell(null));
        }
    }

    private boolean tell(CaptureOwner.Boundary boundary) {
        List<Map.Entry<String, List<String>>> fields = List.copyOf(newFields);
        boolean needsNewSession = session.committed(
                fields.stream()
                        .collect(Collectors.groupingBy(
                                Map.Entry::getKey, Collectors.mapping(Map.Entry::getValue, Collectors.toSet()))),
                boundary);
        fields.forEach(_ -> newFields.remove());
        return needsNewSession;
    }

    @Override
    public void close() {
        session.close();
        keyless.close();
    }
}
