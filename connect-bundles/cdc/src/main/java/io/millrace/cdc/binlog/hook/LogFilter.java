package io.millrace.cdc.binlog.hook;

import com.github.shyiko.mysql.binlog.BinaryLogClient;
import com.github.shyiko.mysql.binlog.BinaryLogClient.EventListener;
import com.github.shyiko.mysql.binlog.event.DeleteRowsEventData;
import com.github.shyiko.mysql.binlog.event.Event;
import com.github.shyiko.mysql.binlog.event.EventData;
import com.github.shyiko.mysql.binlog.event.EventHeaderV4;
import com.github.shyiko.mysql.binlog.event.EventType;
import com.github.shyiko.mysql.binlog.event.MariadbGtidEventData;
import com.github.shyiko.mysql.binlog.event.QueryEventData;
import com.github.shyiko.mysql.binlog.event.TableMapEventData;
import com.github.shyiko.mysql.binlog.event.TransactionPayloadEventData;
import com.github.shyiko.mysql.binlog.event.UpdateRowsEventData;
import com.github.shyiko.mysql.binlog.event.WriteRowsEventData;
import com.github.shyiko.mysql.binlog.event.XAPrepareEventData;
import com.github.shyiko.mysql.binlog.event.deserialization.EventDeserializer;
import io.debezium.bean.StandardBeanNames;
import io.debezium.config.CommonConnectorConfig;
import io.debezium.connector.binlog.BinlogChangeRecordEmitter;
import io.debezium.connector.binlog.BinlogConnectorConfig;
import io.debezium.connector.binlog.BinlogPartition;
import io.debezium.connector.binlog.BinlogStreamingChangeEventSource;
import io.debezium.data.Envelope.Operation;
import io.debezium.pipeline.ChangeEventSourceCoordinator;
import io.debezium.pipeline.ErrorHandler;
import io.debezium.pipeline.EventDispatcher;
import io.debezium.pipeline.signal.SignalProcessor;
import io.debezium.pipeline.signal.SignalRecord;
import io.debezium.pipeline.spi.Offsets;
import io.debezium.relational.RelationalDatabaseSchema;
import io.debezium.relational.Table;
import io.debezium.relational.TableId;
import io.debezium.util.Clock;
import io.millrace.cdc.binlog.CaptureLink;
import io.millrace.cdc.binlog.Internals;
import io.millrace.cdc.stream.StreamSignals;
import io.millrace.database.statement.SqlStatement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.connect.errors.ConnectException;

/**
 * Sits between the binlog client and Debezium's listeners, and handles events that Debezium would silently skip. Also
 * turns any failure of the binlog thread into a task failure. Runs on the binlog thread.
 */
public final class LogFilter implements EventListener {

    private static final Pattern XA =
            Pattern.compile("XA (START|END|COMMIT|ROLLBACK) (\\S+).*", Pattern.CASE_INSENSITIVE | Pattern.DOTALL);
    private static final int MARIADB_STANDALONE = 1;
    private static final int MARIADB_DDL = 32;
    private static final int MARIADB_PREPARED_XA = 64;
    private static final int IGNORABLE = 0x80;

    private final List<EventListener> listeners = new ArrayList<>();
    private final EventDispatcher<BinlogPartition, TableId> dispatcher;
    private final BinlogStreamingChangeEventSource<?, ?> source;
    private final BinlogConnectorConfig config;
    private final ErrorHandler errors;
    private final SignalProcessor<?, ?> processor;
    private final StreamSignals signals;
    private final CaptureLink link;
    private final RelationalDatabaseSchema schema;
    private final TableStatements statements;
    private final TransactionEnds ends;
    private final XaTransactions xa = new XaTransactions();
    /** The current transaction's captured tables, and the system-versioned ones among them, by binlog table id. */
    private final Map<Long, TableId> tables = new HashMap<>();

    private final Set<Long> versioned = new HashSet<>();
    private boolean ddl;
    private boolean standalone;
    private boolean topicsUnchecked;

    @SuppressWarnings("unchecked") // The dispatcher of a binlog connector has these types.
    public LogFilter(
            EventDispatcher<?, ?> dispatcher,
            ChangeEventSourceCoordinator<?, ?> coordinator,
            BinlogStreamingChangeEventSource<?, ?> source,
            CommonConnectorConfig config) {
        this.dispatcher = (EventDispatcher<BinlogPartition, TableId>) dispatcher;
        this.source = source;
        this.config = (BinlogConnectorConfig) config;
        this.errors = coordinator.getErrorHandler();
        this.processor = coordinator.getSignalProcessor(null).orElseThrow();
        this.signals = processor.getSignalChannel(StreamSignals.class);
        this.link = SchemaHook.link(config);
        this.ends = new TransactionEnds(dispatcher, link);
        this.schema = config.getBeanRegistry()
                .lookupByName(StandardBeanNames.DATABASE_SCHEMA, RelationalDatabaseSchema.class);
        this.statements =
                new TableStatements(schema, this.config.getTableFilters().dataCollectionFilter(), link);
        try {
            if (dispatcher.getIncrementalSnapshotChangeEventSource() != null) {
                ExactSelect.installIn(dispatcher.getIncrementalSnapshotChangeEventSource(), this.config);
            }
        } catch (ReflectiveOperationException | LinkageError e) {
            link.warnings().add(Internals.unsupported("incremental snapshots may contain rounded FLOAT values", e));
        }
    }

    /** Replaces the client's listeners. Call when the client connects, after Debezium has registered its own. */
    public void replaceListeners(BinaryLogClient client) {
        for (EventListener listener : List.copyOf(client.getEventListeners())) {
            client.unregisterEventListener(listener);
            if (listener != this) {
                listeners.add(listener);
            }
        }
        client.registerEventListener(this);
    }

    @Override
    public void onEvent(Event event) {
        if (errors.getProducerThrowable() != null) {
            return;
        }
        try {
            handle(event, this::forward);
            if (errors.getProducerThrowable() == null) {
                requestResends();
                // After Debezium's listeners: a chunk is complete only when the next event shows no concurrent change.
                signals.process(processor);
                ends.after(event);
            }
        } catch (RuntimeException | Error e) {
            // The client would log an exception and continue; an Error would silently end its thread.
            errors.setProducerThrowable(e);
        }
    }

    private void forward(Event event) {
        for (EventListener listener : listeners) {
            listener.onEvent(event);
        }
    }

    private void handle(Event event, Consumer<Event> next) {
        EventData data = event.getData() instanceof EventDeserializer.EventDataWrapper wrapper
                ? wrapper.getInternal()
                : event.getData();
        switch (data) {
            case WriteRowsEventData rows -> rows(rows.getTableId(), event, next);
            case UpdateRowsEventData rows -> rows(rows.getTableId(), event, next);
            case DeleteRowsEventData rows -> rows(rows.getTableId(), event, next);
            case QueryEventData query -> {
                query(query, () -> next.accept(event));
                endStandaloneStatement();
            }
            case null, default -> {
                inspect(event, data);
                next.accept(event);
            }
        }
    }

    /**
     * MariaDB logs no commit after DDL. Debezium would go on counting heartbeats and rotations as events of an open
     * transaction, and skip that many real events after a restart.
     */
    private void endStandaloneStatement() {
        if (standalone && errors.getProducerThrowable() == null) {
            source.getOffsetContext().commitTransaction();
        }
        standalone = false;
    }

    private void inspect(Event event, EventData data) {
        switch (data) {
            case TableMapEventData map -> map(map);
            case MariadbGtidEventData gtid -> {
                begin((gtid.getFlags() & MARIADB_PREPARED_XA) != 0);
                ddl = (gtid.getFlags() & MARIADB_DDL) != 0;
                standalone = (gtid.getFlags() & MARIADB_STANDALONE) != 0;
            }
            case XAPrepareEventData prepare -> xa.prepare(prepare.isOnePhase());
            // Debezium decompresses the payload itself.
            case TransactionPayloadEventData payload ->
                payload.getUncompressedEvents().forEach(inner -> handle(inner, _ -> {}));
            case null, default -> requireReadable(event.getHeader());
        }
    }

    private void begin(boolean isXa) {
        tables.clear();
        versioned.clear();
        xa.begin(isXa);
    }

    private void map(TableMapEventData map) {
        TableId id = new TableId(map.getDatabase(), null, map.getTable());
        Table table = schema.tableFor(id);
        if (table == null) {
            return;
        }
        if (topicsUnchecked) {
            statements.requireDistinctTopics();
            topicsUnchecked = false;
        }
        tables.put(map.getTableId(), id);
        if (VersionedRows.describes(map, table.columns().size())) {
            versioned.add(map.getTableId());
        }
    }

    private void rows(long tableId, Event event, Consumer<Event> next) {
        TableId table = tables.get(tableId);
        for (Event rows : versioned.contains(tableId) ? VersionedRows.current(event) : List.of(event)) {
            if (table != null) {
                xa.rows(table, rows);
            }
            next.accept(rows);
        }
    }

    /** Both settings can change while the connector runs, and any session can set binlog_row_value_options. */
    private void requireReadable(EventHeaderV4 header) {
        EventType type = header.getEventType();
        boolean unknown = (type == null || type == EventType.UNKNOWN) && (header.getFlags() & IGNORABLE) == 0;
        if ((unknown || type == EventType.PARTIAL_UPDATE_ROWS_EVENT) && !tables.isEmpty()) {
            throw new ConnectException("the binlog has changes of " + tables.values()
                    + " that Debezium cannot read, because they were written with "
                    + (unknown ? "log_bin_compress=ON" : "binlog_row_value_options=PARTIAL_JSON")
                    + "; turn that off, then stop the connector, delete its offsets and resume it");
        }
        if (unknown && ddl) {
            link.warnings()
                    .add("the binlog has a compressed statement that Debezium cannot read; set"
                            + " log_bin_compress=OFF, and if a captured table was altered, stop the connector,"
                            + " delete its offsets and resume it");
        }
    }

    private void query(QueryEventData query, Runnable next) {
        String sql = query.getSql().strip();
        Matcher step = XA.matcher(sql);
        if (sql.equalsIgnoreCase("BEGIN")) {
            begin(false);
        } else if (step.matches()) {
            xaStep(step.group(1).toUpperCase(Locale.ROOT), step.group(2));
        } else if (!sql.equalsIgnoreCase("COMMIT")) {
            SqlStatement statement = new SqlStatement(sql, query.getDatabase());
            ends.statement(statement);
            statements.handle(statement, next);
            topicsUnchecked |= !statement.tables().isEmpty();
            return;
        }
        next.run();
    }

    private void xaStep(String step, String xid) {
        switch (step) {
            case "START" -> begin(true);
            case "END" -> xa.end(xid);
            case "COMMIT" -> xa.finish(xid);
            default ->
                xa.finish(xid)
                        .ifPresentOrElse(
                                changes -> changes.forEach(this::dispatch),
                                () -> link.warnings()
                                        .add("XA transaction " + xid + " was rolled back, but it was prepared"
                                                + " before this task started or is too large"
                                                + " to undo; if it changed captured tables,"
                                                + " downstream copies may still contain those"
                                                + " changes"));
        }
    }

    private void dispatch(XaTransactions.Change change) {
        Operation operation = change.before() == null
                ? Operation.CREATE
                : change.after() == null ? Operation.DELETE : Operation.UPDATE;
        BinlogPartition partition = (BinlogPartition) config.getBeanRegistry()
                .lookupByName(StandardBeanNames.OFFSETS, Offsets.class)
                .getTheOnlyPartition();
        source.getOffsetContext().event(change.table(), Clock.system().currentTime());
        try {
            dispatcher.dispatchDataChangeEvent(
                    partition,
                    change.table(),
                    new BinlogChangeRecordEmitter<>(
                            partition,
                            source.getOffsetContext(),
                            Clock.system(),
                            operation,
                            change.before(),
                            change.after(),
                            config));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ConnectException("interrupted while undoing an XA transaction", e);
        }
    }

    private void requestResends() {
        if (link.resends().isEmpty()
                || signals.hasPending()
                || source.getOffsetContext().getIncrementalSnapshotContext().snapshotRunning()) {
            return;
        }
        for (SqlStatement.Name table : link.resends().request(System.nanoTime() / 1_000_000)) {
            // The owner takes its own snapshots.
            if (statements.definition(table) == null || link.owner() != null) {
                link.resends().remove(table);
            } else if (dispatcher.getIncrementalSnapshotChangeEventSource() == null) {
                link.resends().remove(table);
                link.warnings()
                        .add("ALTER TABLE has changed the rows of " + table
                                + ", so downstream copies are outdated; an incremental snapshot needs"
                                + " gtid_mode=ON or signal.data.collection");
            } else {
                // Write every character as a regex escape, which needs no further quoting in JSON.
                String pattern = table.toString()
                        .codePoints()
                        .mapToObj(c -> "\\\\x{" + Integer.toHexString(c) + "}")
                        .collect(Collectors.joining());
                signals.send(new SignalRecord(
                        UUID.randomUUID().toString(),
                        "execute-snapshot",
                        "{\"type\": \"incremental\", \"data-collections\": [\"" + pattern + "\"]}",
                        Map.of()));
            }
        }
    }
}
