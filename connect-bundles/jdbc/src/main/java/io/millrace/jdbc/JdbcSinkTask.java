package io.millrace.jdbc;

import io.millrace.database.event.CommitMarker;
import io.millrace.database.plugin.Drivers;
import io.millrace.jdbc.driver.DriverPlugins;
import io.millrace.jdbc.sink.SinkPipeline;
import io.millrace.jdbc.sink.SinkWriter;
import io.millrace.jdbc.sink.TransactionalWriter;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import java.util.function.ToLongBiFunction;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.connect.sink.SinkRecord;
import org.apache.kafka.connect.sink.SinkTask;

/** Writes what it is given into the connector's tables. */
public final class JdbcSinkTask extends SinkTask {

    private SinkWriter writing;
    private DriverPlugins drivers = DriverPlugins.NONE;
    private ToIntFunction<String> partitionCounts = this::assignedPartitions;
    private ToLongBiFunction<String, Integer> endOffsets = (_, _) -> Long.MAX_VALUE;
    private ToLongBiFunction<String, Integer> positions = (_, _) -> Long.MAX_VALUE;

    @Override
    public void start(Map<String, String> properties) {
        writing = Boolean.parseBoolean(properties.get(CommitMarker.SETTING))
                ? new TransactionalWriter(properties, context, drivers, new TransactionalWriter.Log(TopicIds::id, endOffsets, positions))
                : new SinkPipeline(properties, context, TopicIds::id, endOffsets, drivers, partitionCounts);
    }

    @Override
    public void open(Collection<TopicPartition> partitions) {
        writing.opened(partitions);
    }

    @Override
    public void put(Collection<SinkRecord> records) {
        writing.put(records);
    }

    /** What was taken and is not in the tables yet must be given again after a crash. */
    @Override
    public Map<TopicPartition, OffsetAndMetadata> preCommit(Map<TopicPartition, OffsetAndMetadata> offsets) {
        return writing.preCommit(offsets);
    }

    @Override
    public void close(Collection<TopicPartition> partitions) {
        writing.closed(partitions);
    }

    @Override
    public void stop() {
        if (writing != null) {
            writing.close();
        }
        Drivers.deregister();
    }

    @Override
    public String version() {
        return Database.version();
    }

    /** Millrace looks for this by its name, and calls it before the start. */
    public void usePlugins(Function<Predicate<ClassLoader>, ClassLoader> finder) {
        drivers = new DriverPlugins(finder);
    }

    /** Millrace looks for this by its name, and calls it before the start. */
    public void usePartitionCounts(ToIntFunction<String> counts) {
        partitionCounts = counts;
    }

    /** Called by Millrace before the start. */
    public void useEndOffsets(ToLongBiFunction<String, Integer> ends) {
        endOffsets = ends;
    }

    /** Called by Millrace before the start. */
    public void usePositions(ToLongBiFunction<String, Integer> next) {
        positions = next;
    }

    /** The best that another runtime can tell. */
    private int assignedPartitions(String topic) {
        return context.assignment().stream().filter(partition -> partition.topic().equals(topic)).mapToInt(partition -> partition.partition() + 1).max().orElse(1);
    }

    /** Millrace looks for this by its name, and shows them in the task's status. */
    public List<String> taskWarnings() {
        return writing.warnings();
    }
}
