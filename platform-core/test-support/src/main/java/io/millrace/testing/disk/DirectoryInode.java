package io.millrace.testing.disk;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;

/** A directory's entries, with the changes since its last fsync. */
final class DirectoryInode extends Inode {

    /** The random ID in a name such as {@code orders-0.ID-delete}. No seed determines it. */
    private static final Pattern RANDOM_ID = Pattern.compile("\\.[\\w-]{22}(?=-[a-z]+$)");

    private final Map<String, Inode> entries = new LinkedHashMap<>();
    /** Undoes one change each, oldest first. */
    private final List<Runnable> unsynced = new ArrayList<>();

    /** Returns null if there is no such entry. */
    Inode get(String name) {
        return entries.get(name);
    }

    /** Sorted by name. Names that differ only in a random ID are in the order of their creation. */
    List<String> names() {
        return entries.keySet().stream()
                .map(name -> Map.entry(RANDOM_ID.matcher(name).replaceFirst("."), name))
                .sorted(Map.Entry.comparingByKey())
                .map(Map.Entry::getValue)
                .toList();
    }

    /** @param inode null removes the entry */
    void put(String name, Inode inode) {
        Inode before = set(name, inode);
        unsynced.add(() -> set(name, before));
    }

    /** Is atomic, also in a power failure. */
    void rename(String from, String to) {
        Inode moved = set(from, null);
        Inode replaced = set(to, moved);
        unsynced.add(() -> {
            set(to, replaced);
            set(from, moved);
        });
    }

    private Inode set(String name, Inode inode) {
        return inode == null ? entries.remove(name) : entries.put(name, inode);
    }

    @Override
    int size() {
        return entries.size();
    }

    @Override
    void sync() {
        unsynced.clear();
    }

    /** Keeps the first few changes, as a journaling file system does, whatever happens to other directories. */
    @Override
    void losePower(RandomGenerator random) {
        int kept = random.nextInt(unsynced.size() + 1);
        unsynced.subList(kept, unsynced.size()).reversed().forEach(Runnable::run);
        sync();
        names().forEach(name -> get(name).losePower(random));
    }

    @Override
    DirectoryInode copy() {
        DirectoryInode copy = new DirectoryInode();
        entries.forEach((name, inode) -> copy.entries.put(name, inode.copy()));
        copy.modifiedAt = modifiedAt;
        return copy;
    }
}
