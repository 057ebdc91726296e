package io.millrace.broker.mirror.control;

import io.millrace.broker.mirror.MirrorPartition;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/** The report of a cutover or a failover. */
final class Promotion {

    private Promotion() {}

    /** @param sourceEnds those that are known besides the leaders' own */
    static Map<String, Object> report(
            Target target,
            Set<String> topics,
            Map<TopicPartition, Long> sourceEnds,
            boolean isRepeated,
            Findings findings) {
        List<Map<String, Object>> rows = new ArrayList<>();
        for (TopicPartition partition : target.partitions(topics)) {
            target.partition(partition).point().ifPresent(point -> {
                long sourceEnd = Math.max(sourceEnds.getOrDefault(partition, -1L), point.sourceEnd());
                Map<String, Object> row = new LinkedHashMap<>();
                row.put("topic", partition.topic());
                row.put("partition", partition.partition());
                row.put("end_offset", point.offset());
                row.put("source_end_offset", sourceEnd < 0 ? null : sourceEnd);
                row.put("aborted_transactions", point.aborted().size());
                rows.add(row);
                for (MirrorPartition.Aborted aborted : point.aborted()) {
                    findings.notes()
                            .add("partition " + partition + ": the open transaction of producer " + aborted.producerId()
                                    + " from offset " + aborted.firstOffset() + " was aborted");
                }
            });
        }
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("promoted", true);
        json.put("repeated", isRepeated);
        json.put("topics", rows);
        return findings.addTo(json);
    }

    /** Returns by how many offsets the source's end exceeds the point, for each partition where it is known to. */
    static Map<TopicPartition, Long> missing(Target target, Set<String> topics, Map<TopicPartition, Long> sourceEnds) {
        Map<TopicPartition, Long> missing = new LinkedHashMap<>();
        for (TopicPartition partition : target.partitions(topics)) {
            target.partition(partition)
                    .point()
                    .map(point -> Math.max(sourceEnds.getOrDefault(partition, -1L), point.sourceEnd()) - point.offset())
                    .filter(count -> count > 0)
                    .ifPresent(count -> missing.put(partition, count));
        }
        return missing;
    }
}
