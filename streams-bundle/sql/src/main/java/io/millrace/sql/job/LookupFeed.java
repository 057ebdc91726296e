package io.millrace.sql.job;

import io.millrace.sql.epoch.Epochs;
import io.millrace.sql.epoch.Snapshot;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Orders the inputs of a view with lookup joins, in rounds. Each round first reads the tables as far as they were when it
 * began, and then the records that the streams had by then. So a record sees every change that reached its topic earlier.
 */
final class LookupFeed {

    private final Epochs epochs;
    private final List<ViewInput> tables;
    private final List<ViewInput> streams;
    /** Where the round ends, by topic and partition. */
    private final Map<String, List<Long>> ends = new HashMap<>();

    private int turn;

    LookupFeed(List<ViewInput> inputs, Set<String> tableTopics, Epochs epochs) {
        this.epochs = epochs;
        this.tables = inputs.stream()
                .filter(input -> tableTopics.contains(input.topic()))
                .toList();
        this.streams = inputs.stream().filter(input -> !tables.contains(input)).toList();
    }

    /** Processes at most one record, and returns whether it did. */
    boolean processNext(long now) {
        return continueRound() || (beginRound(now) && continueRound());
    }

    private boolean continueRound() {
        boolean loaded = true;
        for (ViewInput table : tables) {
            if (isBehind(table) && table.processNext()) {
                return true;
            }
            loaded &= !isBehind(table);
        }
        // Streams take turns, because the slowest holds back the watermark.
        for (int tried = 0; loaded && tried < streams.size(); tried++) {
            turn = (turn + 1) % streams.size();
            if (isBehind(streams.get(turn)) && streams.get(turn).processNext()) {
                return true;
            }
        }
        return false;
    }

    private boolean isBehind(ViewInput input) {
        return !ends.isEmpty() && input.position() < ends.get(input.topic()).get(input.partition());
    }

    private boolean beginRound(long now) {
        if (tables.stream().anyMatch(table -> !table.follow(now) || isBehind(table))
                || (streams.stream().noneMatch(ViewInput::hasHead)
                        && tables.stream().noneMatch(ViewInput::hasHead))) {
            return false;
        }
        Map<String, List<Long>> next = new HashMap<>();
        streams.forEach(stream -> next.computeIfAbsent(stream.topic(), epochs::ends));
        for (ViewInput table : tables) {
            if (table.isDatabaseTable()) {
                // Only an epoch tells that a snapshot or a transaction is complete.
                String id = epochs.id(table.topic());
                Optional<Snapshot> latest = epochs.timeline().latest(List.of(id));
                if (latest.isEmpty() || table.precedesSnapshot(latest.get().end(id, 0))) {
                    return false;
                }
                next.put(table.topic(), latest.get().ends().get(id));
            } else {
                next.computeIfAbsent(table.topic(), epochs::ends);
            }
        }
        ends.putAll(next);
        return true;
    }
}
