package io.millrace.sql.backend;

import io.millrace.sql.catalog.Cancellation;
import io.millrace.sql.catalog.Execution;
import io.millrace.sql.epoch.EpochRecord;
import io.millrace.sql.metastore.Catalog;
import io.millrace.sql.plan.Exprs;
import io.millrace.sql.platform.SerialWriter;
import io.millrace.sql.type.SqlException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import org.apache.kafka.common.KafkaException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the changes of one or several tables as one Kafka transaction, and ends an epoch after it.
 *
 * @param tables in an order that all commits share
 */
record TableCommit(Resources resources, List<TableWriter> tables, Execution execution) {

    private static final Logger LOG = LoggerFactory.getLogger(TableCommit.class);

    /**
     * Returns the bytes written.
     *
     * @param records decides what to write to the table with an index, given its current keys; it may be called again
     */
    long run(IntFunction<List<SerialWriter.Write>> records) {
        List<List<SerialWriter.Write>> writes = new ArrayList<>();
        long[] ends = new long[tables.size()];
        SerialWriter.write(
                Exprs.map(tables, TableWriter::fence),
                execution.cancellation(),
                execution.lockTimeoutMillis(),
                () -> {
                    writes.clear();
                    for (TableWriter table : tables) {
                        int index = writes.size();
                        long start = tables.size() == 1 ? 0 : table.settledOffset(execution.cancellation());
                        writes.add(table.withKeys(execution, () -> records.apply(index)));
                        ends[index] = start + writes.getLast().size();
                    }
                    return writes;
                },
                () -> tables.size() == 1 || announce(ends));
        tables.forEach(this::endEpoch);
        return writes.stream()
                .flatMap(List::stream)
                .mapToLong(SerialWriter.Write::bytes)
                .sum();
    }

    /**
     * Returns false if another node has written since the tables were read. Otherwise it ends one epoch for all of them.
     * That happens before the commit, or an epoch of one table alone could come first; its readers wait for the outcome.
     */
    private boolean announce(long[] expected) {
        Map<String, Long> ends = new HashMap<>();
        for (int i = 0; i < expected.length; i++) {
            String topic = tables.get(i).topic();
            if (resources.epochs().reader(topic, 0).highWatermark() != expected[i]) {
                return false;
            }
            ends.put(resources.epochs().id(topic), expected[i]);
        }
        // Under each table's key, so that compaction keeps it for each.
        tables.forEach(table -> resources.log.append(
                new EpochRecord.Commit(table.id(), EpochRecord.Commit.SEVERAL_TABLES, ends, null)));
        return true;
    }

    /** Before the statement returns, so that views see a session's statements on several tables in their order. */
    private void endEpoch(TableWriter table) {
        try {
            Catalog catalog = resources.catalog.read();
            catalog.topicOwner(table.topic())
                    .filter(entry -> NodeEpochs.hasTransactionalReader(catalog, entry))
                    .ifPresent(entry -> resources.epochs().endEpoch(entry, new Cancellation()));
        } catch (KafkaException | UncheckedIOException | SqlException e) {
            LOG.debug("the transaction on topic {} is committed, and its views will end the epoch", table.topic(), e);
        }
    }
}
