package io.millrace.streams.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.api.job.ThreadProgress;
import io.millrace.streams.job.StallDetector.Phase;
import io.millrace.streams.job.StallDetector.Stall;
import io.millrace.testing.Seed;
import io.millrace.testing.Suite;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A simulated job lives a random healthy life, then has one kind of trouble, and then recovers. */
@Tag(Suite.SEEDED)
class StallDetectorTest {

    /** One sample a second. A second thread keeps committing, which must not hide the trouble of the first. */
    private static final class SimulatedJob {
        final Random random;
        final int timeout;
        final int commitInterval;
        final StallDetector detector;
        final List<Optional<Stall>> verdicts = new ArrayList<>();
        long offset;
        long failures;

        SimulatedJob(long seed) {
            random = new Random(seed);
            timeout = random.nextInt(20, 120);
            commitInterval = random.nextBoolean() ? 0 : random.nextInt(200);
            detector = new StallDetector(timeout * 1000L, 0);
        }

        int limit() {
            return timeout + commitInterval;
        }

        void run(int seconds, boolean hasWork, boolean isInOneStep) {
            for (int second = 1; second <= seconds; second++) {
                ThreadProgress first = new ThreadProgress(
                        Map.of("a-0", offset, "b-0", -1L),
                        hasWork,
                        isInOneStep ? second * 1000L : 0,
                        commitInterval * 1000L,
                        List::of);
                ThreadProgress other = new ThreadProgress(Map.of("a-1", (long) verdicts.size()), true, 0, 0, List::of);
                verdicts.add(detector.observe(1000, Phase.RUNNING, failures, List.of(first, other)));
            }
        }

        void restore(int seconds) {
            pass(seconds, Phase.OTHER);
        }

        void pass(int seconds, Phase phase) {
            for (int second = 0; second < seconds; second++) {
                verdicts.add(detector.observe(1000, phase, failures, List.of()));
            }
        }

        void commit() {
            offset++;
            run(1, false, false);
        }

        void liveHealthily() {
            for (int phase = 0; phase < 12; phase++) {
                switch (random.nextInt(5)) {
                    case 0 -> run(random.nextInt(3 * limit()), false, false);
                    case 1 -> run(random.nextInt(limit()), true, random.nextBoolean());
                    case 2 -> {
                        run(random.nextInt(limit() / 2), true, false);
                        restore(random.nextInt(3 * limit()));
                        run(random.nextInt(limit() / 2), true, false);
                    }
                    case 3 -> {
                        for (int burst = random.nextInt(1, 4); burst > 0; burst--) {
                            failures++;
                            restore(random.nextInt(1, 5));
                        }
                        restore(random.nextInt(3 * limit()));
                        run(12, false, false);
                    }
                    default -> {
                        // One poll's records take long, but there are commits between them.
                        for (int second = 1; second < 3 * limit(); second++) {
                            ThreadProgress thread =
                                    new ThreadProgress(Map.of("a-0", ++offset), true, second * 1000L, 0, List::of);
                            verdicts.add(detector.observe(1000, Phase.RUNNING, failures, List.of(thread)));
                        }
                    }
                }
                commit();
            }
        }
    }

    /** @param round is repeated; the finding must be there for good after the rounds that fill the limit */
    private static void simulate(Class<? extends Stall> expected, Consumer<SimulatedJob> round) {
        LongStream.range(0, Seed.count(25))
                .map(run -> Seed.get() * 1_000_003 + run)
                .forEach(seed -> {
                    SimulatedJob job = new SimulatedJob(seed);
                    job.liveHealthily();
                    assertThat(job.verdicts).as("seed %d, healthy", seed).containsOnly(Optional.empty());

                    job.verdicts.clear();
                    while (job.verdicts.size() < 4 * job.limit()) {
                        round.accept(job);
                    }
                    assertThat(job.verdicts.subList(0, job.timeout - 1))
                            .as("seed %d, early", seed)
                            .containsOnly(Optional.empty());
                    assertThat(job.verdicts.subList(3 * job.limit(), job.verdicts.size()))
                            .as("seed %d, stalled", seed)
                            .allMatch(verdict ->
                                    verdict.filter(expected::isInstance).isPresent());

                    job.commit();
                    job.run(12, false, false);
                    job.verdicts.clear();
                    job.liveHealthily();
                    assertThat(job.verdicts).as("seed %d, recovered", seed).containsOnly(Optional.empty());
                });
    }

    @Test
    void aStepThatDoesNotEndIsStuckEvenBeforeItsLagIsKnown() {
        simulate(Stall.Stuck.class, job -> job.run(4 * job.limit(), job.random.nextBoolean(), true));
    }

    @Test
    void lagWithoutACommitIsAStall() {
        simulate(Stall.Uncommitted.class, job -> job.run(1, true, false));
    }

    @Test
    void workThatIsAbortedAndRepeatedIsAStallAcrossTheRebalances() {
        simulate(Stall.Uncommitted.class, job -> {
            job.run(job.random.nextInt(10, 19), true, true);
            job.restore(job.random.nextInt(5));
            job.run(job.random.nextInt(3), false, false);
        });
    }

    @Test
    void repeatedFailuresAreAStallEvenWhileTheJobRunsBetweenThem() {
        simulate(Stall.Failing.class, job -> {
            job.failures++;
            job.restore(job.random.nextInt(1, 9));
            job.run(job.random.nextInt(9), job.random.nextBoolean(), false);
        });
    }

    @Test
    void startingAndStoppingAreReportedAfterTheTimeout() {
        Map.of(Phase.LAUNCHING, new Stall.NotStarted(), Phase.STOPPING, new Stall.NotStopped())
                .forEach((phase, stall) -> {
                    SimulatedJob job = new SimulatedJob(Seed.get());
                    job.pass(job.timeout - 1, phase);
                    assertThat(job.verdicts).allMatch(Optional::isEmpty);
                    job.pass(1, phase);
                    assertThat(job.verdicts.getLast()).contains(stall);
                    job.commit();
                    assertThat(job.verdicts.getLast()).isEmpty();
                });
    }

    @Test
    void stoppingAStuckJobDoesNotEndItsFinding() {
        SimulatedJob job = new SimulatedJob(Seed.get());
        job.run(job.limit() + 1, true, true);
        job.verdicts.clear();
        job.pass(3, Phase.STOPPING);

        assertThat(job.verdicts).containsOnly(Optional.of(new Stall.NotStopped()));
    }
}
