package io.millrace.broker.replica.simulation;

import io.millrace.testing.Seed;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Runs the simulation. {@code ReplicationSimulation COUNT [DEFECT]} runs COUNT seeds, starting at {@code -Dseed}.
 * {@code ReplicationSimulation seed SEED [DEFECT]} runs one seed and prints every event.
 */
public final class ReplicationSimulation {

    private ReplicationSimulation() {}

    /** @return the violation, if there was one */
    static Optional<Violation> run(long seed, Defect defect, List<String> trace) {
        try {
            new SimulatedCluster(seed, defect, trace).run();
            return Optional.empty();
        } catch (Violation e) {
            return Optional.of(e);
        }
    }

    public static void main(String[] arguments) {
        boolean isSingleSeed = arguments[0].equals("seed");
        Defect defect = arguments.length > (isSingleSeed ? 2 : 1)
                ? Defect.valueOf(arguments[isSingleSeed ? 2 : 1])
                : Defect.NONE;
        if (isSingleSeed) {
            List<String> trace = new ArrayList<>();
            Optional<Violation> violation = run(Long.parseLong(arguments[1]), defect, trace);
            trace.forEach(System.out::println);
            System.out.println(violation.map(Throwable::getMessage).orElse("no violation"));
            return;
        }
        long first = Seed.get();
        int found = 0;
        long start = System.nanoTime();
        for (long seed = first; seed < first + Integer.parseInt(arguments[0]); seed++) {
            Optional<Violation> violation = run(seed, defect, null);
            if (violation.isPresent()) {
                found++;
                System.out.println("seed " + seed + ": " + violation.get().getMessage());
            }
        }
        System.out.printf(
                "%d of %s seeds from %d on failed, %d s%n",
                found, arguments[0], first, (System.nanoTime() - start) / 1_000_000_000);
    }
}
