package io.millrace.itest.workload;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

/** Values and tombstones in a compacted topic. */
final class CompactionLoad extends TopicLoad {

    private final Random random;

    CompactionLoad(SecuredCluster cluster, long seed) throws Exception {
        super(
                cluster,
                "balances",
                Map.of("cleanup.policy", "compact", "segment.ms", "20000", "delete.retention.ms", "20000"));
        random = new Random(seed);
    }

    @Override
    public void step(int number) throws Exception {
        // Some keys are rare, so that their last value must survive many compactions.
        write(
                "key " + random.nextInt(number % 10 == 0 ? 300 : 10),
                random.nextInt(5) == 0 ? null : "%-4000d".formatted(number));
    }

    @Override
    public String verify() {
        List<Entry> kept = read(topic);
        assertThat(table(kept)).isEqualTo(table(expected()));
        assertThat(kept).hasSizeLessThan(acknowledged.size());
        return kept.size() + " of " + acknowledged.size() + " records remain, with the last value of each key";
    }

    private static Map<String, Entry> table(List<Entry> entries) {
        Map<String, Entry> table = new HashMap<>();
        entries.forEach(entry -> table.compute(entry.key(), (_, _) -> entry.value() == null ? null : entry));
        return table;
    }
}
