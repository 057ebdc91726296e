package io.millrace.sql.source;

import io.millrace.api.capture.CaptureOwner.RelationMessage;
import java.util.Collection;
import java.util.function.LongPredicate;

/** Finds changes of a table that PostgreSQL's log shows, but that were undone before its catalog was read. */
public final class TransientChanges {

    private static final char USING_INDEX = 'i';
    private static final char FULL = 'f';

    private TransientChanges() {}

    /**
     * Returns whether the table's events no longer add up to its rows.
     *
     * @param all the source's tables, as read after the message was received
     * @param usesIndex whether a relation's replica identity is an index now, which a partition's may be
     */
    public static boolean needsSnapshot(
            TableLayout table, RelationMessage message, Collection<SourceTable> all, LongPredicate usesIndex) {
        if (message.oid() == table.id() || table.files().containsKey(message.oid())) {
            // An update or delete has not said which row it removes.
            return table.key().isEmpty()
                    ? message.replicaIdentity() != FULL
                    : message.replicaIdentity() == USING_INDEX
                            && (message.oid() == table.id() || !usesIndex.test(message.oid()));
        }
        // A partition was removed with its rows. The messages of other tables also follow directly, before a TRUNCATE.
        return message.preceding() == table.id()
                && !table.files().containsKey(table.id())
                && all.stream()
                        .map(SourceTable::layout)
                        .noneMatch(other ->
                                other.id() == message.oid() || other.files().containsKey(message.oid()));
    }
}
