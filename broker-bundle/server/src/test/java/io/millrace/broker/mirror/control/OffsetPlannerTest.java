package io.millrace.broker.mirror.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.testing.Seed;
import io.millrace.testing.Suite;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag(Suite.SEEDED)
class OffsetPlannerTest {

    private static final TopicPartition PARTITION = new TopicPartition("orders", 0);

    private final Map<TopicPartition, OffsetAndMetadata> target = new HashMap<>();
    private OffsetPlanner planner = new OffsetPlanner();
    private Findings findings;

    private long round(long source, long end, boolean isCommitted) {
        findings = new Findings();
        Map<TopicPartition, OffsetAndMetadata> commits = planner.plan(
                "billing",
                Map.of(PARTITION, new OffsetAndMetadata(source, Optional.of(7), "state")),
                target,
                Map.of(PARTITION, end),
                findings);
        if (isCommitted) {
            target.putAll(commits);
            planner.committed("billing", commits);
        }
        return offset();
    }

    private long offset() {
        return target.containsKey(PARTITION) ? target.get(PARTITION).offset() : -1;
    }

    @Test
    void anOffsetWaitsForItsRecordsAndKeepsItsMetadataButNotItsEpoch() {
        assertThat(round(10, 4, true)).isEqualTo(4);
        assertThat(round(10, 12, true)).isEqualTo(10);
        assertThat(target).containsEntry(PARTITION, new OffsetAndMetadata(10, "state"));
    }

    @Test
    void aRewindAtTheSourceFollowsAndATruncationLowersTheOffset() {
        round(10, 12, true);
        assertThat(round(2, 12, true)).isEqualTo(2);
        target.put(PARTITION, new OffsetAndMetadata(11));
        assertThat(round(9, 5, true)).isEqualTo(5);
    }

    @Test
    void offsetsAreNeverAheadOfTheRecordsAndNeverUndoTheProgressOfAConsumerHere() {
        Random random = new Random(Seed.get());
        for (int run = 0; run < Seed.count(300); run++) {
            target.clear();
            planner = new OffsetPlanner();
            long source = 0;
            long end = 0;
            long consumedHere = -1;
            for (int step = 0; step < 60; step++) {
                switch (random.nextInt(8)) {
                    case 0, 1 -> source += random.nextInt(20);
                    case 2 -> source = random.nextLong(source + 1);
                    case 3, 4 -> end += random.nextInt(20);
                    case 5 -> planner = new OffsetPlanner();
                    case 6 -> {
                        if (end > Math.max(offset(), source)) {
                            consumedHere = end;
                            target.put(PARTITION, new OffsetAndMetadata(end));
                        }
                    }
                    default -> round(source, end, false);
                }
                // Once the source has caught up with it, the offset is a copy again.
                consumedHere = source >= consumedHere ? -1 : consumedHere;
                long offset = round(source, end, true);
                assertThat(offset).isBetween(Math.max(consumedHere, Math.min(source, end)), end);
                assertThat(findings.warnings().isEmpty()).as("no warning").isEqualTo(offset == Math.min(source, end));
            }
        }
    }
}
