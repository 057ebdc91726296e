package io.millrace.broker.mirror.control;

import io.millrace.broker.mirror.control.LagHistory.Lag;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;

/** Measures the lag of a mirror's topics from the end offsets that clients see on both sides. Thread-safe. */
final class LagMonitor {

    private final Target target;
    private final Site local;
    /** Guarded by this object's lock. */
    private final Map<String, LagHistory> histories = new HashMap<>();

    private volatile Map<String, Lag> lags = Map.of();
    private volatile long position = -1;
    private volatile Set<String> unavailable = Set.of();
    private final Map<TopicPartition, Long> sourceEnds = new ConcurrentHashMap<>();

    LagMonitor(Target target, Site local) {
        this.target = target;
        this.local = local;
    }

    /** Returns empty if the lag is unknown. */
    Optional<Lag> of(String topic) {
        return Optional.ofNullable(lags.get(topic));
    }

    /** Returns the sum of this cluster's end offsets in the last measurement. */
    long position() {
        return position;
    }

    /** Whether an end offset of the topic was requested and not received. */
    boolean isUnavailable(String topic) {
        return unavailable.contains(topic);
    }

    /** Returns the source's end offsets as they were last seen. */
    Map<TopicPartition, Long> lastSourceEnds() {
        return new HashMap<>(sourceEnds);
    }

    /** Makes every lag unknown. */
    void clear() {
        lags = Map.of();
    }

    /** Blocks. Also counts the source's partitions that do not exist here yet. */
    void measure(Site source, SourceState state, int timeoutMs) {
        Map<String, List<TopicPartition>> topics = new HashMap<>();
        Set<String> following = target.topics(Target.FOLLOWING);
        for (SourceTopic topic : state.topics().values()) {
            if (following.contains(topic.name())
                    && target.mark(topic.name())
                            .filter(mark -> mark.sourceTopicId().equals(topic.id()))
                            .isPresent()) {
                topics.put(
                        topic.name(),
                        IntStream.range(0, topic.partitions())
                                .mapToObj(index -> new TopicPartition(topic.name(), index))
                                .toList());
            }
        }
        long nowMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
        Map<TopicPartition, Long> theirs =
                source.ends(topics.values().stream().flatMap(List::stream).toList(), timeoutMs);
        Map<TopicPartition, Long> ours = local.ends(target.partitions(topics.keySet()), timeoutMs);
        sourceEnds.putAll(theirs);
        Set<String> readOnly = target.topics(Target.READ_ONLY);
        sourceEnds.keySet().removeIf(partition -> !readOnly.contains(partition.topic()));
        Map<String, Lag> measured = new HashMap<>();
        Set<String> missing = new HashSet<>();
        synchronized (this) {
            histories.keySet().retainAll(following);
            topics.forEach((topic, partitions) -> {
                List<TopicPartition> here = target.partitions(List.of(topic));
                if (!theirs.keySet().containsAll(partitions) || !ours.keySet().containsAll(here)) {
                    missing.add(topic);
                } else if (here.stream().allMatch(this::isComparable)) {
                    measured.put(
                            topic,
                            histories
                                    .computeIfAbsent(topic, _ -> new LagHistory())
                                    .add(nowMs, array(partitions, theirs), array(here, ours)));
                }
            });
            position = ours.values().stream().mapToLong(Long::longValue).sum();
            lags = measured;
            unavailable = missing;
        }
    }

    private boolean isComparable(TopicPartition partition) {
        return switch (target.partition(partition).state()) {
            case NEW, COPYING, SEALED, FENCED -> true;
            case STOPPED, ALIGNING, DISCARDING -> false;
        };
    }

    private static long[] array(List<TopicPartition> partitions, Map<TopicPartition, Long> ends) {
        return partitions.stream().mapToLong(ends::get).toArray();
    }
}
