package io.millrace.broker.local;

import io.millrace.api.cluster.SharedWork.Part;
import io.millrace.api.cluster.StickyAssignor;
import io.millrace.api.cluster.StickyAssignor.Holder;
import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.MetadataRecord.ValueSet;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * The assignment of connector tasks as the cluster metadata stores it: one value for each node that runs tasks. A value
 * counts only while its node is live or in its grace period, in the same broker epoch. Every change is decided on one image and committed
 * against that image's version, so two nodes never hold a task at once. Pure.
 */
final class TaskAssignment {

    static final String KIND = "task-assignment";

    /** @param revoking the tasks that were taken from the node and have not stopped yet */
    private record Entry(long epoch, Set<Part> assigned, Set<Part> revoking) {}

    private final ClusterImage image;
    private final Map<Integer, Entry> entries = new TreeMap<>();

    /** @param workers see {@link GracePeriods#workers} */
    TaskAssignment(ClusterImage image, Set<Integer> workers) {
        this.image = image;
        image.values().of(KIND).forEach((name, value) -> {
            Entry entry = decode(value);
            image.nodes()
                    .node(Integer.parseInt(name))
                    .filter(node -> node.epoch() == entry.epoch && (!node.fenced() || workers.contains(node.id())))
                    .ifPresent(node -> entries.put(node.id(), entry));
        });
    }

    /** Returns empty if the node has not joined. */
    Optional<Set<Part>> assignedTo(int node) {
        return Optional.ofNullable(entries.get(node)).map(Entry::assigned);
    }

    Map<Part, Integer> nodeByPart() {
        Map<Part, Integer> nodes = new HashMap<>();
        entries.forEach((node, entry) -> entry.assigned.forEach(part -> nodes.put(part, node)));
        return nodes;
    }

    /**
     * Returns the changes that a node which is ready for tasks has to commit.
     *
     * @param running the tasks that run on it or are about to
     * @param plan all tasks to run; null unless it is the leader
     */
    List<ValueSet> changes(int self, Set<Part> running, Set<Part> plan, Set<Integer> draining) {
        if (!image.nodes().isLive(self)) {
            return List.of();
        }
        Map<Integer, Entry> next = new TreeMap<>(entries);
        Entry own = entries.containsKey(self) ? entries.get(self) : join(self, running);
        next.put(self, new Entry(own.epoch, own.assigned, intersection(own.revoking, running)));
        if (plan != null) {
            assign(next, plan, draining);
        }
        Map<String, byte[]> stored = image.values().of(KIND);
        List<ValueSet> changes = new ArrayList<>();
        next.forEach((node, entry) -> {
            byte[] value = encode(entry);
            if (!Arrays.equals(value, stored.get(node.toString()))) {
                changes.add(new ValueSet(KIND, node.toString(), value));
            }
        });
        // A fenced node may return in the same epoch, and must then not find tasks that others have by now.
        stored.keySet().stream()
                .filter(name -> !next.containsKey(Integer.valueOf(name)))
                .forEach(name -> changes.add(new ValueSet(KIND, name, null)));
        return changes;
    }

    /** The node keeps what it already runs, such as all tasks at the end of a rolling upgrade, unless another has it. */
    private Entry join(int self, Set<Part> running) {
        Set<Part> free = new HashSet<>(running);
        for (Entry other : entries.values()) {
            free.removeAll(other.assigned);
            free.removeAll(other.revoking);
        }
        return new Entry(image.nodes().node(self).orElseThrow().epoch(), free, difference(running, free));
    }

    private static void assign(Map<Integer, Entry> entries, Set<Part> plan, Set<Integer> draining) {
        boolean hasOtherNodes = !draining.containsAll(entries.keySet());
        Map<Integer, Holder> holders = new HashMap<>();
        entries.forEach((node, entry) -> holders.put(
                node, new Holder(!hasOtherNodes || !draining.contains(node), entry.assigned, entry.revoking)));
        Map<Integer, Set<Part>> result = StickyAssignor.assign(plan, holders);
        entries.replaceAll((node, entry) -> {
            Set<Part> assigned = result.getOrDefault(node, Set.of());
            Set<Part> revoking = difference(entry.assigned, assigned);
            revoking.addAll(entry.revoking);
            return new Entry(entry.epoch, assigned, revoking);
        });
    }

    private static Set<Part> intersection(Set<Part> parts, Set<Part> others) {
        Set<Part> result = new HashSet<>(parts);
        result.retainAll(others);
        return result;
    }

    private static Set<Part> difference(Set<Part> parts, Set<Part> others) {
        Set<Part> result = new HashSet<>(parts);
        result.removeAll(others);
        return result;
    }

    private static byte[] encode(Entry entry) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            out.writeLong(entry.epoch);
            for (Set<Part> parts : List.of(entry.assigned, entry.revoking)) {
                out.writeInt(parts.size());
                for (Part part : StickyAssignor.ordered(parts)) {
                    out.writeUTF(part.work());
                    out.writeLong(part.version());
                    out.writeInt(part.number());
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot encode a task assignment", e);
        }
        return bytes.toByteArray();
    }

    private static Entry decode(byte[] value) {
        try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(value))) {
            return new Entry(in.readLong(), readParts(in), readParts(in));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot decode a task assignment", e);
        }
    }

    private static Set<Part> readParts(DataInputStream in) throws IOException {
        Set<Part> parts = new HashSet<>();
        for (int remaining = in.readInt(); remaining > 0; remaining--) {
            parts.add(new Part(in.readUTF(), in.readLong(), in.readInt()));
        }
        return parts;
    }
}
