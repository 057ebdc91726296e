package io.millrace.streams.job;

import io.millrace.api.broker.Broker;
import io.millrace.api.log.LocalLogs;
import io.millrace.streams.checkpoint.Checkpoint;
import io.millrace.streams.checkpoint.Topics;
import io.millrace.streams.checkpoint.UnfitStateException;
import io.millrace.streams.plan.Plan;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/**
 * Prepares a job that last ran on Millrace's engine for Kafka Streams, which does not read the checkpoint topic. If the
 * group's offsets have expired, only that topic has them, and Kafka Streams would apply the input to the state again.
 */
record EngineHandover(String job, Broker broker, LocalLogs logs) {

    /**
     * Fences the producers of Millrace's engine, and commits the offsets that the group lacks. Does nothing for a job
     * without a checkpoint topic.
     *
     * @throws UnfitStateException if a changelog topic was deleted
     */
    void prepare(BooleanSupplier stopping) throws InterruptedException {
        if (!hasCheckpoint()) {
            return;
        }
        // Another node may complete the handover and delete the checkpoint topic at any time.
        BooleanSupplier cancelled = () -> stopping.getAsBoolean() || !hasCheckpoint();
        try (InternalTopics admin = new InternalTopics(broker.clientSettings("Job:" + job), job)) {
            admin.fence(
                    Pattern.compile(Pattern.quote(job) + "(-\\d+|/\\d+/\\d+)").asMatchPredicate());
            Checkpoint checkpoint = Positions.read(logs, Plan.checkpointTopic(job), cancelled);
            if (!cancelled.getAsBoolean()) {
                checkpoint.shape().ifPresent(shape -> checkpoint.check(job, shape, changelogs(checkpoint)));
                commitMissingOffsets(admin, checkpoint);
            }
        } catch (RuntimeException e) {
            if (hasCheckpoint()) {
                throw e;
            }
        }
    }

    private boolean hasCheckpoint() {
        return logs.partitions(Plan.checkpointTopic(job)).isPresent();
    }

    private Topics changelogs(Checkpoint checkpoint) {
        Map<String, Topics.Topic> existing = new HashMap<>();
        for (String name : checkpoint.changelogs().keySet()) {
            logs.topicId(name)
                    .ifPresent(id -> existing.put(
                            name, new Topics.Topic(id, logs.partitions(name).orElse(0))));
        }
        return new Topics(existing);
    }

    private void commitMissingOffsets(InternalTopics admin, Checkpoint checkpoint) throws InterruptedException {
        Map<TopicPartition, OffsetAndMetadata> missing = new HashMap<>();
        checkpoint.positions().forEach((partition, position) -> {
            // The offsets of a deleted topic do not apply to a new topic of the same name.
            if (logs.topicId(partition.topic())
                    .filter(position.topicId()::equals)
                    .isPresent()) {
                missing.put(partition, new OffsetAndMetadata(position.offset()));
            }
        });
        missing.keySet().removeAll(admin.positions(job, null).keySet());
        if (!missing.isEmpty()) {
            admin.commit(job, missing);
        }
    }
}
