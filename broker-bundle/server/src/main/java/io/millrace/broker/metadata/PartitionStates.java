package io.millrace.broker.metadata;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.Uuid;

/**
 * The partition states that the controller has set, by topic, and the topics with a fixed replication factor. Empty on
 * a standalone node. Immutable.
 */
final class PartitionStates {

    static final PartitionStates NONE = new PartitionStates(Map.of(), Set.of());

    /** Indexed by partition. The arrays are never modified. */
    private final Map<Uuid, PartitionState[]> byTopic;

    private final Set<Uuid> fixed;

    private PartitionStates(Map<Uuid, PartitionState[]> byTopic, Set<Uuid> fixed) {
        this.byTopic = byTopic;
        this.fixed = fixed;
    }

    boolean isFixed(Uuid topic) {
        return fixed.contains(topic);
    }

    PartitionStates withFixed(Uuid topic) {
        Set<Uuid> copy = new HashSet<>(fixed);
        copy.add(topic);
        return new PartitionStates(byTopic, copy);
    }

    /** @return null if none was set */
    PartitionState get(Uuid topic, int index) {
        PartitionState[] states = byTopic.get(topic);
        return states == null || index >= states.length ? null : states[index];
    }

    /** Applies many changes at once, because fencing a node changes all its partitions. */
    PartitionStates with(List<MetadataRecord.PartitionSet> changes) {
        if (changes.isEmpty()) {
            return this;
        }
        Map<Uuid, PartitionState[]> changed = new HashMap<>(byTopic);
        Map<Uuid, PartitionState[]> copied = new HashMap<>();
        for (MetadataRecord.PartitionSet set : changes) {
            PartitionState[] states = copied.computeIfAbsent(
                    set.topic(),
                    topic -> changed.getOrDefault(topic, new PartitionState[0]).clone());
            if (set.index() >= states.length) {
                states = Arrays.copyOf(states, set.index() + 1);
                copied.put(set.topic(), states);
            }
            states[set.index()] = set.state();
        }
        changed.putAll(copied);
        return new PartitionStates(changed, fixed);
    }

    PartitionStates without(Uuid topic) {
        if (!byTopic.containsKey(topic) && !fixed.contains(topic)) {
            return this;
        }
        Set<Uuid> remainingFixed = new HashSet<>(fixed);
        remainingFixed.remove(topic);
        Map<Uuid, PartitionState[]> remaining = new HashMap<>(byTopic);
        remaining.remove(topic);
        return new PartitionStates(remaining, remainingFixed);
    }

    List<MetadataRecord> toRecords(Uuid topic) {
        List<MetadataRecord> records = new ArrayList<>();
        if (fixed.contains(topic)) {
            records.add(new MetadataRecord.ReplicationFixed(topic));
        }
        PartitionState[] states = byTopic.getOrDefault(topic, new PartitionState[0]);
        for (int index = 0; index < states.length; index++) {
            if (states[index] != null) {
                records.add(new MetadataRecord.PartitionSet(topic, index, states[index]));
            }
        }
        return records;
    }
}
