package io.millrace.streams.checkpoint;

import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;

/** The topics that a job reads and those of its own, as they are at one moment; those that do not exist are left out. */
public record Topics(Map<String, Topic> byName) {

    /** @param id tells it from an earlier or later one of its name */
    public record Topic(String id, int partitions) {}

    public Topics {
        byName = Map.copyOf(byName);
    }

    /** 0 if there is no such topic. */
    public int partitions(String topic) {
        Topic found = byName.get(topic);
        return found == null ? 0 : found.partitions();
    }

    /** Empty if there is no such topic. */
    public String id(String topic) {
        Topic found = byName.get(topic);
        return found == null ? "" : found.id();
    }

    public boolean hasId(String topic, String id) {
        return id(topic).equals(id);
    }

    /** @return what happened to one of these topics until then; empty if they are all the same */
    public Optional<String> change(Topics later) {
        for (String name : new TreeSet<>(byName.keySet())) {
            Topic before = byName.get(name);
            Topic after = later.byName.get(name);
            if (after == null) {
                return Optional.of("topic " + name + " was deleted");
            }
            if (!after.id().equals(before.id())) {
                return Optional.of("topic " + name + " was deleted and recreated");
            }
            if (after.partitions() != before.partitions()) {
                return Optional.of("topic " + name + " has " + after.partitions() + " partitions instead of " + before.partitions());
            }
        }
        return Optional.empty();
    }
}
