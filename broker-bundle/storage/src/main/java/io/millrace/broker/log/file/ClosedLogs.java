package io.millrace.broker.log.file;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The file in a log folder that says which logs were closed in order, and where they ended. It counts for one start. */
public final class ClosedLogs {

    private static final Logger LOG = LoggerFactory.getLogger(ClosedLogs.class);
    private static final String NAME = "closed-logs-checkpoint";
    private static final int FIELDS = 6;
    /** As the first releases wrote it: topic, partition, end offset. */
    private static final String FIRST_NAME = "log-end-offset-checkpoint";
    private static final int FIRST_FIELDS = 3;

    private final Path file;
    private final Path first;

    public ClosedLogs(Path logFolder) {
        this.file = logFolder.resolve(NAME);
        this.first = logFolder.resolve(FIRST_NAME);
    }

    /** @return none if there is no such file: somebody else closed the folder; an empty map if there is one that is damaged */
    public Optional<Map<TopicPartition, ClosedLog>> read() throws IOException {
        // A release that does not know the other file has written this one since.
        if (Files.exists(first)) {
            return Optional.of(parse(first, FIRST_FIELDS));
        }
        return Files.exists(file) ? Optional.of(parse(file, FIELDS)) : Optional.empty();
    }

    private static Map<TopicPartition, ClosedLog> parse(Path file, int fields) throws IOException {
        Map<TopicPartition, ClosedLog> logs = new HashMap<>();
        try {
            for (String[] line : CheckpointLines.readSummed(file, fields).orElse(List.of())) {
                ClosedLog log = fields == FIRST_FIELDS ? ClosedLog.SOMEWHERE
                        : new ClosedLog(Long.parseLong(line[2]), Long.parseLong(line[3]), Long.parseLong(line[4]), Long.parseLong(line[5]));
                logs.put(new TopicPartition(line[0], Integer.parseInt(line[1])), log);
            }
        } catch (NumberFormatException damaged) {
            LOG.warn("{} is damaged and is ignored: {}", file, damaged.getMessage());
            logs.clear();
        }
        return logs;
    }

    /** Durable on return. */
    public void write(Map<TopicPartition, ClosedLog> logs) throws IOException {
        List<String> lines = logs.entrySet().stream().map(entry -> {
            TopicPartition partition = entry.getKey();
            ClosedLog log = entry.getValue();
            return partition.topic() + " " + partition.partition() + " " + log.endOffset() + " " + log.lastSegment() + " " + log.bytes() + " " + log.startOffset();
        }).toList();
        DurableFile.replace(file, CheckpointLines.writeSummed(lines, FIELDS));
    }

    public void delete() throws IOException {
        Files.deleteIfExists(file);
        Files.deleteIfExists(first);
    }
}
