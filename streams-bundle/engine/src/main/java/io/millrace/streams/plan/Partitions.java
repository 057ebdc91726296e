package io.millrace.streams.plan;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.ToIntFunction;

/**
 * How many partitions the internal topics of a job have.
 *
 * @param repartition by topic
 * @param tasks       by sub-topology: one task per partition of its widest input
 */
public record Partitions(Map<String, Integer> repartition, List<Integer> tasks) {

    /**
     * A repartition topic has as many as the topics it meets in its readers, else the count it asks for, else the one it has, else its input's; where
     * several repartition topics meet, they all get the widest.
     *
     * @param counts the partitions of a topic; 0 if it does not exist, as a repartition topic that was not made yet
     * @throws IllegalArgumentException if topics that must be partitioned alike are not
     */
    public static Partitions of(String job, Plan plan, ToIntFunction<String> counts) {
        List<SubTopology> parts = plan.subTopologies();
        Map<String, Integer> known = new HashMap<>();
        Map<String, Integer> wanted = new HashMap<>();
        for (Operator operator : plan.operators()) {
            if (operator instanceof Operator.Source source) {
                known.put(source.topic(), counts.applyAsInt(source.topic()));
            } else if (operator instanceof Operator.Repartition repartition) {
                String topic = Plan.repartitionTopic(job, repartition);
                wanted.put(topic, repartition.partitions() > 0 ? repartition.partitions() : counts.applyAsInt(topic));
            }
        }
        Set<String> open = new TreeSet<>(wanted.keySet());
        while (!open.isEmpty()) {
            // Topics may feed each other, over a merge; then the first of them takes its count from those of its inputs that have one.
            if (!settle(job, parts, known, wanted, open, true) && !settle(job, parts, known, wanted, open, false)) {
                throw new IllegalStateException("job " + job + ": repartition topics " + open + " have no input");
            }
        }
        for (SubTopology part : parts) {
            checkAlike(job, part, known);
        }
        List<Integer> tasks = parts.stream()
                .map(part -> part.sources().stream().mapToInt(source -> known.get(SubTopology.topic(job, source))).max().orElse(0)).toList();
        known.keySet().retainAll(wanted.keySet());
        return new Partitions(Map.copyOf(known), tasks);
    }

    /** @return whether a count was found; if not all inputs have to be known, after the first */
    private static boolean settle(String job, List<SubTopology> parts, Map<String, Integer> known, Map<String, Integer> wanted, Set<String> open,
            boolean allInputs) {
        boolean found = false;
        for (SubTopology part : parts) {
            List<String> read = topics(job, part);
            Set<String> unset = new HashSet<>(read);
            unset.retainAll(open);
            if (unset.isEmpty()) {
                continue;
            }
            int fixed = read.stream().filter(topic -> !open.contains(topic)).mapToInt(known::get).max().orElse(0);
            int asked = unset.stream().mapToInt(wanted::get).max().orElse(0);
            int count = fixed > 0 ? fixed : asked > 0 ? asked : ofInputs(job, parts, known, unset, allInputs);
            if (count > 0) {
                unset.forEach(topic -> known.put(topic, count));
                open.removeAll(unset);
                found = true;
                if (!allInputs) {
                    return true;
                }
            }
        }
        return found;
    }

    /** @return the widest input of the parts that write these topics; 0 if it cannot be told yet */
    private static int ofInputs(String job, List<SubTopology> parts, Map<String, Integer> known, Set<String> written, boolean allInputs) {
        List<String> inputs = parts.stream().filter(writer -> writer.written().stream().anyMatch(one -> written.contains(Plan.repartitionTopic(job, one))))
                .flatMap(writer -> topics(job, writer).stream()).toList();
        return allInputs && !known.keySet().containsAll(inputs) ? 0 : inputs.stream().mapToInt(topic -> known.getOrDefault(topic, 0)).max().orElse(0);
    }

    private static List<String> topics(String job, SubTopology part) {
        return part.sources().stream().map(source -> SubTopology.topic(job, source)).toList();
    }

    private static void checkAlike(String job, SubTopology part, Map<String, Integer> known) {
        boolean joins = part.operators().stream().anyMatch(Operator.StreamTableJoin.class::isInstance);
        Map<String, Integer> read = new TreeMap<>();
        part.sources().forEach(source -> read.put(SubTopology.topic(job, source), known.get(SubTopology.topic(job, source))));
        if (joins && new HashSet<>(read.values()).size() > 1) {
            throw new IllegalArgumentException("job " + job + " joins topics with different numbers of partitions: " + read
                    + "; repartition one of them");
        }
    }
}
