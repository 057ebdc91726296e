package io.millrace.testing.disk;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.random.RandomGenerator;

/** A file's content, with the changes since its last fsync. */
final class FileInode extends Inode {

    /**
     * @param written null for a truncation to {@code position}
     * @param replaced the bytes that were at {@code position} before
     */
    private record Change(int position, ByteBuffer written, ByteBuffer replaced, int sizeBefore) {}

    private static final int SECTOR = 512;

    private final List<Change> unsynced = new ArrayList<>();
    /** Zero from {@link #size} on. */
    private byte[] bytes = {};

    private int size;

    @Override
    int size() {
        return size;
    }

    int read(ByteBuffer target, long position) {
        if (position >= size) {
            return target.hasRemaining() ? -1 : 0;
        }
        int count = (int) Math.min(target.remaining(), size - position);
        target.put(bytes, (int) position, count);
        return count;
    }

    int write(ByteBuffer source, int position) {
        ByteBuffer written = ByteBuffer.allocate(source.remaining()).put(source).flip();
        unsynced.add(new Change(position, written, range(position, position + written.limit()), size));
        put(position, written, 0, written.limit());
        return written.limit();
    }

    void truncate(int newSize) {
        if (newSize < size) {
            unsynced.add(new Change(newSize, null, range(newSize, size), size));
            resize(newSize);
        }
    }

    private ByteBuffer range(int from, int to) {
        return ByteBuffer.wrap(Arrays.copyOfRange(bytes, Math.min(from, size), Math.min(to, size)));
    }

    private void put(int position, ByteBuffer source, int from, int to) {
        if (from < to) {
            resize(Math.max(size, position + to));
            source.get(from, bytes, position + from, to - from);
        }
    }

    private void resize(int newSize) {
        if (newSize > bytes.length) {
            bytes = Arrays.copyOf(bytes, Math.max(newSize, 2 * bytes.length));
        } else if (newSize < size) {
            Arrays.fill(bytes, newSize, size, (byte) 0);
        }
        size = newSize;
    }

    @Override
    void sync() {
        unsynced.clear();
    }

    /** Keeps the first few changes. The last of them may be torn, and any of their sectors may be missing. */
    @Override
    void losePower(RandomGenerator random) {
        if (unsynced.isEmpty()) {
            return;
        }
        for (Change change : unsynced.reversed()) {
            put(change.position, change.replaced, 0, change.replaced.limit());
            resize(change.sizeBefore);
        }
        int kept = random.nextInt(unsynced.size() + 1);
        boolean losesSectors = random.nextInt(3) == 0;
        for (int i = 0; i < kept; i++) {
            Change change = unsynced.get(i);
            if (change.written == null) {
                resize(change.position);
                continue;
            }
            boolean isTorn = i == kept - 1 && random.nextBoolean();
            int length = isTorn ? random.nextInt(change.written.limit() + 1) : change.written.limit();
            resize(Math.max(size, change.position + length));
            for (int from = 0; from < length; ) {
                int to = Math.min(length, from + SECTOR - (change.position + from) % SECTOR);
                if (!losesSectors || random.nextInt(4) > 0) {
                    put(change.position, change.written, from, to);
                }
                from = to;
            }
        }
        sync();
    }

    @Override
    FileInode copy() {
        FileInode copy = new FileInode();
        copy.bytes = Arrays.copyOf(bytes, size);
        copy.size = size;
        copy.modifiedAt = modifiedAt;
        return copy;
    }
}
