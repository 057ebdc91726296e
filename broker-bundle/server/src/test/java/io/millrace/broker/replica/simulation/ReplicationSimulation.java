package io.millrace.broker.replica.simulation;

import io.millrace.testing.Seed;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;

/**
 * Runs the simulation. {@code ReplicationSimulation COUNT [MODE]} runs COUNT seeds, starting at {@code -Dseed}.
 * {@code ReplicationSimulation seed SEED [MODE]} runs one seed and prints every event. The logs are real, unless MODE
 * names a {@link Defect}, or {@code NONE}, for the model. {@code TIERED} adds the real uploader to real logs, and
 * {@code UNCLEAN} adds unclean elections.
 */
public final class ReplicationSimulation {

    /** One run for each seed. */
    interface Scenario {

        /** @param trace receives one line per event; null for no trace */
        SimulatedCluster create(long seed, List<String> trace);

        /** Returns the violation, if there was one. */
        default Optional<Violation> run(long seed, List<String> trace) {
            try {
                QuietLogging.run(create(seed, trace)::run);
                return Optional.empty();
            } catch (Violation e) {
                return Optional.of(e);
            }
        }
    }

    static final Scenario REAL_LOGS = realLogs(null, false);
    static final Scenario UNCLEAN_ELECTIONS = realLogs(null, true);

    private ReplicationSimulation() {}

    static Scenario modelLogs(Defect defect) {
        return (seed, trace) -> new SimulatedCluster(seed, defect, trace, ModelLogs::new);
    }

    static Scenario tiered(TierDefect defect) {
        return realLogs(defect, false);
    }

    private static Scenario realLogs(TierDefect tierDefect, boolean hasUncleanElections) {
        return (seed, trace) -> new SimulatedCluster(
                seed, Defect.NONE, trace, cluster -> new RealLogs(cluster, tierDefect, hasUncleanElections));
    }

    private static Scenario named(String mode) {
        return switch (mode) {
            case "TIERED" -> tiered(TierDefect.NONE);
            case "UNCLEAN" -> UNCLEAN_ELECTIONS;
            default -> modelLogs(Defect.valueOf(mode));
        };
    }

    public static void main(String[] arguments) {
        boolean isSingleSeed = arguments[0].equals("seed");
        int mode = isSingleSeed ? 2 : 1;
        Scenario scenario = arguments.length > mode ? named(arguments[mode]) : REAL_LOGS;
        if (isSingleSeed) {
            List<String> trace = new ArrayList<>();
            Optional<Violation> violation = scenario.run(Long.parseLong(arguments[1]), trace);
            trace.forEach(System.out::println);
            violation.ifPresentOrElse(
                    found -> found.printStackTrace(System.out), () -> System.out.println("no violation"));
            return;
        }
        long first = Seed.get();
        long start = System.nanoTime();
        long failed = LongStream.range(first, first + Integer.parseInt(arguments[0]))
                .parallel()
                .filter(seed -> {
                    Optional<Violation> violation = scenario.run(seed, null);
                    violation.ifPresent(found -> System.out.println("seed " + seed + ": " + found.getMessage()));
                    return violation.isPresent();
                })
                .count();
        System.out.printf(
                "%d of %s seeds from %d on failed, %d s%n",
                failed, arguments[0], first, (System.nanoTime() - start) / 1_000_000_000);
    }
}
