package io.millrace.cdc;

import io.millrace.cdc.stream.TableTopics;
import io.millrace.database.postgres.PostgresPublication;
import io.millrace.database.postgres.PostgresServer;
import io.millrace.database.postgres.PostgresTable;
import io.millrace.database.postgres.ReplicationSlot;
import io.millrace.database.sql.Sql;
import io.millrace.database.sql.TableName;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.errors.RetriableException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sees to it, before Debezium begins, that the server has this connector's publication, and that its slot is its own and where it was left. */
final class Preparation {

    private static final Logger LOG = LoggerFactory.getLogger(Preparation.class);
    /** The server notices within it that the reader of a killed process has gone. */
    private static final Duration FORMER_READER = Duration.ofSeconds(5);
    /** Modes in which Debezium does not make a new snapshot where changes are lost. */
    private static final Set<String> GOES_ON_ONLY = Set.of("initial", "no_data", "never", "schema_only");

    private static final String SNAPSHOT_OF = "snapshot.include.collection.list";

    private static final String MADE_FOR = """
            SELECT mark FROM (SELECT split_part(obj_description(oid, 'pg_publication'), E'\\n', 1) FROM pg_publication) marks (mark)
            WHERE right(mark, length(?)) = ? AND mark <> ?""";

    private final Map<String, String> properties;
    private final CaptureName name;
    private final SnapshotWarnings warnings;
    private final Position stored;
    private Position position;
    /** Whether all rows come once more, and after them what has changed since the stored position. */
    private boolean again;

    private Preparation(Map<String, String> properties, Position position, Warnings warnings) {
        this.properties = new HashMap<>(properties);
        this.stored = position;
        this.position = position;
        this.name = CaptureConfig.name(properties);
        this.warnings = new SnapshotWarnings(name.connector(), warnings);
    }

    /**
     * @param debezium Debezium's settings
     * @param rows     tables whose rows come first, before any change
     * @param added    those of them that were added to a running capture, which is noted on its publication
     * @param again    whether all rows come once more, because their first reading was interrupted, or because each start of the task is to bring them
     * @param stored   the position until the rows are there
     * @param position from which changes are read; without offset if the stored one is of no use, and the capture begins as if there were none
     * @param published the tables of the publication, if the connector alone maintains it
     */
    record Prepared(Map<String, String> debezium, Set<TableName> rows, Set<TableName> added, boolean again, Position stored, Position position,
            List<String> warnings, List<TableName> published) {

        /** To be called when those rows are where they should be. */
        void rowsAreTaken() {
            try (Sql sql = CaptureConfig.connect(debezium)) {
                String name = debezium.get("publication.name");
                Publication publication = Publication.of(sql, name);
                publication.note(sql, publication.mark(), publication.notes());
            } catch (SQLException e) {
                throw new RetriableException("cannot record on " + CaptureConfig.address(debezium) + " that the snapshot of " + added + " is complete: " + e.getMessage(), e);
            }
        }
    }

    /**
     * @throws RetriableException if the server cannot be reached
     * @throws ConnectException   naming what is in the way, and the mend
     */
    static Prepared of(Map<String, String> properties, Position position, Warnings warnings) {
        return of(properties, position, warnings, _ -> false);
    }

    /** @param snapshots selects by their topics the tables that get a snapshot in any case */
    static Prepared of(Map<String, String> properties, Position position, Warnings warnings, Predicate<String> snapshots) {
        try (Sql sql = CaptureConfig.connect(properties)) {
            return new Preparation(properties, position, warnings).prepared(sql, snapshots);
        } catch (SQLException e) {
            throw new RetriableException("cannot prepare " + CaptureConfig.address(properties) + " for capture: " + e.getMessage(), e);
        }
    }

    private Prepared prepared(Sql sql, Predicate<String> snapshots) throws SQLException {
        ServerCheck.requireDecoding(sql, properties);
        if (CaptureConfig.streams(properties)) {
            takeFormerNames(sql);
            PublicationGuard.repair(sql, properties);
        }
        Publication publication = Publication.of(sql, properties.get("publication.name"));
        Selection selection = ServerCheck.selection(sql, properties, publication);
        selection.leftOut().forEach((table, reason) -> LOG.warn("connector {} skips table {}: {}", name.connector(), table.quoted(), reason));
        if (CaptureConfig.streams(properties)) {
            again = position.isInterrupted(properties) || position.goesOn(properties) && SnapshotMode.of(properties).eachStart();
            if (again) {
                String obstacle = obstacle(sql, publication);
                again = obstacle.isEmpty();
                if (again) {
                    if (position.isInterrupted(properties)) {
                        warnings.interrupted();
                    }
                    position = position.afterSnapshot();
                } else {
                    warnings.changesLost((position.isInterrupted(properties) ? "its initial snapshot was interrupted, and " : "") + obstacle);
                    position = new Position(null);
                }
            }
            secureSlot(sql);
        } else if (position.isInterrupted(properties)) {
            warnings.changesLost("its snapshot was interrupted, and its snapshot.mode does not stream changes");
        }
        if (position.none() || position.beginsWithSnapshot(properties)) {
            ServerChanges.of(sql, properties, publication, selection).forEach(change -> LOG.info("connector {} at {}: {}", name.connector(), CaptureConfig.address(properties), change));
        }
        Set<TableName> added = CaptureConfig.publishes(properties) ? publish(sql, publication, selection) : Set.of();
        if (CaptureConfig.publishes(properties) && !publication.state().allTables()) {
            // One that is made from now on would be read, and its changes would not be told of until it is published. Debezium splits this list at escaped commas, too.
            selection.debezium().putIfAbsent(SNAPSHOT_OF, selection.tables().stream().map(table -> table.name().pattern().replace("\\,", "\\x2C")).collect(Collectors.joining(",")));
        }
        if (CaptureConfig.publishesEverything(properties)) {
            PublicationGuard.createForAllTables(sql, publication.state(), selection.debezium());
        }
        readOnly(sql, selection.debezium());
        if (PostgresServer.read(sql).standby()) {
            // Nothing can be written there; the primary's changes move the slot on.
            selection.debezium().remove("heartbeat.action.query");
        }
        boolean maintained = CaptureConfig.publishes(properties) && CaptureConfig.ownsPublication(properties) && !publication.state().allTables();
        List<TableName> published = maintained ? selection.tables().stream().map(PostgresTable::name).toList() : List.of();
        if (!again) {
            Writers.awaitEnd(sql, added);
            Set<TableName> rows = new LinkedHashSet<>(added);
            selection.tables().stream().map(PostgresTable::name)
                    .filter(table -> position.goesOn(properties) && snapshots.test(TableTopics.topic(properties, table.schema(), table.name()))).forEach(rows::add);
            return new Prepared(selection.debezium(), rows, added, false, position, position, selection.warnings(), published);
        }
        Set<TableName> all = selection.tables().stream().map(PostgresTable::name).collect(Collectors.toCollection(LinkedHashSet::new));
        Writers.awaitEnd(sql, all.stream().filter(table -> added.contains(table) || !publication.state().allTables() && !publication.covered().contains(table)).toList());
        return new Prepared(SnapshotMode.forRestart(selection.debezium()), all, added, true, stored, position, selection.warnings(), published);
    }

    /**
     * Why what has changed since the stored position is not to be had any more. Where it is, rows come again and those changes after them. A snapshot that is made anew
     * tells nobody of rows that were deleted in between, and that had been told of.
     *
     * @return empty if there is none
     */
    private String obstacle(Sql sql, Publication publication) throws SQLException {
        if (CaptureConfig.publishes(properties) && !publication.state().exists()) {
            return "publication " + publication.state().name() + " no longer exists";
        }
        String slotName = properties.get("slot.name");
        Optional<ReplicationSlot> slot = ReplicationSlot.find(sql, slotName);
        if (slot.isEmpty() || !slot.get().database().equals(properties.get("database.dbname"))) {
            return "replication slot " + slotName + " no longer exists";
        }
        return slot.get().lost() ? "the server removed the WAL that replication slot " + slotName + " needs"
                : slot.get().confirmed() > position.reached() ? "another client has consumed from replication slot " + slotName
                : LostChanges.find(sql, properties, position).orElse("");
    }

    /** Rows can then be read beside the changes without a table that the connector has to write to. */
    private static void readOnly(Sql sql, Map<String, String> debezium) throws SQLException {
        if (!debezium.containsKey("signal.data.collection") && PostgresServer.read(sql).version() >= 13) {
            debezium.putIfAbsent("read.only", "true");
        }
    }

    /** Of a capture that an earlier version began: then the slot under the former name is the one that has been read up to here. */
    private void takeFormerNames(Sql sql) throws SQLException {
        if (!CaptureConfig.ownsSlot(properties) || position.none() || ReplicationSlot.find(sql, name.own()).isPresent()
                || Publication.of(sql, name.own()).state().exists()) {
            return;
        }
        Optional<ReplicationSlot> former = ReplicationSlot.find(sql, name.former());
        Publication publication = Publication.of(sql, name.former());
        if (former.isEmpty() || !former.get().database().equals(properties.get("database.dbname")) || former.get().confirmed() > position.reached()
                || !publication.state().comment().isEmpty() && !publication.isOf(name)) {
            return;
        }
        properties.put("slot.name", name.former());
        if (CaptureConfig.ownsPublication(properties)) {
            properties.put("publication.name", name.former());
            if (publication.state().exists() && publication.state().owned()) {
                publication.note(sql, name.mark(), publication.notes());
            }
        }
    }

    /** @return tables whose rows of before are still to come */
    private Set<TableName> publish(Sql sql, Publication publication, Selection selection) throws SQLException {
        boolean own = CaptureConfig.ownsPublication(properties) || publication.isOf(name);
        List<String> changes = publication.changes(selection, own);
        publication.requireRights(sql, selection, changes);
        selection.debezium().put("publication.autocreate.mode", "disabled");
        Set<TableName> added = position.goesOn(properties) && Position.takesRows(properties) ? publication.awaited(selection) : new LinkedHashSet<>();
        String mark = publication.mark();
        if (!publication.state().exists()) {
            String slot = properties.get("slot.name");
            boolean madeWithIt = !CaptureConfig.ownsSlot(properties) && ReplicationSlot.find(sql, slot).isEmpty();
            mark = madeWithIt ? name.markWith(slot) : name.mark();
        } else if (own && !publication.state().allTables() && position.goesOn(properties) && Position.takesRows(properties)) {
            selection.tables().stream().map(PostgresTable::name).filter(table -> !publication.listed().contains(table)).forEach(added::add);
        }
        String comment = Publication.comment(mark, added, CaptureConfig.ownsPublication(properties) ? SilentChanges.withNewTables(sql, publication.notes(), selection)
                : publication.notes());
        if (!publication.state().exists() || own && publication.state().owned() && !comment.equals(publication.state().comment()) && !PostgresServer.read(sql).standby()) {
            changes.add(publication.state().commented(comment));
        }
        changes.forEach(change -> LOG.info("connector {}: {}", name.connector(), change));
        PostgresPublication.change(sql, changes);
        return added;
    }

    private void secureSlot(Sql sql) throws SQLException {
        String slotName = properties.get("slot.name");
        // Nobody may be reading from it at this moment, as while a snapshot is made or its connector is paused.
        String madeFor = sql.text(MADE_FOR, " with slot " + slotName, " with slot " + slotName, name.markWith(slotName));
        if (!CaptureConfig.ownsSlot(properties) && madeFor != null) {
            throw new ConnectException("replication slot " + slotName + " was " + madeFor + "; give this connector a slot.name of its own");
        }
        Optional<ReplicationSlot> found = ReplicationSlot.awaitFree(sql, slotName, FORMER_READER);
        if (found.map(ReplicationSlot::reader).isPresent()) {
            throw new ConnectException("replication slot " + slotName + " is in use by " + found.get().reader() + (position.goesOn(properties)
                    ? "; stop that reader with pg_terminate_backend, or wait for wal_sender_timeout if it is this task on a frozen or unreachable node"
                    : "; stop that reader, or give this connector a slot.name of its own"));
        }
        boolean goesOn = position.goesOn(properties) && GOES_ON_ONLY.contains(properties.getOrDefault("snapshot.mode", "initial"));
        if (!goesOn && position.goesOn(properties) && Position.takesRows(properties) && found.filter(slot -> !slot.lost()).isEmpty()) {
            warnings.changesLost("replication slot " + slotName + " no longer exists or has lost changes");
        }
        if (found.isEmpty()) {
            if (goesOn) {
                long limit = SlotLimits.of(properties).drop();
                lost("replication slot " + slotName + " no longer exists, so the changes since the stored offset are lost" + (limit == 0 ? ""
                        : " (this node drops it when it retains more than " + CaptureConfig.DROP_BYTES + "=" + limit + " of WAL)")
                        + (CaptureConfig.beginsAnew(properties) ? "" : "; if slot.name was changed, change it back to keep them"), "");
            }
            return;
        }
        ReplicationSlot slot = found.get();
        if (!slot.database().equals(properties.get("database.dbname"))) {
            throw new ConnectException("replication slot " + slotName + " belongs to database " + slot.database() + ", not to "
                    + properties.get("database.dbname") + "; " + (CaptureConfig.ownsSlot(properties) ? "use another connector name" : "use another slot.name"));
        }
        if (CaptureConfig.ownsSlot(properties) && (position.beginsWithSnapshot(properties) || slot.lost() && !goesOn)) {
            // Only a slot that is made together with the snapshot begins exactly where that ends; with an older one, changes in between would come twice.
            ReplicationSlot.drop(sql, slotName);
            LOG.info("replication slot {} remains from an earlier run of connector {}; recreating it for the snapshot", slotName, name.connector());
        } else if (slot.lost()) {
            dropIfAnew(sql, slotName);
            lost("replication slot " + slotName + " has lost changes: the server removed their WAL (max_slot_wal_keep_size="
                    + sql.text("SHOW max_slot_wal_keep_size") + ")", CaptureConfig.ownsSlot(properties) ? "" : "run SELECT pg_drop_replication_slot('" + slotName + "'); ");
        } else if (goesOn && SlotLimits.of(properties).exceeded(slot.kept())) {
            ReplicationSlot.drop(sql, slotName);
            lost("replication slot " + slotName + " was dropped because it retained " + SlotLimits.size(slot.kept()) + " of WAL, more than " + CaptureConfig.DROP_BYTES + " allows", "");
        } else if (goesOn && !properties.containsKey("offset.mismatch.strategy") && slot.confirmed() > position.reached()) {
            dropIfAnew(sql, slotName);
            lost("another client has consumed from replication slot " + slotName + ": the changes after this connector's stored offset are lost",
                    CaptureConfig.ownsSlot(properties) ? "" : "set another slot.name; ");
        } else if (position.goesOn(properties)) {
            requireAllChanges(sql, slotName);
        }
    }

    private void requireAllChanges(Sql sql, String slot) throws SQLException {
        Optional<String> loss = LostChanges.find(sql, properties, position);
        if (loss.isPresent()) {
            if ("when_needed".equals(properties.get("snapshot.mode"))) {
                properties.put(CaptureConfig.ON_LOST, "snapshot");
            }
            dropIfAnew(sql, slot);
            lost(loss.get(), "");
        }
    }

    private void dropIfAnew(Sql sql, String slot) throws SQLException {
        if (CaptureConfig.beginsAnew(properties) && CaptureConfig.ownsSlot(properties)) {
            ReplicationSlot.drop(sql, slot);
        }
    }

    /** Begins anew if the user wants that to happen by itself, and says otherwise how it is done. */
    private void lost(String what, String before) {
        if (!CaptureConfig.beginsAnew(properties)) {
            throw new ConnectException(what + "; " + anew(before) + ", or set " + CaptureConfig.ON_LOST + "=snapshot");
        }
        warnings.changesLost(what + " (" + CaptureConfig.ON_LOST + "=snapshot)");
        position = new Position(null);
    }

    private String anew(String before) {
        String connector = "/connectors/" + name.connector();
        return "to start over with a new snapshot, " + before + "PUT " + connector + "/stop, DELETE " + connector + "/offsets, PUT " + connector + "/resume";
    }
}
