package io.millrace.sql.backend;

import io.millrace.api.health.PipelineObject.Problem;
import io.millrace.sql.catalog.Cancellation;
import io.millrace.sql.metastore.CatalogEntry;
import io.millrace.sql.source.SourceServer;
import io.millrace.sql.source.SourceTable;
import io.millrace.sql.type.SqlException;
import java.io.UncheckedIOException;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the topics of sources, views and sinks that end before an offset that the epoch log has for them. A source
 * repairs such a topic from its database. Thread-safe.
 */
record TruncatedTopics(Resources resources) {

    private static final Logger LOG = LoggerFactory.getLogger(TruncatedTopics.class);

    /** For a view or sink whose job has not noticed the loss, because it has nothing to write. */
    Optional<Problem> problem(CatalogEntry entry) {
        if (entry.dataflow() == null
                || resources.offlinePartitions.problem(entry).isPresent()) {
            return Optional.empty();
        }
        String topic = entry.dataflow().output().topic();
        try {
            return resources.epochs().hasLostResult(topic, entry.dataflow().revisionNumber())
                    ? Optional.of(new Diagnosis(entry, "").truncatedTopic(topic))
                    : Optional.empty();
        } catch (SqlException | UncheckedIOException e) {
            LOG.debug("cannot read the end offsets of topic {}", topic, e);
            return Optional.empty();
        }
    }

    /** For the tables of a source whose connector has not noticed the loss, because it has nothing to write. */
    void requestSnapshots(CatalogEntry source, SourceServer server) {
        if (resources.offlinePartitions.problem(source).isPresent()) {
            return;
        }
        for (String topic : SourceTables.members(source).keySet()) {
            try {
                resources
                        .tables
                        .find(topic)
                        .filter(table -> table.phase() == SourceTable.Phase.CURRENT && isTruncated(topic, table))
                        .ifPresent(table ->
                                resources.tables.store(topic, table.with(SourceTable.Phase.STALE, server.mark())));
            } catch (UncheckedIOException e) {
                LOG.debug("cannot read the end offset of topic {}", topic, e);
                return;
            }
        }
    }

    /**
     * Prepares a table for a new snapshot if its topic has lost records, and returns the table's state. The snapshot must
     * begin after the lost offsets, which epochs, views and consumers still refer to. Call while the connector writes
     * nothing.
     */
    SourceTable repair(CatalogEntry source, String topic, SourceTable table, Cancellation cancellation) {
        if (!isTruncated(topic, table)) {
            return table;
        }
        long end = expectedEnd(topic, table);
        LOG.warn(
                "{}: topic {} has lost the records at offsets {} to {}; taking a new snapshot of its table",
                source.describe(),
                topic,
                resources.epochs().ends(topic).getFirst(),
                end - 1);
        SourceTable stale = table.with(SourceTable.Phase.SNAPSHOT, 0);
        resources.tables.store(topic, stale);
        try (TopicRewrite rewrite = new TopicRewrite(resources, topic, stale, cancellation)) {
            rewrite.padTo(end);
        }
        return stale;
    }

    private boolean isTruncated(String topic, SourceTable table) {
        return resources.epochs().endsBefore(topic, 0, expectedEnd(topic, table));
    }

    private long expectedEnd(String topic, SourceTable table) {
        return Math.max(
                resources.log.timeline().lastKnownEnd(resources.epochs().id(topic)),
                Math.max(table.offsets().snapshot(), table.offsets().validFrom()));
    }
}
