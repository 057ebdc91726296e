package io.millrace.cli;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/**
 * Ensures that the target topic has the partitions of the copied records. A topic that the copy creates gets more
 * partitions as needed. An existing topic never does, because that would remap its keys. Not thread-safe; all methods
 * block.
 */
final class TargetPartitions implements AutoCloseable {

    private final Admin admin;
    private final String topic;
    private final RecordWriter writer;
    private final boolean isNew;
    private int count;

    /** Must be called before the first record is written. */
    TargetPartitions(Map<String, Object> settings, String topic, RecordWriter writer)
            throws IOException, InterruptedException {
        this.admin = KafkaTarget.admin(settings);
        this.topic = topic;
        this.writer = writer;
        try {
            count = KafkaResults.await(admin.describeTopics(List.of(topic)).allTopicNames())
                    .get(topic)
                    .partitions()
                    .size();
        } catch (IOException e) {
            if (!(e.getCause() instanceof UnknownTopicOrPartitionException)) {
                admin.close();
                throw e;
            }
        }
        isNew = count == 0;
    }

    /** @throws IllegalArgumentException if the topic lacks the partition */
    void require(String label, int partition) throws IOException, InterruptedException {
        if (count == 0) {
            count = writer.partitionCount(label);
        }
        if (partition < count) {
            return;
        }
        String missing = label + " is for partition " + partition + ", but " + topic + " has " + count
                + (count == 1 ? " partition" : " partitions");
        String advice =
                "; match the source's partition count with 'millrace topic alter' and --partitions, or partition by"
                        + " key with --repartition";
        if (!isNew) {
            throw new IllegalArgumentException(missing + advice);
        }
        try {
            KafkaResults.await(admin.createPartitions(Map.of(topic, NewPartitions.increaseTo(partition + 1)))
                    .all());
        } catch (IOException e) {
            throw new IllegalArgumentException(
                    missing + " and adding partitions failed (" + e.getMessage() + ")" + advice, e);
        }
        count = partition + 1;
    }

    @Override
    public void close() {
        admin.close();
    }
}
