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
    private final MaintenanceFailures failures = new MaintenanceFailures("retention");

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
                if (log.limits().tiered()) {
                    // A follower can delete only whole segments, too.
                    log.localTier().rollAfter(TierLimits.of(log.config()).rollMs(), clock.millis());
                }
                apply(log, 0, clock.millis());
                failures.clear(log.topicPartition());
            } catch (IOException | RuntimeException e) {
                LOG.error("{}: retention failed, will retry", log.folder(), e);
                failures.add(log, "retention failed, and is retried at its next check; last error: " + e);
                dir.suspect(e);
            }
        }
    }

    List<LogTrouble> troubles() {
        return failures.troubles();
    }

    /** @param before the segments that end by this offset go too */
    static void apply(SegmentedLog log, long before, long now) throws IOException {
        List<Segment> gone = new ArrayList<>();
        try {
            log.files().retire(log.limits(), log.mayBeTiered(), before, now, gone);
        } finally {
            // On a full disk, only this makes room for the write that failed.
            deleteLater(log, gone);
            log.producers().expire();
        }
        if (!gone.isEmpty()) {
            log.replica().renewManifest();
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
