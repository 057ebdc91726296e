package io.millrace.kernel.backup;

import io.millrace.api.health.HealthCheck.Finding;
import io.millrace.api.health.HealthCheck.State;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * What the nodes have published about the schedule, and what follows from it. Pure.
 *
 * @param members the nodes that have a schedule, live or not
 * @param live the ids of all live nodes
 * @param since when this node learned of the schedule
 */
record ScheduleState(SortedMap<Integer, Member> members, SortedSet<Integer> live, Outcome outcome, Instant since) {

    /** The format of {@link Member} and {@link Outcome}. Fields may be added. */
    static final int VERSION = 1;

    /** Covers a failover, and the delay with which an unchanged generation is published. */
    private static final Duration TOLERANCE = Duration.ofSeconds(30);

    /** @param problem why the node could not continue the backup; empty if it could */
    record Member(int version, long intervalMs, Map<String, String> settings, String problem) {}

    /**
     * The result of the last run.
     *
     * @param repository the id of the repository; empty while this cluster has no generation in it
     * @param generationMs the time of the newest generation
     * @param currentMs the last time at which that generation had everything
     * @param failure empty after a success
     */
    record Outcome(int version, String repository, long generationMs, long currentMs, int generations, String failure) {

        static final Outcome NONE = new Outcome(VERSION, "", 0, 0, 0, "");

        Outcome with(long newCurrentMs, String newFailure) {
            return new Outcome(VERSION, repository, generationMs, newCurrentMs, generations, newFailure);
        }
    }

    /** The holder of the role runs the backups. If it cannot, the first live node that can does. */
    Optional<Integer> runner(int holder) {
        List<Integer> candidates = Stream.concat(Stream.of(holder), live.stream())
                .filter(members::containsKey)
                .toList();
        return candidates.stream()
                .filter(node -> members.get(node).problem.isEmpty())
                .findFirst()
                .or(() -> candidates.stream().findFirst());
    }

    /** How much a restore would lose. Without a generation, the time since the schedule is known. */
    Duration age(Instant now) {
        Instant current = outcome.repository.isEmpty() ? since : Instant.ofEpochMilli(outcome.currentMs);
        return current.isAfter(now) ? Duration.ZERO : Duration.between(current, now);
    }

    List<Finding> findings(Instant now) {
        if (members.isEmpty()) {
            return List.of();
        }
        List<Finding> findings = new ArrayList<>(List.of(progress(now)));
        List<Integer> configured = live.stream().filter(members::containsKey).toList();
        int reference = configured.isEmpty() ? members.firstKey() : configured.getFirst();
        for (int node : live) {
            difference(reference, node)
                    .ifPresent(difference -> findings.add(degraded(
                            "settings",
                            "the nodes disagree on " + difference + "; give all nodes the same backup.* settings")));
            if (members.containsKey(node) && !members.get(node).problem.isEmpty()) {
                findings.add(degraded(
                        "node " + node, "the node could not take over the backup: " + members.get(node).problem));
            }
        }
        return findings;
    }

    private Finding progress(Instant now) {
        String last = outcome.repository.isEmpty()
                ? "there is no generation yet"
                : "the last generation (" + Instant.ofEpochMilli(outcome.generationMs) + ") was current "
                        + format(age(now)) + " ago; " + outcome.generations + " kept";
        if (!outcome.failure.isEmpty()) {
            return degraded("schedule", "the last backup failed: " + outcome.failure + " (" + last + ")");
        }
        long intervalMs =
                members.values().stream().mapToLong(Member::intervalMs).max().orElseThrow();
        if (age(now).compareTo(TOLERANCE.plusMillis(2 * intervalMs)) > 0) {
            return degraded(
                    "schedule",
                    "the backup is overdue: " + last + "; the log of the node that runs it shows its progress");
        }
        return new Finding("backup", "schedule", State.OK, last);
    }

    private Optional<String> difference(int reference, int node) {
        Map<String, String> expected = new TreeMap<>(members.get(reference).settings);
        if (!members.containsKey(node)) {
            return Optional.of(difference(BackupSettings.URL, reference, node, "unset"));
        }
        Map<String, String> actual = members.get(node).settings;
        return expected.keySet().stream()
                .filter(key -> actual.containsKey(key) && !actual.get(key).equals(expected.get(key)))
                .findFirst()
                .map(key -> difference(key, reference, node, actual.get(key)));
    }

    private String difference(String key, int reference, int node, String value) {
        return key + ": it is " + members.get(reference).settings.get(key) + " on node " + reference + " and " + value
                + " on node " + node;
    }

    private static Finding degraded(String name, String detail) {
        return new Finding("backup", name, State.DEGRADED, detail);
    }

    private static String format(Duration age) {
        return age.toHours() >= 2
                ? age.toHours() + " h"
                : age.toMinutes() >= 2 ? age.toMinutes() + " min" : age.toSeconds() + " s";
    }
}
