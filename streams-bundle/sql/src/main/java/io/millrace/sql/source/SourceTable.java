package io.millrace.sql.source;

import io.millrace.sql.catalog.Relation;
import io.millrace.sql.format.RecordField;
import io.millrace.sql.format.SchemaGuard;
import io.millrace.sql.format.TopicFormat;
import io.millrace.sql.metastore.CatalogEntry;
import io.millrace.sql.plan.Exprs;
import io.millrace.sql.type.Column;
import io.millrace.sql.type.RelationName;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What a source knows about one of its tables. Immutable. The names of the components are stored. */
public record SourceTable(TableLayout layout, Past past, Status status, Offsets offsets) {

    public enum Phase {
        CURRENT,
        /** The schema has changed, and the connector has not yet read up to there. */
        ALTERED,
        /** As {@link #ALTERED}, and a snapshot must follow. */
        STALE,
        SNAPSHOT,
        /** Until the user refreshes the table. */
        STOPPED
    }

    /**
     * @param position up to where the database's log may have events of an earlier schema
     * @param reason null unless it is stopped
     * @param refreshes how often users have refreshed it
     */
    public record Status(Phase phase, long position, String reason, int refreshes) {}

    /**
     * Offsets in the table's topic.
     *
     * @param start where new readers begin
     * @param snapshot where the last snapshot began, which supersedes all earlier events
     * @param validFrom the least end offset at which a reader has all rows, with all columns
     */
    public record Offsets(long start, long snapshot, long validFrom) {

        /** A reader that stops before a snapshot may have skipped events that the snapshot supersedes. */
        public boolean allows(long end) {
            return end >= validFrom && !precedesSnapshot(end);
        }

        public boolean precedesSnapshot(long end) {
            return end < snapshot || (end == snapshot && validFrom > snapshot);
        }
    }

    /**
     * What readers of old events and views with old names need.
     *
     * @param names all that the table has had
     * @param numbers for each name that a column has had, the last column with it
     * @param added by column, the text of its value in the events that lack it; null for NULL
     * @param views by {@link CatalogEntry#workerName}, for the views that are older than a change
     */
    public record Past(
            List<RelationName> names,
            Map<String, Integer> numbers,
            Map<Integer, String> added,
            Map<String, View> views) {}

    /**
     * @param columns the table's columns when the view was created
     * @param conflict one that it reads, and whose name another column has taken; null if there is none
     */
    public record View(List<String> columns, String conflict) {}

    public static SourceTable of(TableLayout layout, Phase phase) {
        return new SourceTable(
                layout,
                new Past(
                        List.of(layout.name()),
                        layout.fields().stream()
                                .collect(Collectors.toMap(TableLayout.Field::name, TableLayout.Field::number)),
                        Map.of(),
                        Map.of()),
                new Status(phase, 0, null, 0),
                new Offsets(0, 0, 0));
    }

    public Phase phase() {
        return status.phase;
    }

    public boolean isChanging() {
        return phase() != Phase.CURRENT && phase() != Phase.STOPPED;
    }

    public SourceTable with(Phase phase, long position) {
        return with(new Status(phase, position, null, status.refreshes));
    }

    public SourceTable with(Status changed) {
        return new SourceTable(layout, past, changed, offsets);
    }

    public SourceTable with(Offsets changed) {
        return new SourceTable(layout, past, status, changed);
    }

    public SourceTable stopped(String reason) {
        return with(new Status(Phase.STOPPED, 0, reason, status.refreshes));
    }

    /** Finds a column by its present or an earlier name. */
    public Optional<TableLayout.Field> field(String name) {
        return layout.field(past.numbers.get(name)).filter(field -> field.type() != null);
    }

    /** Returns its relation, with those of the columns that still exist. */
    public CatalogEntry.Member member(RelationName name, String topic, List<String> columnNames) {
        List<Column> columns = new ArrayList<>();
        Map<Integer, Column> key = new TreeMap<>();
        Map<String, String> encodings = new TreeMap<>();
        for (String column : columnNames) {
            field(column).ifPresent(field -> {
                columns.add(field.column(column));
                if (layout.key().contains(field.number())) {
                    key.put(field.number(), columns.getLast());
                }
                if (field.encoding() != null) {
                    encodings.put(column, field.encoding());
                }
            });
        }
        TopicFormat format = new TopicFormat(
                topic, TopicFormat.Envelope.DEBEZIUM, List.copyOf(key.values()), false, encodings, null);
        return new CatalogEntry.Member(
                new Relation(
                        name,
                        Relation.Kind.SOURCE,
                        layout.key().isEmpty() ? columns : Exprs.concat(columns, RecordField.columns()),
                        format.keyNames(),
                        null),
                format);
    }

    /** Returns its relation under each of its names, the present one first. */
    public List<CatalogEntry.Member> members(String source, String topic) {
        return Stream.concat(Stream.of(layout.name()), past.names.stream())
                .distinct()
                .map(name -> member(new RelationName(source, name.toString()), topic, layout.columnNames()))
                .toList();
    }

    /** @param checksLabels whether an enum's new label is a mismatch */
    public SchemaGuard guard(RelationName name, boolean checksLabels) {
        return new SchemaGuard(name, past.numbers, past.added, offsets.snapshot, offsets.validFrom, checksLabels);
    }

    /** Returns why a reader of these columns would be wrong, and the fix. {@link SchemaGuard} checks wider columns. */
    public Optional<String> obstacle(RelationName name, String job, TopicFormat format, List<Column> columns) {
        if (phase() == Phase.STOPPED) {
            return stopReason(name);
        }
        Stream<String> conflicts = past.views.entrySet().stream()
                .filter(view -> job.startsWith(view.getKey()) && view.getValue().conflict != null)
                .map(view -> "column " + view.getValue().conflict + " of " + name
                        + " was renamed, and another column took its name");
        Stream<String> changes = Stream.concat(columns.stream(), format.key().stream())
                .filter(column -> !column.hidden())
                .flatMap(column ->
                        change(column).map(how -> "column " + column.name() + " of " + name + " " + how).stream());
        return Stream.concat(conflicts, changes)
                .findFirst()
                .or(() -> Optional.of("table " + name + " has another primary key")
                        .filter(_ -> !new HashSet<>(Exprs.map(format.keyNames(), past.numbers::get))
                                .equals(Set.copyOf(layout.key()))))
                .map(SchemaGuard::describe);
    }

    public Optional<String> stopReason(RelationName name) {
        return Optional.ofNullable(status.reason)
                .map(reason -> "table " + name + " " + reason + "; once the table is as you want it, run ALTER SOURCE "
                        + name.schema()
                        + " REFRESH TABLE " + name.name()
                        + " to read the table that has this name now, or DROP TABLE to remove it");
    }

    private Optional<String> change(Column column) {
        TableLayout.Field now = layout.field(past.numbers.get(column.name())).orElse(null);
        if (now == null || now.type() == null) {
            return Optional.of(now == null ? "was dropped" : "has a type that is not supported");
        }
        return ColumnChanges.isReadableAs(column.type(), now.type())
                ? Optional.empty()
                : Optional.of(
                        now.type().isEnum()
                                ? "has other labels"
                                : "is now " + now.type().sqlName());
    }
}
