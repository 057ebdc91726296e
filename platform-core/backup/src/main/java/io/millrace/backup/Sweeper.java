package io.millrace.backup;

import io.millrace.api.objects.ObjectStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Deletes the objects that no generation needs. It needs no lock and no clock, because of two rules for writers:
 *
 * <ul>
 *   <li>A new object's name has the sequence number of the catalog that its writer has read, and only the replacement
 *       of that very catalog can commit it.
 *   <li>A new generation shares objects only with its cluster's newest generation in that catalog.
 * </ul>
 *
 * So an object that is older than some catalog, and that no generation of that catalog has, is never needed again. And
 * the generations that share an object are consecutive.
 */
record Sweeper(Repository repository) {

    List<ObjectStore.Entry> objects() throws IOException {
        List<ObjectStore.Entry> objects = new ArrayList<>();
        for (String prefix : Keys.DATA) {
            objects.addAll(repository.store().list(prefix));
        }
        objects.removeIf(object -> !Keys.isData(object.key()));
        return objects;
    }

    /** Reads all generations, and deletes nothing if one is unreadable. */
    void sweep() throws IOException {
        List<ObjectStore.Entry> objects = objects();
        Catalog catalog = repository
                .head()
                .orElseThrow(() -> new IOException(repository.location() + " has lost its manifest"))
                .catalog();
        Set<String> needed = new HashSet<>();
        for (Generation generation : catalog.generations()) {
            needed.addAll(repository.contents(generation).keys());
        }
        for (ObjectStore.Entry object : objects) {
            if (Keys.sequence(object.key()) < catalog.sequence() && !needed.contains(object.key())) {
                repository.store().delete(object.key());
            }
        }
    }

    /** Deletes what only the expired generations had, and reads only them and their remaining neighbors. */
    void expire(Catalog before, Catalog after) throws IOException {
        Set<Generation> kept = new HashSet<>(after.generations());
        Set<String> garbage = new HashSet<>();
        Set<Generation> neighbors = new HashSet<>();
        for (String cluster : before.clusters().keySet()) {
            List<Generation> generations = before.of(cluster);
            for (int i = 0; i < generations.size(); i++) {
                if (!kept.contains(generations.get(i))) {
                    garbage.addAll(repository.contents(generations.get(i)).keys());
                    neighbors.addAll(generations.subList(Math.max(0, i - 1), Math.min(generations.size(), i + 2)));
                }
            }
        }
        neighbors.retainAll(kept);
        for (Generation neighbor : neighbors) {
            garbage.removeAll(repository.contents(neighbor).keys());
        }
        for (String key : garbage) {
            repository.store().delete(key);
        }
    }
}
