package io.millrace.broker.log;

import java.io.IOException;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Removes what the topics' retention no longer wants. Thread-safe. */
final class LogRetention {

    private static final Logger LOG = LoggerFactory.getLogger(LogRetention.class);

    private final Clock clock;

    LogRetention(Clock clock) {
        this.clock = clock;
    }

    /** Blocks for the disk. What fails is tried again the next time. */
    void apply(LogDir dir) {
        for (SegmentedLog log : dir.logs()) {
            if (!log.isOnline()) {
                continue;
            }
            try {
                apply(log);
            } catch (IOException | RuntimeException e) {
                LOG.error("{}: retention failed, will retry", log.folder(), e);
                dir.suspect(e);
            }
        }
    }

    private void apply(SegmentedLog log) throws IOException {
        List<Segment> gone = new ArrayList<>();
        try {
            log.files().retire(log.limits(), clock.millis(), gone);
        } finally {
            // On a full disk, only this makes room for the write that failed.
            deleteLater(log, gone);
            log.producers().expire();
        }
    }

    private static void deleteLater(SegmentedLog log, List<Segment> gone) {
        if (gone.isEmpty()) {
            return;
        }
        LOG.info("{}: deleted {} segments beyond retention; the log start offset is {}", log.topicPartition(), gone.size(), log.startOffset());
        log.deleteLater(() -> {
            for (Segment segment : gone) {
                log.files().delete(segment);
            }
        });
    }
}
