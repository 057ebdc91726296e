package io.millrace.broker.log;

import io.millrace.broker.log.clean.CleanableLog;
import io.millrace.broker.log.clean.CleanerHost;
import java.io.IOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A store's compacted logs, with a {@code cleaner-offset-checkpoint} beside them. */
final class CompactedLogs implements CleanerHost {

    private final Collection<SegmentedLog> logs;

    /** @param logs all of the store as they come and go */
    CompactedLogs(Collection<SegmentedLog> logs) {
        this.logs = logs;
    }

    @Override
    public Collection<? extends CleanableLog> compactedLogs() {
        return all().filter(log -> log.log().limits().compacted() && log.isOnline()).toList();
    }

    private Stream<CompactedLog> all() {
        return logs.stream().map(CompactedLog::new);
    }

    @Override
    public Map<CleanableLog, Long> readCleanedOffsets() {
        Map<CleanableLog, Long> offsets = new HashMap<>();
        for (SegmentedLog log : logs) {
            Long stored = log.dir().checkpoint().cleaner().offsets().get(log.topicPartition());
            if (stored != null) {
                offsets.put(new CompactedLog(log), stored);
            }
        }
        return offsets;
    }

    @Override
    public void writeCleanedOffsets(Map<CleanableLog, Long> offsets) throws IOException {
        Map<LogDir, List<SegmentedLog>> dirs = logs.stream().collect(Collectors.groupingBy(SegmentedLog::dir));
        for (Map.Entry<LogDir, List<SegmentedLog>> dir : dirs.entrySet()) {
            Map<SegmentedLog, Long> content = new HashMap<>();
            for (SegmentedLog log : dir.getValue()) {
                Long offset = offsets.get(new CompactedLog(log));
                if (offset != null) {
                    content.put(log, offset);
                }
            }
            dir.getKey().checkpoint().cleaner().write(content);
        }
    }
}
