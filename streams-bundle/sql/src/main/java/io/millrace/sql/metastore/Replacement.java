package io.millrace.sql.metastore;

import io.millrace.sql.format.RowFormat;
import io.millrace.sql.plan.Exprs;
import io.millrace.sql.type.Column;
import io.millrace.sql.type.SqlState;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * The change of a materialized view's query. It holds all that any node needs to continue it. The names of its
 * components are stored.
 *
 * @param version the view as it will be
 * @param inputs  the ids of the objects that the version was planned with
 * @param creator the login whose ACLs the new job is held to; null if the node was not secured
 * @param oldJob  the job that it takes over from
 * @param failure null unless it was given up. It may quote a row of the inputs
 */
public record Replacement(
        Phase phase,
        CatalogEntry version,
        List<String> inputs,
        String creator,
        long commitMillis,
        String oldJob,
        String failure) {

    private static final String NEW_VIEW = "; create the new version under another name, and move its readers to it";

    /** BUILDING leads to SWITCHING and the end, or to ABANDONED and FAILED. */
    public enum Phase {
        /** The old job writes the view, and the new one computes its rows without writing them. */
        BUILDING,
        /** The view has the new query, but not yet its appended columns. There is no way back. */
        SWITCHING,
        /** The new job must be deleted. */
        ABANDONED,
        /** Only the reason is left. */
        FAILED
    }

    public Replacement in(Phase next) {
        return new Replacement(next, version, inputs, creator, commitMillis, oldJob, failure);
    }

    public Replacement abandoned(String reason) {
        return new Replacement(Phase.ABANDONED, version, inputs, creator, commitMillis, oldJob, reason);
    }

    /**
     * Returns how a new query must write its rows so that the readers of the view's topic can continue. As in
     * PostgreSQL, it may only append columns.
     *
     * @throws SqlException if there is no such way
     */
    public static RowFormat fit(CatalogEntry view, RowFormat planned) {
        RowFormat old = view.dataflow().output();
        if (old.appendOnly()) {
            throw SqlState.FEATURE_NOT_SUPPORTED.error("cannot replace " + view.describe()
                    + ", because it is append-only and its readers cannot take rows back" + NEW_VIEW);
        }
        for (int i = 0; i < old.columns().size(); i++) {
            Column before = old.columns().get(i);
            Column after = i < planned.columns().size() ? planned.columns().get(i) : null;
            if (after == null || !after.name().equals(before.name())) {
                throw SqlState.INVALID_TABLE_DEFINITION.error("cannot drop, rename or move column \"" + before.name()
                        + "\" of " + view.describe() + "; keep its columns in their order, and append new ones");
            }
            if (!after.type().equals(before.type())) {
                throw SqlState.INVALID_TABLE_DEFINITION.error("cannot change the type of column \"" + before.name()
                        + "\" of " + view.describe() + " to " + after.type().sqlName() + "; cast it to "
                        + before.type().sqlName());
            }
        }
        RowFormat keyed = planned.keyedAs(old);
        if (!Objects.equals(keyed.key(), old.key())) {
            String key = String.join(", ", Exprs.map(old.keyColumns(), Column::name));
            throw SqlState.INVALID_TABLE_DEFINITION.error("cannot change the key of " + view.describe()
                    + (key.isEmpty()
                            ? ", which has one row" + NEW_VIEW
                            : "; return one row for each (" + key
                                    + ") with GROUP BY or DISTINCT ON, or create another view"));
        }
        return keyed;
    }

    /** @throws SqlException if the version's inputs have changed, or if it would read its own rows */
    public void check(Catalog catalog) {
        if (!inputs(catalog, version).equals(inputs)) {
            throw SqlState.SERIALIZATION_FAILURE.error("one of its inputs was dropped, renamed or replaced");
        }
        for (CatalogEntry reader :
                catalog.withDependents(catalog.current(version).stream().toList(), true)) {
            if (inputs.contains(reader.id())) {
                throw SqlState.INVALID_OBJECT_DEFINITION.error(version.describe() + " would read itself"
                        + (reader.id().equals(version.id()) ? "" : " through " + reader.describe()));
            }
        }
    }

    public static List<String> inputs(Catalog catalog, CatalogEntry version) {
        return version.dependencies().stream()
                .flatMap(name -> catalog.owner(name).stream())
                .filter(owner -> owner.status() == CatalogEntry.Status.READY)
                .map(CatalogEntry::id)
                .toList();
    }

    /** Returns the view with the new query. Its topic still has the old rows, which lack the appended columns. */
    public CatalogEntry switching(CatalogEntry view) {
        return view.defined(view.name(), version.text(), view.members(), version.dependencies())
                .with(List.of(version.members().getFirst().narrowed(width(view))), version.dataflow())
                .with(version.alterations()
                        .withNames(version.workerName(), view.alterations().resource())
                        .withIndexes(view.alterations().indexes())
                        .with(in(Phase.SWITCHING)));
    }

    /** Returns the entries that change once the topic has the new rows. A {@code *} keeps its meaning in dependents. */
    public List<CatalogEntry> completed(Catalog catalog, CatalogEntry view) {
        CatalogEntry done = view.with(view.alterations().with(null));
        if (width(view) == width(version)) {
            return List.of(done);
        }
        String topic = version.dataflow().output().topic();
        return Stream.concat(
                        Stream.of(done.with(version.members(), view.dataflow())),
                        catalog.all().stream()
                                .filter(entry -> entry.dependencies().contains(view.name()))
                                .map(entry -> entry.with(entry.alterations().withWidth(topic, width(view)))))
                .toList();
    }

    private static int width(CatalogEntry view) {
        return view.members().getFirst().relation().columns().size();
    }
}
