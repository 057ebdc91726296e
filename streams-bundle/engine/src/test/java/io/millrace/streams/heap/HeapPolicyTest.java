package io.millrace.streams.heap;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.testing.Seed;
import io.millrace.testing.Suite;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Simulates a heap of 1000 MB with up to four jobs, which allocate at random rates. */
@Tag(Suite.SEEDED)
class HeapPolicyTest {

    private static final long MB = 1 << 20;
    private static final long MAX = 1000 * MB;

    private final Random random = new Random(Seed.get());

    private final class SimulatedNode implements HeapPolicy.Node {

        private final HeapPolicy policy = new HeapPolicy(MAX);
        private final List<String> byAllocation = new ArrayList<>(List.of("leaking"));
        private final Map<String, Long> state = new HashMap<>();
        private final Set<String> stopped = new HashSet<>();
        private final Map<String, String> failed = new HashMap<>();
        private long broker = random.nextLong(20 * MB, 250 * MB);
        private long inTasks;
        private long inStaticFields;
        private int stops;
        private boolean userCode = true;

        SimulatedNode() {
            for (int job = random.nextInt(4); job > 0; job--) {
                byAllocation.add("innocent-" + job);
                state.put("innocent-" + job, random.nextLong(80 * MB));
            }
            Collections.shuffle(byAllocation, random);
        }

        /** Runs the action repeatedly while the leaking job runs, and polls as the jobs' threads do. */
        void run(Runnable leak) {
            for (int step = 0; step < 1_000; step++) {
                if (!stopped.contains("leaking")) {
                    leak.run();
                }
                assertThat(liveBytes()).isLessThan(MAX * 95 / 100);
                if (policy.needsCheck(liveBytes() + random.nextLong(100 * MB))) {
                    policy.check(this);
                    assertThat(stopped).isEqualTo(failed.keySet());
                }
            }
        }

        @Override
        public long liveBytes() {
            return broker
                    + inTasks
                    + inStaticFields
                    + jobs().stream()
                            .mapToLong(job -> state.getOrDefault(job, 0L))
                            .sum();
        }

        @Override
        public List<String> jobs() {
            return byAllocation.stream().filter(job -> !stopped.contains(job)).toList();
        }

        @Override
        public boolean hasUserCode(String job) {
            return userCode;
        }

        @Override
        public void stop(String job) {
            stops++;
            stopped.add(job);
            inTasks = job.equals("leaking") ? 0 : inTasks;
        }

        @Override
        public void fail(String job, String reason) {
            failed.put(job, reason);
        }

        @Override
        public void release(String job) {
            stopped.remove(job);
            failed.remove(job);
        }
    }

    @Test
    void onlyTheJobWhoseTasksHoldTheMemoryFails() {
        for (int run = 0; run < Seed.count(100); run++) {
            SimulatedNode node = new SimulatedNode();
            node.run(() -> node.inTasks += random.nextLong(8 * MB));

            assertThat(node.failed).containsOnlyKeys("leaking");
            assertThat(node.failed.get("leaking")).startsWith("it held");
        }
    }

    @Test
    void aBuiltInJobIsNotBlamedForMemoryThatItDoesNotHold() {
        SimulatedNode node = new SimulatedNode();
        node.userCode = false;
        node.run(() -> node.broker += node.liveBytes() < 900 * MB ? 5 * MB : 0);

        assertThat(node.stops).isPositive();
        assertThat(node.failed).isEmpty();
    }

    @Test
    void aJobThatFillsAStaticFieldIsFoundByElimination() {
        for (int run = 0; run < Seed.count(100); run++) {
            SimulatedNode node = new SimulatedNode();
            node.run(() -> node.inStaticFields += random.nextLong(8 * MB));

            assertThat(node.failed).containsOnlyKeys("leaking");
        }
    }

    @Test
    void noJobIsStoppedForGarbageAndNoneFailsForTheBrokersSteadyUse() {
        for (int run = 0; run < Seed.count(100); run++) {
            SimulatedNode node = new SimulatedNode();
            node.broker += 690 * MB - node.liveBytes();
            node.run(() -> {});
            assertThat(node.stops).isZero();

            node.broker += 60 * MB;
            node.run(() -> {});
            assertThat(node.failed).isEmpty();
            assertThat(node.stops).isEqualTo(node.byAllocation.size());
        }
    }

    @Test
    void aSuspectResumesWhenTheMemoryIsReleasedWithoutIt() {
        SimulatedNode node = new SimulatedNode();
        node.broker += 850 * MB - node.liveBytes();
        node.run(() -> {});
        assertThat(node.failed).hasSize(1);

        node.broker = 100 * MB;
        node.run(() -> {});

        assertThat(node.failed).isEmpty();
    }
}
