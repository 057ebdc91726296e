package io.millrace.kernel.plugin;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.kernel.plugin.RollingUpdate.Report;
import io.millrace.kernel.plugin.RollingUpdate.Status;
import io.millrace.kernel.plugin.RollingUpdate.Step;
import io.millrace.testing.Seed;
import io.millrace.testing.Suite;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Nodes die and return at any moment, and the others move on between a node's decision and its effect. */
@Tag(Suite.SEEDED)
class RollingUpdateTest {

    private static final List<Integer> NODES = List.of(1, 2, 3, 4, 5);

    private static final class Simulation {
        final Set<Integer> live = new HashSet<>(NODES);
        final Set<Integer> onNewVersion = new HashSet<>();
        final Set<Integer> claimed = new HashSet<>();
        final Set<Integer> unhealthy = new HashSet<>();
        final Map<Integer, Step> decided = new HashMap<>();
        final SortedMap<Integer, Report> reports = new TreeMap<>();
        boolean hasGateFailed;
        boolean hasDiedInTurn;

        Simulation(int origin) {
            onNewVersion.add(origin);
            reports.put(origin, Report.of(Status.UPDATED));
        }

        void kill(int node) {
            hasDiedInTurn |= Report.of(Status.UPDATING).equals(reports.get(node));
            live.remove(node);
            claimed.remove(node);
            decided.remove(node);
        }

        void step(int node) {
            Step step = decided.remove(node);
            if (step == null) {
                decided.put(node, new RollingUpdate(live, reports).next(node, claimed.contains(node)));
                assertThat(decided.values()).filteredOn(Step.UPDATE::equals).hasSizeLessThan(2);
                return;
            }
            switch (step) {
                case WAIT -> {}
                case CLAIM -> {
                    claimed.add(node);
                    reports.put(node, Report.of(Status.UPDATING));
                }
                case WITHDRAW -> reports.remove(node);
                case UPDATE -> {
                    assertThat(hasGateFailed).as("an update after a failed one").isFalse();
                    hasGateFailed = unhealthy.contains(node);
                    if (!hasGateFailed) {
                        onNewVersion.add(node);
                    }
                    reports.put(node, Report.of(hasGateFailed ? Status.FAILED : Status.UPDATED));
                }
                case ABORT -> reports.put(node, Report.of(Status.FAILED));
                case COMPLETE -> reports.put(node, Report.of(Status.COMPLETED));
                case USE_NEW_VERSION -> onNewVersion.add(node);
                case USE_PREVIOUS_VERSION -> onNewVersion.remove(node);
            }
        }

        void settle() {
            for (int round = 0; round < 40; round++) {
                NODES.stream().filter(live::contains).forEach(this::step);
            }
        }
    }

    @Test
    void oneNodeUpdatesAtATimeAndAllEndOnTheSameVersion() {
        Random random = new Random(Seed.get());
        Set<Boolean> outcomes = new HashSet<>();
        for (int run = 0; run < 500; run++) {
            Simulation cluster = new Simulation(NODES.get(random.nextInt(NODES.size())));
            NODES.stream().filter(_ -> random.nextInt(10) == 0).forEach(cluster.unhealthy::add);
            for (int i = 0; i < 150; i++) {
                int node = NODES.get(random.nextInt(NODES.size()));
                if (random.nextInt(25) == 0 && cluster.live.size() > 1) {
                    cluster.kill(node);
                } else if (cluster.live.contains(node)) {
                    cluster.step(node);
                } else if (random.nextInt(4) == 0) {
                    cluster.live.add(node);
                }
            }
            cluster.settle();
            assertThat(new RollingUpdate(cluster.live, cluster.reports).isOver())
                    .as("run %d ends without the nodes that are down", run)
                    .isTrue();
            cluster.live.addAll(NODES);
            cluster.settle();

            boolean isRolledBack = cluster.onNewVersion.isEmpty();
            outcomes.add(isRolledBack);
            assertThat(cluster.onNewVersion).as("run %d", run).hasSize(isRolledBack ? 0 : NODES.size());
            if (cluster.hasGateFailed || !cluster.hasDiedInTurn) {
                assertThat(isRolledBack).as("run %d", run).isEqualTo(cluster.hasGateFailed);
            }
        }
        assertThat(outcomes).containsExactlyInAnyOrder(true, false);
    }

    @Test
    void aNodeThatDiesDuringItsUpdateRollsAllOthersBack() {
        Simulation cluster = new Simulation(3);
        cluster.step(1);
        cluster.step(1);
        cluster.kill(1);
        cluster.settle();
        assertThat(cluster.onNewVersion).isEmpty();
    }
}
