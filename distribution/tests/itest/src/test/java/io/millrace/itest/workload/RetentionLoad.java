package io.millrace.itest.workload;

import static io.millrace.itest.workload.SecuredCluster.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.OffsetSpec;

/** A topic that deletes its old records, and no others. */
final class RetentionLoad extends TopicLoad {

    private static final long RETENTION_MS = 60_000;

    RetentionLoad(SecuredCluster cluster) throws Exception {
        super(cluster, "clicks", Map.of("retention.ms", Long.toString(RETENTION_MS), "segment.ms", "20000"));
    }

    @Override
    public String verify() throws Exception {
        eventually(() -> assertThat(cluster.offsets(topic, OffsetSpec.earliest()))
                .as("deleted records")
                .isPositive());
        List<Entry> kept = read(topic);
        long expired = System.currentTimeMillis() - RETENTION_MS;
        Set<Entry> found = Set.copyOf(kept);
        assertThat(kept)
                .isEqualTo(expected().stream()
                        .filter(entry -> entry.timestamp() > expired || found.contains(entry))
                        .toList());
        return kept.size() + " of " + acknowledged.size() + " records remain";
    }
}
