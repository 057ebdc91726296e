package io.millrace.broker.log;

import io.millrace.broker.log.file.DurableFile;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/** The segments of a log that may have unsynced bytes, with the active one last. Guarded by the log's append lock. */
final class DirtySegments {

    /** One sync of the log up to {@code end}. */
    record Sync(List<Segment> segments, LogPosition end, boolean hasNewFile) {

        /** Blocks, and needs no append lock. */
        void run(PartitionFolder directory) throws IOException {
            for (Segment segment : segments) {
                segment.flush();
            }
            if (hasNewFile) {
                for (Segment segment : segments) {
                    RollMarker.delete(directory, segment.baseOffset());
                }
                DurableFile.syncFolder(directory.path());
            }
        }
    }

    private final List<Segment> segments = new ArrayList<>();

    void add(Segment segment) {
        if (!segments.contains(segment)) {
            segments.add(segment);
        }
    }

    void removeAll(Collection<Segment> removed) {
        segments.removeAll(removed);
    }

    /** @param isActiveNew whether the name of the active segment may not be durable */
    Sync beginSync(LogPosition end, boolean isActiveNew) {
        return new Sync(List.copyOf(segments), end, segments.size() > 1 || isActiveNew);
    }

    /** The last segment stays, because it may have grown since. */
    void endSync(Sync sync) {
        segments.removeAll(sync.segments().subList(0, sync.segments().size() - 1));
    }
}
