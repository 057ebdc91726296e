package io.millrace.streams.job;

import io.millrace.api.log.LocalLogs;
import io.millrace.api.log.LogReader;
import io.millrace.api.log.LogReader.Isolation;
import io.millrace.api.log.UnknownStartOffsetException;
import io.millrace.streams.checkpoint.Beginning;
import io.millrace.streams.checkpoint.Checkpoint;
import io.millrace.streams.checkpoint.CheckpointRecords;
import io.millrace.streams.checkpoint.Shape;
import io.millrace.streams.checkpoint.Topics;
import io.millrace.streams.checkpoint.UnfitStateException;
import io.millrace.streams.flow.Flow;
import io.millrace.streams.flow.InternalTopic;
import io.millrace.streams.flow.Kept;
import io.millrace.streams.flow.Layout;
import io.millrace.streams.flow.Part;
import io.millrace.streams.shard.Shard;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/**
 * What has to be settled before a job's tasks run: that its state fits, its internal topics, where it begins to read.
 *
 * @param share     which of its tasks these are
 * @param hasRivals whether the job may be, or have been, divided otherwise among nodes
 */
record JobStart(String job, Flow flow, Shard share, boolean hasRivals, JobTopics topics, LocalLogs logs, BooleanSupplier stopping) {

    /**
     * @param layout    of the tasks
     * @param seen      the topics that all of it holds for
     * @param beginning where to read from
     * @param metadata  what was committed beside these positions
     */
    record Ready(Layout layout, Topics seen, Beginning beginning, Map<TopicPartition, String> metadata, Positions positions) {}

    /**
     * @param transactions one of a worker's; those of all workers have fenced the earlier instance
     * @throws UnfitStateException if somebody has to decide something first
     */
    Ready prepare(InternalTopics admin, Transactions transactions) throws InterruptedException {
        Checkpoint checkpoint = Positions.read(logs, topics.checkpoint(), stopping);
        if (stopping.getAsBoolean()) {
            throw new InterruptedException("job " + job + " was stopped during startup");
        }
        Kept kept = flow.kept();
        Shape shape = new Shape(kept.parts(), kept.formats());
        checkpoint.check(job, kept.mayGrow() ? shape.asFarAsIn(checkpoint.shape()) : shape, topics.now());
        Layout layout = flow.layout(topic -> logs.partitions(topic).orElse(0));
        List<InternalTopic> own = new ArrayList<>(layout.topics());
        // Only its first partition is used, however many there are.
        own.add(new InternalTopic(topics.checkpoint(), logs.partitions(topics.checkpoint()).orElse(1), InternalTopic.Use.CHECKPOINT));
        create(admin, own);
        Topics seen = topics.now();
        checkpoint.recreatedInputs(seen).forEach(flow::onInputRecreated);
        // Others commit to the group meanwhile. As long as there is no checkpoint, all has to be looked at: it may be the state of another engine.
        boolean isFirst = checkpoint.isNone();
        Map<TopicPartition, OffsetAndMetadata> committed = admin.positions(job, isFirst || share.isAll() ? null : partitions(layout, seen));
        Map<TopicPartition, Long> offsets = new HashMap<>();
        committed.forEach((partition, offset) -> offsets.put(partition, offset.offset()));
        List<Beginning.Input> inputs = inputs(layout, seen, kept.mayGrow() && !committed.isEmpty(), isFirst ? Shard.ALL : share);
        // Another node may have started the job meanwhile. Its state would look like one whose offsets are lost.
        if (isFirst && inputs.stream().anyMatch(Beginning.Input::hasState) && !Positions.read(logs, topics.checkpoint(), stopping).isNone()) {
            return prepare(admin, transactions);
        }
        UnaryOperator<String> advice = topic -> flow.truncationAdvice(job, topic);
        Positions positions = new Positions(topics.checkpoint(), seen, logs, checkpoint, advice);
        positions.markTruncated(transactions, inputs);
        Beginning beginning = Beginning.of(job, inputs, checkpoint, offsets, advice).only(partition -> share.contains(flow.taskOf(partition)));
        Map<TopicPartition, String> metadata = new HashMap<>();
        beginning.positions().forEach((partition, offset) -> {
            OffsetAndMetadata there = committed.get(partition);
            metadata.put(partition, there != null && there.offset() == offset ? there.metadata() : "");
        });
        Map<String, String> changelogs = new TreeMap<>();
        // Those are still to come that hold what is made of a pattern's topics.
        topics.changelogs().stream().filter(changelog -> seen.partitions(changelog) > 0).forEach(changelog -> changelogs.put(changelog, seen.id(changelog)));
        positions.begin(transactions, CheckpointRecords.state(shape, changelogs), beginning.positions(), metadata);
        return new Ready(layout, seen, beginning, metadata, positions);
    }

    private void create(InternalTopics admin, List<InternalTopic> wanted) throws InterruptedException {
        List<InternalTopic> there = new ArrayList<>();
        for (InternalTopic topic : wanted) {
            if (logs.partitions(topic.name()).isPresent()) {
                there.add(topic);
                continue;
            }
            admin.create(topic);
            while (logs.partitions(topic.name()).isEmpty()) {
                if (stopping.getAsBoolean()) {
                    throw new InterruptedException("job " + job + " was stopped during startup");
                }
                Thread.sleep(5);
            }
        }
        for (InternalTopic topic : wanted) {
            int partitions = logs.partitions(topic.name()).orElse(topic.partitions());
            if (partitions != topic.partitions()) {
                throw new UnfitStateException("internal topic " + topic.name() + " has " + partitions + " partitions, but the job's inputs " + topics.read(topics.now())
                        + " require " + topic.partitions() + "; state cannot be moved between partitions: give the job another name, or, "
                        + UnfitStateException.anew(job));
            }
        }
        admin.configure(there);
    }

    /** Those that this share reads. */
    private List<TopicPartition> partitions(Layout layout, Topics seen) {
        List<TopicPartition> partitions = new ArrayList<>();
        for (int i = 0; i < flow.parts().size(); i++) {
            partitions.addAll(partitions(i, layout, seen, share));
        }
        return partitions;
    }

    private List<TopicPartition> partitions(int part, Layout layout, Topics seen, Shard shard) {
        return flow.parts().get(part).sources().stream()
                .flatMap(topic -> IntStream.range(0, seen.partitions(topic)).mapToObj(number -> new TopicPartition(topic, number)))
                .filter(partition -> flow.taskOf(partition) < layout.tasks().get(part) && shard.contains(flow.taskOf(partition))).toList();
    }

    /** @param positioned whether partitions without a position were never read, as others have one */
    private List<Beginning.Input> inputs(Layout layout, Topics seen, boolean positioned, Shard looked) throws InterruptedException {
        List<Beginning.Input> inputs = new ArrayList<>();
        List<Part> parts = flow.parts();
        for (int i = 0; i < parts.size(); i++) {
            for (TopicPartition partition : partitions(i, layout, seen, looked)) {
                boolean hasState = !positioned && parts.get(i).changelogs().stream()
                        .anyMatch(changelog -> reader(changelog, flow.taskOf(partition)).endOffset(Isolation.READ_UNCOMMITTED) > 0);
                LogReader reader = reader(partition.topic(), partition.partition());
                long end = reader.endOffset(Isolation.READ_UNCOMMITTED);
                long start = flow.beginsAtEnd(partition.topic()) ? end : awaitStartOffset(reader);
                inputs.add(new Beginning.Input(partition, seen.id(partition.topic()), start, end, hasState));
            }
        }
        return inputs;
    }

    /** An outage of the remote store must not use up the job's restarts. */
    private long awaitStartOffset(LogReader reader) throws InterruptedException {
        while (true) {
            try {
                return reader.startOffset();
            } catch (UnknownStartOffsetException _) {
                if (stopping.getAsBoolean()) {
                    throw new InterruptedException("job " + job + " was stopped during startup");
                }
            }
        }
    }

    private LogReader reader(String topic, int partition) {
        return logs.reader(topic, partition).orElseThrow(() -> new IllegalStateException(
                "partition " + topic + "-" + partition + " is not on this node; it was deleted, or is being moved"));
    }
}
