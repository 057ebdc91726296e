package io.millrace.schemas.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.schemas.registry.Change;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** A topic of encoded records that several nodes share, with Kafka's fencing and compaction. Not thread-safe. */
public final class InMemoryTopic {

    private final NavigableMap<Integer, RecordCodec.Entry> records = new TreeMap<>();
    private int endOffset;
    private final Map<String, Integer> highestIds = new HashMap<>();
    private Connection writer;
    private Runnable beforeNextAppend;
    private boolean losesNextAcknowledgment;

    /** Returns the store of a node that has just started. */
    public RegistryStore startNode() {
        return startNode(SizeLimit.NONE);
    }

    public RegistryStore startNode(SizeLimit limit) {
        return new RegistryStore(new Connection(), (_, _) -> {}, "another registry owns the topic", limit);
    }

    public SchemaLog connect() {
        return new Connection();
    }

    public RegistryStore startNodeThatTakesOver() {
        return new RegistryStore(new Connection(), (_, _) -> {}, null, SizeLimit.NONE);
    }

    /** Lets something happen between a node's decision and its append. */
    public void beforeNextAppend(Runnable action) {
        beforeNextAppend = action;
    }

    public void loseNextAcknowledgment() {
        losesNextAcknowledgment = true;
    }

    public void add(String key, String value) {
        records.put(
                endOffset++, new RecordCodec.Entry(key.getBytes(UTF_8), value == null ? null : value.getBytes(UTF_8)));
    }

    /** Returns each record as {@code KEY VALUE}. */
    List<String> contents() {
        return records.values().stream()
                .map(entry -> new String(entry.key(), UTF_8) + " "
                        + (entry.value() == null ? null : new String(entry.value(), UTF_8)))
                .toList();
    }

    void loseAllRecords() {
        records.clear();
    }

    /** Keeps the last record of each key, and drops tombstones. */
    public void compact() {
        Set<String> seen = new HashSet<>();
        records.descendingMap()
                .values()
                .removeIf(entry -> !seen.add(new String(entry.key(), UTF_8)) || entry.value() == null);
    }

    private final class Connection implements SchemaLog {

        private final RecordCodec codec = new RecordCodec();
        private int position;

        @Override
        public void readToEnd(Reader reader) {
            reader.apply(records.tailMap(position).values().stream()
                    .flatMap(entry -> decode(entry).stream())
                    .toList());
            position = endOffset;
        }

        private Optional<Change> decode(RecordCodec.Entry entry) {
            try {
                return codec.decode(entry.key(), entry.value());
            } catch (IllegalArgumentException _) {
                return Optional.empty();
            }
        }

        @Override
        public Map<String, Integer> fenceOtherWriters(boolean isForBulkWrite) {
            writer = this;
            return Map.copyOf(highestIds);
        }

        @Override
        public boolean append(List<Change> changes) {
            codec.requireReadable();
            Runnable action = beforeNextAppend;
            beforeNextAppend = null;
            if (action != null) {
                action.run();
            }
            if (writer != this) {
                return false;
            }
            changes.stream()
                    .flatMap(change -> codec.encode(change).stream())
                    .forEach(entry -> records.put(endOffset++, entry));
            for (Change change : changes) {
                if (change instanceof Change.PutHighestId(String context, int id)) {
                    highestIds.put(context, id);
                }
            }
            boolean isAcknowledged = !losesNextAcknowledgment;
            losesNextAcknowledgment = false;
            return isAcknowledged;
        }

        @Override
        public void close() {
            // Holds no resources.
        }
    }
}
