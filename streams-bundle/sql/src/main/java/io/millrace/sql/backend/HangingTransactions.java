package io.millrace.sql.backend;

import io.millrace.api.health.PipelineObject.Problem;
import io.millrace.sql.metastore.Catalog;
import io.millrace.sql.metastore.CatalogEntry;
import io.millrace.sql.plan.Exprs;
import io.millrace.sql.platform.PartitionReader;
import io.millrace.sql.type.SqlException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the objects with a topic whose last stable offset stands still, as after the loss of a transaction marker. Their
 * readers wait for that transaction. Thread-safe.
 */
final class HangingTransactions {

    private static final Logger LOG = LoggerFactory.getLogger(HangingTransactions.class);
    /** SQL's own transactions take much less. */
    private static final Duration THRESHOLD = Duration.ofSeconds(20);

    private final Resources resources;
    /** By the id of the object, where the first open transaction of each partition began. */
    private final Map<String, StateHistory> histories = new ConcurrentHashMap<>();

    HangingTransactions(Resources resources) {
        this.resources = resources;
    }

    Optional<Problem> problem(CatalogEntry entry) {
        try {
            for (String topic : new TreeSet<>(entry.topics().keySet())) {
                boolean isOnline =
                        resources.node.logs().offlinePartitions(topic).isEmpty();
                for (int i = 0; isOnline && i < resources.topics.partitions(topic); i++) {
                    TopicPartition partition = new TopicPartition(topic, i);
                    OptionalLong offset = hangingOffset(entry, partition);
                    if (offset.isPresent()) {
                        return Optional.of(new Diagnosis(entry, "").hangingTransaction(partition, offset.getAsLong()));
                    }
                }
            }
        } catch (SqlException | UncheckedIOException e) {
            LOG.debug("cannot read the offsets of {}", entry.describe(), e);
        }
        return Optional.empty();
    }

    private OptionalLong hangingOffset(CatalogEntry entry, TopicPartition partition) {
        PartitionReader reader = resources.epochs().reader(partition.topic(), partition.partition());
        long end = reader.highWatermark();
        long stable = reader.stableOffset();
        if (stable >= end) {
            return OptionalLong.empty();
        }
        StateHistory history = histories.computeIfAbsent(entry.id(), _ -> new StateHistory(THRESHOLD));
        history.observe(partition.toString(), Long.toString(stable), System.nanoTime());
        return history.persists(partition.toString(), Long.toString(stable), System.nanoTime())
                ? OptionalLong.of(stable)
                : OptionalLong.empty();
    }

    void forgetAllExcept(Catalog catalog) {
        histories.keySet().retainAll(Exprs.map(catalog.all(), CatalogEntry::id));
    }
}
