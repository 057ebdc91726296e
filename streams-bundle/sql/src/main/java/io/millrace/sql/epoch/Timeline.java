package io.millrace.sql.epoch;

import io.millrace.sql.source.SourceTable;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/**
 * The recent part of the epoch log, and the snapshots that it allows. Topics appear by their ids. Thread-safe.
 *
 * <p>A view's result counts for an epoch only if it derives from exactly that epoch's offsets. So records that are lost,
 * repeated or compacted can delay a reader, but cannot give it a state that never existed.
 *
 * <p>A {@link EpochRecord.Swap} changes results although no offset moves. It is a barrier for its readers: each takes a
 * step to it, and their earlier results do not count beyond it.
 */
public final class Timeline {

    /** Some minutes of a busy source. */
    private static final int MAX_EPOCHS = 4096;
    /** A reader that is further behind takes all epochs as one step. */
    private static final int MAX_BACKLOG = 256;

    private final Map<String, EpochRecord> last = new HashMap<>();
    /** By topic and epoch. A topic of a source or table is its own root. */
    private final Map<String, NavigableMap<Long, EpochRecord.Result>> results = new HashMap<>();

    /** By topic, the epochs of the swaps that change it. */
    private final Map<String, NavigableSet<Long>> barriers = new HashMap<>();
    /** By topic, the epoch of its own last swap. */
    private final Map<String, Long> swaps = new HashMap<>();

    /** By the topic of a table, the end of its last transaction with other tables. A late record must not undo a part of it. */
    private final Map<String, Long> floors = new HashMap<>();

    private final Map<Runnable, Collection<String>> listeners = new HashMap<>();

    private long version;

    /** Returns a number that differs after each change. */
    public synchronized long version() {
        return version;
    }

    public synchronized void apply(long offset, EpochRecord record) {
        version++;
        last.put(record.key(), record);
        switch (record) {
            // The clocks of the nodes differ, and may step back.
            case EpochRecord.Commit tick
            when tick.ends().getOrDefault(Ticks.ID, Long.MAX_VALUE) < Ticks.newest(this) -> {}
            case EpochRecord.Commit commit ->
                commit.ends().forEach((topic, end) -> {
                    if (commit.isOfSeveralTables()) {
                        floors.merge(topic, end, Math::max);
                    }
                    if (end >= floors.getOrDefault(topic, end)
                            && newest(topic)
                                    .filter(known -> known.ends().getFirst().equals(end))
                                    .isEmpty()) {
                        add(offset, new EpochRecord.Result(topic, 0, offset, Map.of(topic, end), List.of(end)));
                    }
                });
            // An epoch is beyond the offset only if the log was deleted.
            case EpochRecord.Result result -> add(Math.min(offset, result.epoch()), result);
            case EpochRecord.Schema schema -> notifyListeners(schema.topic());
            case EpochRecord.Swap swap -> {
                swaps.put(swap.topic(), offset);
                swap.readers()
                        .forEach(reader -> barriers.computeIfAbsent(reader, _ -> new TreeSet<>())
                                .add(offset));
                listeners.keySet().forEach(Runnable::run);
            }
        }
    }

    private void add(long epoch, EpochRecord.Result result) {
        NavigableMap<Long, EpochRecord.Result> history = results.computeIfAbsent(result.topic(), _ -> new TreeMap<>());
        history.put(epoch, result);
        if (history.size() > MAX_EPOCHS) {
            history.pollFirstEntry();
        }
        notifyListeners(result.topic());
    }

    private void notifyListeners(String topic) {
        listeners.forEach((listener, topics) -> {
            if (topics.contains(topic)) {
                listener.run();
            }
        });
    }

    /** Applies a tombstone. */
    public synchronized void remove(String key) {
        version++;
        last.remove(key);
        results.remove(key);
        floors.remove(key);
        barriers.remove(key);
        swaps.remove(key);
    }

    public synchronized void clear() {
        version++;
        last.clear();
        results.clear();
        floors.clear();
        barriers.clear();
        swaps.clear();
    }

    /** @param listener must not block */
    public synchronized void listen(Runnable listener, Collection<String> topics) {
        listeners.put(listener, topics);
    }

    public synchronized void unlisten(Runnable listener) {
        listeners.remove(listener);
    }

    /** Returns the last record with the key; null if there is none. */
    public synchronized EpochRecord last(String key) {
        return last.get(key);
    }

    public Optional<SourceTable> table(String topic) {
        return last(topic) instanceof EpochRecord.Schema schema ? Optional.of(schema.table()) : Optional.empty();
    }

    public synchronized Optional<EpochRecord.Result> newest(String topic) {
        return Optional.ofNullable(history(topic).lastEntry()).map(Map.Entry::getValue);
    }

    /** Returns where a root ended at the last epoch that it was part of; 0 if there is none. */
    public synchronized long lastKnownEnd(String root) {
        for (EpochRecord.Result result : history(root).descendingMap().values()) {
            if (result.ends().getFirst() != EpochRecord.Commit.UNKNOWN) {
                return result.ends().getFirst();
            }
        }
        return 0;
    }

    /** Returns where each of the roots ends now. */
    public synchronized Map<String, Long> ends(Collection<String> roots) {
        Map<String, Long> ends = new HashMap<>();
        roots.forEach(root ->
                newest(root).ifPresent(result -> ends.put(root, result.ends().getFirst())));
        return ends;
    }

    /** Returns the epoch from which a revision of a view may write its topic. */
    public synchronized Optional<Long> swapEpoch(String topic, int revision) {
        return Optional.ofNullable(swaps.get(topic))
                .filter(_ -> last(EpochRecord.Swap.key(topic)) instanceof EpochRecord.Swap swap
                        && swap.revision() == revision);
    }

    /** Whether a view has followed every swap of itself and its inputs. */
    public synchronized boolean hasFollowedSwaps(String topic) {
        return history(topic).ceilingKey(barrier(topic, Long.MAX_VALUE)) != null;
    }

    /** Returns the last barrier up to the epoch; -1 if there is none. */
    private long barrier(String topic, long epoch) {
        return Objects.requireNonNullElse(
                barriers.getOrDefault(topic, Collections.emptyNavigableSet()).floor(epoch), -1L);
    }

    private NavigableMap<Long, EpochRecord.Result> history(String topic) {
        return results.getOrDefault(topic, Collections.emptyNavigableMap());
    }

    /** Returns the latest epoch that all of the topics have completed. A view that was swapped does not go back. */
    public synchronized Optional<Snapshot> latest(Collection<String> topics) {
        long earliest = topics.stream()
                .filter(topic -> swaps.containsKey(topic) && history(topic).ceilingKey(swaps.get(topic)) != null)
                .mapToLong(swaps::get)
                .max()
                .orElse(Long.MIN_VALUE);
        return epochs(topics, Long.MAX_VALUE, NavigableMap::lowerKey, Comparator.reverseOrder())
                .takeWhile(epoch -> epoch >= earliest)
                .flatMap(epoch -> at(topics, epoch).stream())
                .findFirst();
    }

    /** Returns where a view stops next. Views stop at every epoch unless they lag, so they have epochs in common. */
    public synchronized Optional<Snapshot> next(Collection<String> topics, Snapshot current) {
        boolean lags = current.equals(Snapshot.NONE)
                || topics.stream()
                        .anyMatch(
                                topic -> history(topic).tailMap(current.epoch()).size() > MAX_BACKLOG);
        return latest(topics)
                .filter(latest -> latest.isAfter(current))
                .map(latest -> lags
                        ? latest
                        : epochs(topics, current.epoch(), NavigableMap::higherKey, Comparator.naturalOrder())
                                .flatMap(epoch -> at(topics, epoch).stream())
                                .filter(next -> next.isAfter(current))
                                .findFirst()
                                .orElse(latest));
    }

    /** Returns the step that takes a view over its last barrier when its inputs have no later epoch. */
    public synchronized Optional<Snapshot> crossing(String view, Collection<String> topics, Snapshot current) {
        long barrier = barrier(view, Long.MAX_VALUE);
        return current.epoch() >= barrier
                ? Optional.empty()
                : latest(topics)
                        .flatMap(latest -> at(topics, Math.max(barrier, latest.epoch())))
                        .filter(next -> next.covers(current.roots()));
    }

    /** Walks through the epochs at which one of the topics or of their roots has changed. */
    private Stream<Long> epochs(
            Collection<String> topics,
            long from,
            BiFunction<NavigableMap<Long, EpochRecord.Result>, Long, Long> step,
            Comparator<Long> order) {
        Set<String> related = new HashSet<>(topics);
        topics.forEach(topic ->
                newest(topic).ifPresent(result -> related.addAll(result.roots().keySet())));
        return Stream.iterate(
                        from,
                        Objects::nonNull,
                        epoch -> related.stream()
                                .map(topic -> step.apply(history(topic), epoch))
                                .filter(Objects::nonNull)
                                .min(order)
                                .orElse(null))
                .skip(1);
    }

    private Optional<Snapshot> at(Collection<String> topics, long epoch) {
        Map<String, Long> roots = new HashMap<>();
        Map<String, List<Long>> ends = new HashMap<>();
        for (String topic : topics) {
            Map.Entry<Long, EpochRecord.Result> found = history(topic).floorEntry(epoch);
            if (found == null
                    || found.getKey() < barrier(topic, epoch)
                    || !holdsAt(found.getValue(), found.getKey() == epoch, epoch)) {
                return Optional.empty();
            }
            roots.putAll(found.getValue().roots());
            ends.put(topic, found.getValue().ends());
        }
        return Optional.of(new Snapshot(epoch, roots, ends));
    }

    private boolean holdsAt(EpochRecord.Result result, boolean isItsEpoch, long epoch) {
        long end = result.ends().getFirst();
        return table(result.topic()).map(table -> table.offsets().allows(end)).orElse(end >= 0)
                && result.roots().entrySet().stream().allMatch(root -> {
                    Map.Entry<Long, EpochRecord.Result> then =
                            history(root.getKey()).floorEntry(epoch);
                    return then == null
                            ? isItsEpoch
                            : then.getValue().ends().getFirst().equals(root.getValue());
                });
    }
}
