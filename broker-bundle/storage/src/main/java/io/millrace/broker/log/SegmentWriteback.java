package io.millrace.broker.log;

import io.millrace.broker.log.WritebackPacer.Chunk;
import io.millrace.broker.log.file.SyncFileRange;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Submits the chunks that {@link WritebackPacer} chooses for a log directory. It has its own thread, because the
 * kernel may block the submission.
 */
final class SegmentWriteback implements AutoCloseable {

    private final WritebackPacer<Segment> pacer = new WritebackPacer<>();
    private final AtomicBoolean busy = new AtomicBoolean();
    private final ExecutorService executor;

    SegmentWriteback(LogThreads threads) {
        this.executor = threads.executor("segment-writeback");
    }

    /** Called after each write to the journal by the thread that commits, but not after {@link #close}. */
    void committed(List<JournalCommit> commits) {
        for (JournalCommit commit : commits) {
            LogPosition end = commit.end();
            pacer.committed(end.segment(), end.segment().writeback(), end.position());
        }
        pacer.endCommit(busy.get()).ifPresent(this::submit);
    }

    private void submit(Chunk<Segment> chunk) {
        busy.set(true);
        executor.execute(() -> {
            try {
                SyncFileRange.startWriteback(chunk.segment().logFile(), chunk.from(), chunk.to() - chunk.from());
            } finally {
                busy.set(false);
            }
        });
    }

    @Override
    public void close() {
        executor.shutdown();
    }
}
