package io.millrace.itest.workload;

import static io.millrace.itest.workload.SecuredCluster.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.itest.programs.Measured;
import io.millrace.itest.support.PluginFile;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.OffsetSpec;

/** A stream job that counts records by key. */
public final class JobLoad extends TopicLoad {

    private static final String RESULTS = Measured.RESULTS + "count";

    JobLoad(SecuredCluster cluster, Path directory) throws Exception {
        super(cluster, Measured.EVENTS, Map.of());
        cluster.createTopic(RESULTS, Map.of());
        cluster.upload("POST", "/plugins", plugin(directory, "1.0.0"));
        cluster.create("POST", "/jobs", """
            {"name": "counting", "job": "Measured", "config": {"%s": "count"}}""".formatted(Measured.PROGRAM));
    }

    /** Writes a version of the job's plugin, {@code measured}. */
    public static Path plugin(Path directory, String version) {
        return PluginFile.of(Measured.class).writeTo(directory.resolve("measured-" + version + ".jar"));
    }

    @Override
    public long progress() throws Exception {
        return cluster.offsets(RESULTS, OffsetSpec.latest());
    }

    @Override
    public String verify() throws Exception {
        Map<String, Long> expected =
                acknowledged.stream().collect(Collectors.groupingBy(Entry::key, Collectors.counting()));
        eventually(() -> {
            Map<String, Long> counts = new HashMap<>();
            for (Entry result : read(RESULTS)) {
                long count = Long.parseLong(result.value());
                assertThat(count).as("%s", result).isGreaterThan(counts.getOrDefault(result.key(), 0L));
                counts.put(result.key(), count);
            }
            assertThat(counts).isEqualTo(expected);
        });
        return acknowledged.size() + " records, each counted once";
    }
}
