package io.millrace.broker.metadata;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Opaque values that are replicated to all nodes, by kind and name. Empty on a standalone node. Immutable. */
public final class SharedValues {

    static final SharedValues NONE = new SharedValues(new TreeMap<>());

    /** The inner maps are never modified. */
    private final Map<String, TreeMap<String, byte[]>> byKind;

    private SharedValues(Map<String, TreeMap<String, byte[]>> byKind) {
        this.byKind = byKind;
    }

    public Map<String, byte[]> of(String kind) {
        return Collections.unmodifiableMap(byKind.getOrDefault(kind, new TreeMap<>()));
    }

    /** Returns null if there is no such value. */
    public byte[] get(String kind, String name) {
        TreeMap<String, byte[]> values = byKind.get(kind);
        return values == null ? null : values.get(name);
    }

    /** Applies many changes at once, and copies each kind only once. */
    SharedValues with(List<MetadataRecord.ValueSet> sets) {
        Map<String, TreeMap<String, byte[]>> copied = new TreeMap<>();
        for (MetadataRecord.ValueSet set : sets) {
            TreeMap<String, byte[]> values = copied.computeIfAbsent(
                    set.kind(), kind -> new TreeMap<>(byKind.getOrDefault(kind, new TreeMap<>())));
            if (set.value() == null) {
                values.remove(set.name());
            } else {
                values.put(set.name(), set.value());
            }
        }
        Map<String, TreeMap<String, byte[]>> changed = new TreeMap<>(byKind);
        changed.putAll(copied);
        return new SharedValues(changed);
    }

    List<MetadataRecord> toRecords() {
        List<MetadataRecord> records = new ArrayList<>();
        byKind.forEach((kind, values) ->
                values.forEach((name, value) -> records.add(new MetadataRecord.ValueSet(kind, name, value))));
        return records;
    }
}
