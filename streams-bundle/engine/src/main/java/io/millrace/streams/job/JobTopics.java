package io.millrace.streams.job;

import io.millrace.api.log.LocalLogs;
import io.millrace.streams.checkpoint.Topics;
import io.millrace.streams.flow.Flow;
import io.millrace.streams.flow.Part;
import io.millrace.streams.plan.Plan;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** The topics of a job: those it reads, and its own. */
final class JobTopics {

    private final String job;
    private final Flow flow;
    private final LocalLogs logs;
    private final Set<String> inputs = new TreeSet<>();
    private final Set<String> repartition = new TreeSet<>();
    private final Set<String> changelogs = new TreeSet<>();

    JobTopics(String job, Flow flow, LocalLogs logs) {
        this.job = job;
        this.flow = flow;
        this.logs = logs;
        for (Part part : flow.parts()) {
            inputs.addAll(part.sources());
            repartition.addAll(part.written());
            changelogs.addAll(part.changelogs());
        }
        inputs.removeAll(repartition);
    }

    /** The topics that the engine creates for a flow. */
    static Set<String> internal(String job, Flow flow) {
        Set<String> topics = new TreeSet<>(Set.of(Plan.checkpointTopic(job)));
        for (Part part : flow.parts()) {
            topics.addAll(part.written());
            topics.addAll(part.changelogs());
        }
        return topics;
    }

    /** What a flow does with the topics that there are now. */
    static Flow among(Flow flow, LocalLogs logs) {
        return flow.pattern().isEmpty() ? flow : flow.among(matching(flow, logs));
    }

    private static Set<String> matching(Flow flow, LocalLogs logs) {
        return flow.pattern().map(pattern -> logs.topics().stream().filter(pattern).collect(Collectors.toCollection(TreeSet::new))).orElseGet(TreeSet::new);
    }

    /** What the job does with these. */
    Flow flow() {
        return flow;
    }

    /** Where the job's state says what it stands on. */
    String checkpoint() {
        return Plan.checkpointTopic(job);
    }

    Set<String> repartition() {
        return repartition;
    }

    Set<String> changelogs() {
        return changelogs;
    }

    /** How many partitions each has that the job's tasks read. */
    Map<String, Integer> read(Topics seen) {
        Map<String, Integer> read = new HashMap<>();
        inputs.forEach(topic -> read.put(topic, seen.partitions(topic)));
        repartition.forEach(topic -> read.put(topic, seen.partitions(topic)));
        return read;
    }

    /** @return what has happened since they were seen, so that the job has to look at them anew; empty if nothing has */
    Optional<String> change(Topics seen) {
        Optional<String> change = seen.change(now());
        if (change.isPresent()) {
            return change;
        }
        Set<String> come = matching(flow, logs);
        come.removeAll(seen.byName().keySet());
        return come.isEmpty() ? Optional.empty() : Optional.of("new topics " + come + " match its source pattern");
    }

    /** All that exist now. */
    Topics now() {
        Map<String, Topics.Topic> found = new HashMap<>();
        for (Collection<String> names : List.of(inputs, repartition, changelogs, Set.of(checkpoint()))) {
            for (String name : names) {
                OptionalInt partitions = logs.partitions(name);
                logs.topicId(name).filter(_ -> partitions.isPresent()).ifPresent(id -> found.put(name, new Topics.Topic(id, partitions.getAsInt())));
            }
        }
        return new Topics(found);
    }
}
