package io.millrace.connect.sink;

import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.WakeupException;
import org.apache.kafka.connect.sink.SinkTask;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The partitions that a sink task has: opened when they come, given from where the task wants them, flushed and closed when they go. For the task's thread. */
final class Assignment implements ConsumerRebalanceListener {

    private static final Logger LOG = LoggerFactory.getLogger(Assignment.class);

    private final Consumer<byte[], byte[]> consumer;
    private final SinkTask task;
    private final SinkContext context;
    private final SinkOffsets offsets;
    private final SinkBatch batch;
    private final Runnable hold;
    private final Set<TopicPartition> opened = new HashSet<>();
    private RuntimeException failure;
    private boolean given;
    private boolean ended;

    /** @param hold pauses what must not be fetched now */
    Assignment(Consumer<byte[], byte[]> consumer, SinkTask task, SinkContext context, SinkOffsets offsets, SinkBatch batch, Runnable hold) {
        this.consumer = consumer;
        this.task = task;
        this.context = context;
        this.offsets = offsets;
        this.batch = batch;
        this.hold = hold;
    }

    /** Whether the group has said which they are, be it none. */
    boolean isGiven() {
        return given;
    }

    int size() {
        return opened.size();
    }

    /** Throws what the task threw during a rebalance: the consumer would swallow it, and the task must fail of it. */
    void check() {
        if (failure != null) {
            throw failure;
        }
    }

    /** Goes to the offsets that the task has asked for. What it asks for before it has any partition waits for the first ones. */
    void rewind() {
        if (opened.isEmpty()) {
            return;
        }
        context.takeRewinds().forEach((partition, offset) -> {
            if (offset == null || !opened.contains(partition)) {
                LOG.warn("ignoring offset {} of {} requested by a sink task: {}", offset, partition, offset == null ? "the offset is null" : "the partition is not assigned to the task");
                return;
            }
            consumer.seek(partition, offset);
            offsets.begins(partition, offset);
            batch.drop(Set.of(partition));
        });
    }

    /** @param flushed whether what the task was given is flushed and committed before */
    void end(boolean flushed) throws InterruptedException {
        ended = true;
        close(List.copyOf(opened), flushed);
    }

    private void close(Collection<TopicPartition> partitions, boolean flushed) throws InterruptedException {
        Set<TopicPartition> closing = new HashSet<>(partitions);
        closing.retainAll(opened);
        if (closing.isEmpty()) {
            return;
        }
        opened.removeAll(closing);
        try {
            if (flushed) {
                offsets.close(task, closing);
            } else {
                task.close(closing);
            }
        } finally {
            offsets.drop(closing);
            batch.drop(closing);
        }
    }

    @Override
    public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
        given = true;
        guard(() -> {
            offsets.assigned(partitions);
            // What the task has paused stays so when the partition comes back to it.
            context.paused().retainAll(consumer.assignment());
            consumer.pause(context.paused());
            hold.run();
            if (!partitions.isEmpty() && failure == null) {
                opened.addAll(partitions);
                task.open(partitions);
                rewind();
            }
        });
    }

    @Override
    public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
        guard(() -> close(partitions, true));
    }

    @Override
    public void onPartitionsLost(Collection<TopicPartition> partitions) {
        guard(() -> close(partitions, false));
    }

    private interface Step {
        void run() throws InterruptedException;
    }

    private void guard(Step step) {
        if (ended) {
            return;
        }
        try {
            step.run();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (WakeupException e) {
            throw e;
        } catch (RuntimeException e) {
            failure = e;
        }
    }

    /** Records between the consumer and the ends of its partitions. */
    long lag() {
        long lag = 0;
        for (TopicPartition partition : consumer.assignment()) {
            lag += consumer.currentLag(partition).orElse(0);
        }
        return lag;
    }
}
