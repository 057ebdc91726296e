package io.millrace.broker.log.file;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One of Kafka's files that hold an offset per partition. */
public record OffsetCheckpoint(Path file) {

    private static final Logger LOG = LoggerFactory.getLogger(OffsetCheckpoint.class);

    /** Empty if there is no file, or a damaged one: then nothing is known. */
    public Map<TopicPartition, Long> read() throws IOException {
        Map<TopicPartition, Long> offsets = new HashMap<>();
        try {
            for (String[] line : CheckpointLines.read(file, 3).orElse(List.of())) {
                offsets.put(new TopicPartition(line[0], Integer.parseInt(line[1])), Long.parseLong(line[2]));
            }
        } catch (NumberFormatException damaged) {
            LOG.warn("{} is damaged and is ignored: {}", file, damaged.getMessage());
            offsets.clear();
        }
        return offsets;
    }

    /** Durable on return. */
    public void write(Map<TopicPartition, Long> offsets) throws IOException {
        List<String> lines = new ArrayList<>();
        offsets.forEach((partition, offset) -> lines.add(partition.topic() + " " + partition.partition() + " " + offset));
        DurableFile.replace(file, CheckpointLines.write(lines));
    }
}
