package io.millrace.broker.mirror.control;

import static org.apache.kafka.common.IsolationLevel.READ_COMMITTED;
import static org.apache.kafka.common.IsolationLevel.READ_UNCOMMITTED;

import io.millrace.broker.mirror.MirrorPartition;
import io.millrace.broker.mirror.MirrorTopic.Phase;
import io.millrace.broker.mirror.control.RecordComparison.OneSided;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

/**
 * Compares a mirror's topics with their source by reading both as a client, once with and once without the records of
 * aborted transactions. Each partition is compared up to where the source ended when its turn came.
 */
final class Verification {

    private static final Duration STALL = Duration.ofSeconds(30);
    private static final Duration SILENCE = Duration.ofSeconds(2);
    /** Retention may delete the beginning of a partition while it is read. */
    private static final int ATTEMPTS = 3;

    private record Side(RangeReader all, RangeReader committed) {}

    private final MirrorSync sync;
    private final Target target;
    private final Operation operation;
    private final Scope scope;
    private final Findings findings = new Findings();
    private final List<String> notCompared = new ArrayList<>();

    Verification(MirrorSync sync, Operation operation, Scope scope) {
        this.sync = sync;
        this.target = sync.target();
        this.operation = operation;
        this.scope = scope;
    }

    Map<String, Object> run() {
        sync.follow(scope, findings);
        Set<String> topics = scope.select(target.topics(Phase.values()));
        Set<String> promoted = target.topics(Phase.PROMOTED);
        SourceState state = sync.source()
                .read(target.mirror().sourceClusterId(), target.config(), topics, topic -> !topics.contains(topic));
        if (topics.isEmpty()) {
            findings.problems().add("the mirror has no topics to compare");
        }
        findings.problems().addAll(target.stops(topics));
        List<Map<String, Object>> rows = new ArrayList<>();
        Site remote = sync.source().site();
        try (RangeReader theirs = new RangeReader(remote, READ_UNCOMMITTED, operation);
                RangeReader theirsCommitted = new RangeReader(remote, READ_COMMITTED, operation);
                RangeReader ours = new RangeReader(sync.local(), READ_UNCOMMITTED, operation);
                RangeReader oursCommitted = new RangeReader(sync.local(), READ_COMMITTED, operation)) {
            for (String topic : topics) {
                rows.add(compareTopic(
                        topic,
                        state.topics().get(topic),
                        new Side(theirs, theirsCommitted),
                        new Side(ours, oursCommitted)));
                if (promoted.contains(topic)) {
                    notCompared.add("topic " + topic + " from its promotion on");
                }
            }
        }
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("equal", findings.problems().isEmpty());
        json.put("topics", rows);
        json.put("not_compared", notCompared);
        return findings.addTo(json);
    }

    /** @param source null if the source does not have the topic */
    private Map<String, Object> compareTopic(String topic, SourceTopic source, Side theirs, Side ours) {
        Map<String, Object> row = new LinkedHashMap<>(Map.of("topic", topic));
        row.put("result", "not compared");
        if (source == null) {
            findings.problems().add("topic " + topic + " cannot be read at the source");
            return row;
        }
        boolean isCompacted = source.own()
                .getOrDefault("cleanup.policy", source.inherited().getOrDefault("cleanup.policy", ""))
                .contains("compact");
        Map<String, Long> counts = new HashMap<>();
        boolean isEqual = true;
        boolean isComplete = true;
        for (int index = 0; index < source.partitions(); index++) {
            TopicPartition partition = new TopicPartition(topic, index);
            try {
                if (target.metadata().partition(partition).isEmpty()) {
                    throw new IllegalStateException("it does not exist here");
                }
                Result result = compareWithRetries(partition, isCompacted, theirs, ours);
                result.counts.forEach((name, count) -> counts.merge(name, count, Long::sum));
                result.differences.forEach(it -> findings.problems().add("partition " + partition + ": " + it));
                isEqual &= result.differences.isEmpty();
            } catch (CancellationException e) {
                throw e;
            } catch (KafkaException | IllegalStateException e) {
                findings.problems().add("partition " + partition + " could not be compared: " + e.getMessage());
                isComplete = false;
            }
        }
        row.put("result", !isEqual ? "differs" : isComplete ? "equal" : "not compared");
        row.putAll(counts);
        return row;
    }

    private record Result(Map<String, Long> counts, List<String> differences) {}

    private Result compareWithRetries(TopicPartition partition, boolean isCompacted, Side theirs, Side ours) {
        for (int attempt = 1; ; attempt++) {
            try {
                return compare(partition, isCompacted, theirs, ours);
            } catch (OffsetOutOfRangeException e) {
                if (attempt == ATTEMPTS) {
                    throw new IllegalStateException("its records are deleted faster than they are read", e);
                }
            }
        }
    }

    private Result compare(TopicPartition partition, boolean isCompacted, Side theirs, Side ours) {
        List<String> differences = new ArrayList<>();
        Optional<Long> point = target.mark(partition.topic())
                .filter(mark -> mark.phase() == Phase.PROMOTED)
                .flatMap(_ -> target.partition(partition).point())
                .map(MirrorPartition.Point::offset);
        // The order matters on a live source: it can only have grown by the time of a later request.
        long copied = point.orElseGet(() -> ours.all.end(partition));
        long stableBefore = theirs.committed.end(partition);
        long sourceEnd = theirs.all.end(partition);
        if (copied > sourceEnd) {
            differences.add("it ends at offset " + copied + " here, but at " + sourceEnd + " at the source");
        }
        long end = Math.min(sourceEnd, point.isPresent() ? copied : awaitCopy(partition, ours, sourceEnd));
        if (end < sourceEnd && point.isEmpty()) {
            differences.add("the offsets from " + end + " to " + sourceEnd + " do not arrive");
        }
        long ourStart = ours.all.start(partition);
        long theirStart = theirs.all.start(partition);
        long start = Math.min(end, Math.max(ourStart, theirStart));
        if (ourStart > theirStart && point.isEmpty()) {
            differences.add("it starts at offset " + ourStart + " here, but at " + theirStart + " at the source");
        } else if (ourStart != theirStart) {
            notCompared.add("partition " + partition + " before offset " + start + ", which one side has deleted");
        }
        long ourStable = ours.committed.end(partition);
        if (ourStable < Math.min(stableBefore, end) && end == sourceEnd && point.isEmpty()) {
            differences.add("the transaction at offset " + ourStable + " is open here, but not at the source");
        }
        long decided = Math.clamp(Math.min(theirs.committed.end(partition), ourStable), start, end);
        if (decided < end) {
            notCompared.add("the outcome of the transactions of partition " + partition + " from offset " + decided);
        }

        // Compaction also removes aborted records, so only the committed ones show what it may explain.
        RecordComparison all = new RecordComparison();
        all.compare(
                theirs.all.read(partition, start, end),
                ours.all.read(partition, start, end),
                isCompacted ? OneSided.SKIPPED : OneSided.DIFFERS);
        RecordComparison committed = new RecordComparison();
        committed.compare(
                theirs.committed.read(partition, start, decided),
                ours.committed.read(partition, start, decided),
                isCompacted ? OneSided.MAY_BE_COMPACTED : OneSided.DIFFERS);
        committed.settle(
                () -> theirs.committed.read(partition, start, theirs.committed.end(partition)),
                () -> ours.committed.read(partition, start, ours.committed.end(partition)));
        boolean onlyCommittedDiffer =
                all.examples().isEmpty() && !committed.examples().isEmpty();
        RecordComparison decisive = onlyCommittedDiffer ? committed : all;
        decisive.examples().forEach(it -> differences.add(it + (onlyCommittedDiffer ? " for read_committed" : "")));
        return new Result(decisive.counts(), differences);
    }

    /** Returns this side's end, once it has reached the offset or has stopped advancing. */
    private long awaitCopy(TopicPartition partition, Side ours, long offset) {
        long end = ours.all.end(partition);
        long progressAt = System.nanoTime();
        long silentUntil = progressAt + SILENCE.toNanos();
        while (end < offset
                && System.nanoTime() - progressAt < STALL.toNanos()
                && target.partition(partition).stop().isEmpty()) {
            operation.pause(
                    System.nanoTime() - silentUntil < 0 ? null : "topic " + partition.topic() + " is being copied");
            long next = ours.all.end(partition);
            progressAt = next > end ? System.nanoTime() : progressAt;
            end = next;
        }
        return end;
    }
}
