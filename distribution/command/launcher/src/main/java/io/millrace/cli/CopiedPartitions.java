package io.millrace.cli;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/**
 * Makes sure that copied records find their partitions. A topic that the copy itself creates grows as needed. An existing one never does, because that would move
 * its keys. One thread; every call blocks.
 */
final class CopiedPartitions implements AutoCloseable {

    private final Admin admin;
    private final String topic;
    private final Writer writer;
    private final boolean isNew;
    private int count;

    /** Before the first record is written. */
    CopiedPartitions(Map<String, Object> settings, String topic, Writer writer) throws IOException, InterruptedException {
        this.admin = KafkaTarget.admin(settings);
        this.topic = topic;
        this.writer = writer;
        try {
            count = Answers.of(admin.describeTopics(List.of(topic)).allTopicNames()).get(topic).partitions().size();
        } catch (IOException failed) {
            if (!(failed.getCause() instanceof UnknownTopicOrPartitionException)) {
                admin.close();
                throw failed;
            }
        }
        isNew = count == 0;
    }

    /** @throws IllegalArgumentException if the topic lacks the partition */
    void require(String what, int partition) throws IOException, InterruptedException {
        if (count == 0) {
            count = writer.partitions(what);
        }
        if (partition < count) {
            return;
        }
        String missing = what + " is for partition " + partition + ", but " + topic + " has " + count + (count == 1 ? " partition" : " partitions");
        String advice = "; give it as many as the source has with 'millrace topic alter' and --partitions, or choose partitions by key with --repartition";
        if (!isNew) {
            throw new IllegalArgumentException(missing + advice);
        }
        try {
            Answers.of(admin.createPartitions(Map.of(topic, NewPartitions.increaseTo(partition + 1))).all());
        } catch (IOException failed) {
            throw new IllegalArgumentException(missing + " and cannot be given more (" + failed.getMessage() + ")" + advice, failed);
        }
        count = partition + 1;
    }

    @Override
    public void close() {
        admin.close();
    }
}
