package io.millrace.itest.workload;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.apache.kafka.clients.admin.OffsetSpec;

/** A topic whose older records are only in the object store. The nodes need {@code remote.storage.url}. */
public final class TieredLoad extends TopicLoad {

    public TieredLoad(SecuredCluster cluster) throws Exception {
        super(
                cluster,
                "archive",
                Map.of(
                        "remote.storage.enable",
                        "true",
                        "retention.ms",
                        "-1",
                        "local.retention.ms",
                        "30000",
                        "segment.ms",
                        "20000"));
    }

    @Override
    public String verify() throws Exception {
        long remote = cluster.offsets(topic, OffsetSpec.earliestLocal());
        assertThat(remote).as("records that have left the disks").isPositive();
        assertThat(read(topic)).isEqualTo(expected());
        return acknowledged.size() + " records, " + remote + " of them only in the object store";
    }
}
