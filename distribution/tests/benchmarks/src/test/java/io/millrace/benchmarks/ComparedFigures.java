package io.millrace.benchmarks;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.IntStream;

/** The figures of alternating rounds, and their ratios. */
final class ComparedFigures {

    /** One value per round, by figure and system. */
    private final Map<String, Map<String, List<Double>>> figures = new LinkedHashMap<>();

    private final String measured;
    private final String baseline;

    ComparedFigures() {
        this(ComparedCluster.MILLRACE, ComparedCluster.KAFKA);
    }

    ComparedFigures(String measured, String baseline) {
        this.measured = measured;
        this.baseline = baseline;
    }

    void add(String figure, String system, double value) {
        figures.computeIfAbsent(figure, _ -> new LinkedHashMap<>())
                .computeIfAbsent(system, _ -> new ArrayList<>())
                .add(value);
        System.out.printf(Locale.ROOT, "%s: %s: %,.2f%n", figure, system, value);
    }

    /** Prints the median and range of each figure. */
    void print() {
        figures.forEach((figure, systems) -> {
            StringBuilder line = new StringBuilder("RESULT ").append(figure);
            systems.forEach((system, values) -> line.append(" | " + system + " " + summary(values)));
            line.append(" | ratio ").append(summary(ratios(systems, baseline)));
            if (systems.containsKey(BareDisk.NAME) && median(systems.get(BareDisk.NAME)) > 0) {
                line.append(" | ratio to the bare disk ").append(summary(ratios(systems, BareDisk.NAME)));
            }
            System.out.println(line);
        });
    }

    private List<Double> ratios(Map<String, List<Double>> systems, String other) {
        List<Double> ours = systems.get(measured);
        List<Double> theirs = systems.get(other);
        return IntStream.range(0, ours.size())
                .mapToObj(round -> ours.get(round) / theirs.get(round))
                .toList();
    }

    private static String summary(List<Double> values) {
        List<Double> sorted = values.stream().sorted().toList();
        return String.format(
                Locale.ROOT, "%,.2f (%,.2f to %,.2f)", median(values), sorted.getFirst(), sorted.getLast());
    }

    private static double median(List<Double> values) {
        List<Double> sorted = values.stream().sorted().toList();
        return (sorted.get(sorted.size() / 2) + sorted.get((sorted.size() - 1) / 2)) / 2;
    }
}
