package io.millrace.broker.log;

import java.lang.ref.PhantomReference;
import java.lang.ref.ReferenceQueue;
import java.nio.channels.FileChannel;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.Set;
import java.util.function.IntSupplier;

/**
 * The segment files that are open, at most so many of them: the longest unused ones are let go. Thread-safe.
 *
 * <p>A file that is let go is not closed here, since slices of it may still be on their way to a client. It closes when nobody refers to it any
 * more, which the garbage collector finds out; if too many wait for that, it is asked to look.
 */
final class OpenSegments {

    /** Bounds the work of one call while most segments are in use. */
    private static final int MAX_LOOKS = 64;

    private final IntSupplier logs;
    private long processLimit = -1;
    private final ArrayDeque<SegmentFile> open = new ArrayDeque<>();
    private final ReferenceQueue<FileChannel> closed = new ReferenceQueue<>();
    private final Set<PhantomReference<FileChannel>> leaving = new HashSet<>();

    /** @param logs the number of logs in the store */
    OpenSegments(IntSupplier logs) {
        this.logs = logs;
    }

    private FileBudget budget() {
        if (processLimit < 0) {
            processLimit = FileBudget.processLimit();
        }
        return FileBudget.of(processLimit, logs.getAsInt());
    }

    synchronized void opened(SegmentFile segment) {
        open.add(segment);
        int capacity = open.size() > FileBudget.MIN_FILES ? budget().maxOpen() : FileBudget.MIN_FILES;
        // Those used lately lose their mark, and may go when their turn comes again.
        for (int looks = MAX_LOOKS; open.size() > capacity && looks > 0; looks--) {
            SegmentFile oldest = open.poll();
            if (oldest == segment || oldest.isInUse()) {
                open.add(oldest);
                continue;
            }
            FileChannel left = oldest.release();
            if (left != null) {
                leave(left);
            }
        }
        collect();
    }

    /** The segment uses another file from now on. */
    synchronized void moved(SegmentFile segment, FileChannel left) {
        open.remove(segment);
        leave(left);
        collect();
    }

    private void leave(FileChannel left) {
        leaving.add(new PhantomReference<>(left, closed));
    }

    private void collect() {
        for (Object gone; (gone = closed.poll()) != null; ) {
            leaving.remove(gone);
        }
        if (leaving.size() > FileBudget.MIN_FILES && leaving.size() > budget().maxReleased()) {
            leaving.clear();
            System.gc();
        }
    }

    synchronized void closed(SegmentFile segment) {
        open.remove(segment);
    }

    synchronized int count() {
        return open.size();
    }
}
