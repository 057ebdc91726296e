package io.millrace.connect.sink;

import io.millrace.connect.task.TaskSetup;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.WakeupException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks once for partitions that no task is assigned, and forces a rebalance if there are any. A task that replaces a
 * killed one inherits its partitions without a rebalance (static membership, KIP-345). Its consumer does not see topics
 * and partitions created in between as a change, so they would never be read. For use by the task's thread.
 */
final class UnassignedPartitionCheck implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(UnassignedPartitionCheck.class);
    private static final Duration METADATA_TIMEOUT = Duration.ofSeconds(10);

    private final TaskSetup setup;
    private final Set<TopicPartition> unassigned = new HashSet<>();
    /** Both are null unless the other tasks' assignments are being fetched. */
    private Admin admin;

    private KafkaFuture<ConsumerGroupDescription> group;
    private boolean done;

    UnassignedPartitionCheck(TaskSetup setup) {
        this.setup = setup;
    }

    /** Called after each poll once the consumer has its assignment. Does not wait for the group description. */
    void check(Consumer<byte[], byte[]> consumer) throws InterruptedException {
        if (done) {
            return;
        }
        try {
            if (group == null) {
                describeGroup(consumer);
            } else if (group.isDone()) {
                group.get()
                        .members()
                        .forEach(member ->
                                unassigned.removeAll(member.assignment().topicPartitions()));
                // In any other state a rebalance is already in progress.
                if (!unassigned.isEmpty() && group.get().groupState() == GroupState.STABLE) {
                    consumer.enforceRebalance("some partitions are not assigned to any task");
                }
                close();
            }
        } catch (WakeupException e) {
            close();
        } catch (ExecutionException | KafkaException e) {
            LOG.debug("task {} cannot check whether all partitions are assigned", setup.id(), e);
            consumer.enforceRebalance("cannot check whether all partitions are assigned");
            close();
        }
    }

    private void describeGroup(Consumer<byte[], byte[]> consumer) {
        for (String topic : consumer.subscription()) {
            consumer.partitionsFor(topic, METADATA_TIMEOUT)
                    .forEach(partition -> unassigned.add(new TopicPartition(topic, partition.partition())));
        }
        unassigned.removeAll(consumer.assignment());
        done = unassigned.isEmpty();
        if (!done) {
            // Use the consumer's cluster and credentials.
            Map<String, Object> settings = SinkGroup.settings(setup);
            settings.keySet().retainAll(AdminClientConfig.configNames());
            admin = setup.clients().admin("connector-partitions-" + setup.id(), settings);
            String id = consumer.groupMetadata().groupId();
            group = admin.describeConsumerGroups(List.of(id)).describedGroups().get(id);
        }
    }

    @Override
    public void close() {
        done = true;
        if (admin != null) {
            admin.close(Duration.ZERO);
            admin = null;
        }
    }
}
