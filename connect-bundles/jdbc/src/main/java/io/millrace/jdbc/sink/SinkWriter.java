package io.millrace.jdbc.sink;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.connect.sink.SinkRecord;

/** Writes one task's records. The methods are those of a sink task. */
public interface SinkWriter {

    void opened(Collection<TopicPartition> partitions);

    void put(Collection<SinkRecord> records);

    /** Returns the offsets from which to deliver again after a crash. */
    Map<TopicPartition, OffsetAndMetadata> preCommit(Map<TopicPartition, OffsetAndMetadata> delivered);

    void closed(Collection<TopicPartition> partitions);

    List<String> warnings();

    void close();
}
