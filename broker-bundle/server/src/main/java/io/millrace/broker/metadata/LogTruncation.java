package io.millrace.broker.metadata;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.millrace.broker.log.PartitionLog;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.TopicPartition;

/**
 * A decision to remove committed records from all replicas of a partition. It is committed together with a new leader
 * epoch, and each replica that has not seen that epoch truncates its log before it takes a role. So it survives any
 * crash or election, and is never applied to later records. Pure.
 */
public record LogTruncation(long offset, int leaderEpoch) {

    static final String KIND = "log-truncation";

    private static final Pattern VALUE = Pattern.compile("version=1 offset=(\\d+) epoch=(\\d+)( .*)?");

    /** Returns the records with which a partition's leader decides it. */
    public static List<MetadataRecord> records(ClusterImage image, LedPartition led, long offset) {
        TopicPartition partition = led.log().topicPartition();
        String value = "version=1 offset=" + offset + " epoch=" + (led.leaderEpoch() + 1);
        List<MetadataRecord> records = new ArrayList<>();
        records.add(new MetadataRecord.ValueSet(KIND, MirrorMarks.name(partition), value.getBytes(US_ASCII)));
        if (offset == 0) {
            // The empty log is the whole log, and was not lost.
            records.add(new MetadataRecord.ValueSet(
                    TieredTopics.KIND, led.log().topicId() + "/" + partition.partition(), null));
        }
        if (!image.nodes().isEmpty()) {
            TopicImage topic = image.topic(partition.topic()).orElseThrow();
            PartitionState state = image.partition(topic, partition.partition());
            records.add(new MetadataRecord.PartitionSet(
                    topic.id(), partition.partition(), state.withLeader(state.leader(), state.isr(), state.elr())));
        }
        return records;
    }

    static Optional<LogTruncation> of(ClusterImage image, TopicPartition partition) {
        return Optional.ofNullable(image.values().get(KIND, MirrorMarks.name(partition)))
                .map(value -> {
                    Matcher fields = VALUE.matcher(new String(value, US_ASCII));
                    if (!fields.matches()) {
                        throw new IllegalStateException(
                                "the truncation of " + partition + " was written by a later release");
                    }
                    return new LogTruncation(Long.parseLong(fields.group(1)), Integer.parseInt(fields.group(2)));
                });
    }

    /** A standalone node has no record of its leader epochs, so it takes the new one from here. */
    public static int minLeaderEpoch(ClusterImage image, TopicPartition partition) {
        return of(image, partition).map(LogTruncation::leaderEpoch).orElse(0);
    }

    /** A log without epochs is empty, and starts where a leader told it to. */
    boolean isDue(PartitionLog log) {
        return log.isOnline() && log.endOffset() > offset && log.leaderEpoch() >= 0 && log.leaderEpoch() < leaderEpoch;
    }
}
