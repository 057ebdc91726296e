package io.millrace.sql.dataflow;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.millrace.sql.format.RowFormat;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The physical plan of a view. It is stored with the view, so a later planner does not change what the view's state
 * means: the index of a step names its state. Stage 0 reads all topics. Each later stage reads one shuffle topic.
 *
 * @param steps           each after its inputs; the last one writes the result
 * @param inputPartitions the number of tasks of stage 0
 * @param partitions      the number of tasks of each later stage
 * @param revision        null unless the view is transactional. Such a view reads in one task, and writes in one.
 */
public record Dataflow(
        int version,
        List<Step> steps,
        int inputPartitions,
        int partitions,
        @JsonInclude(JsonInclude.Include.NON_NULL) Revision revision) {

    static final int VERSION = 1;
    static final int TRANSACTIONAL_VERSION = 2;
    /** Has the clock, a lookup join or windows in a time zone. */
    static final int TIME_VERSION = 3;

    /**
     * @param number how often the view was planned again, for wider columns or a new query
     * @param active false until the job of the previous revision is gone
     * @param zone the time zone of the session that created it
     */
    public record Revision(int number, boolean active, String zone) {}

    /** @param stage where it runs; for a shuffle, where its rows arrive */
    public record Step(int stage, List<Integer> inputs, Operation operation) {}

    public static Dataflow parse(String json) {
        int stored = StoredJson.tree(json).path("version").asInt();
        if (stored < VERSION || stored > TIME_VERSION) {
            throw new IllegalArgumentException("its plan has version " + stored
                    + ", and this release reads up to version " + TIME_VERSION + "; upgrade the node");
        }
        return StoredJson.read(json, Dataflow.class);
    }

    public String toJson() {
        return StoredJson.write(this);
    }

    public boolean isTransactional() {
        return revision != null;
    }

    public int revisionNumber() {
        return revision == null ? 0 : revision.number;
    }

    public int stages() {
        return steps.getLast().stage() + 1;
    }

    public int tasks(int stage) {
        return stage == 0 ? inputPartitions : isTransactional() && stage == stages() - 1 ? 1 : partitions;
    }

    public RowFormat output() {
        return ((Operation.Write) steps.getLast().operation()).format();
    }

    public Dataflow withOutput(RowFormat format) {
        List<Step> changed = new ArrayList<>(steps);
        Step last = changed.removeLast();
        changed.add(new Step(last.stage(), last.inputs(), new Operation.Write(format)));
        return new Dataflow(version, changed, inputPartitions, partitions, revision);
    }

    public Dataflow activated() {
        return new Dataflow(
                version, steps, inputPartitions, partitions, new Revision(revision.number, true, revision.zone));
    }

    public Dataflow asRevision(int number) {
        return new Dataflow(version, steps, inputPartitions, partitions, new Revision(number, true, revision.zone));
    }

    /** The topics that it reads. */
    public Set<String> topics() {
        return reads().map(read -> read.format().topic()).collect(Collectors.toCollection(TreeSet::new));
    }

    public boolean hasWatermark() {
        return reads().anyMatch(read -> read.time() >= 0);
    }

    /** Whether its result depends only on the rows of its inputs and the time, and not on when they arrived. */
    public boolean followsCommits() {
        return !hasWatermark() && lookupTopics().isEmpty();
    }

    /** Whether the nodes of the previous release cannot run it. */
    public boolean needsUpgrade() {
        return version > TRANSACTIONAL_VERSION;
    }

    public boolean usesClock() {
        return steps.stream().anyMatch(step -> step.operation() instanceof Operation.Clocked);
    }

    public boolean usesClock(int stage) {
        return steps.stream().anyMatch(step -> step.stage() == stage && step.operation() instanceof Operation.Clocked);
    }

    /** The topics in which lookup joins find their rows. */
    public Set<String> lookupTopics() {
        return steps.stream()
                .flatMap(step -> step.operation() instanceof Operation.LookupJoin join
                        ? Stream.of(join.topic())
                        : Stream.empty())
                .collect(Collectors.toSet());
    }

    /** Whether one task reads all partitions, because it must choose their order. */
    public boolean readsInOneTask() {
        return isTransactional() || !lookupTopics().isEmpty();
    }

    public Stream<Operation.Read> reads() {
        return steps.stream()
                .map(Step::operation)
                .filter(Operation.Read.class::isInstance)
                .map(Operation.Read.class::cast);
    }

    /** Whether any rows are shuffled from one stage to the other. */
    public boolean shuffles(int from, int to) {
        return steps.stream()
                .anyMatch(step -> step.operation() instanceof Operation.Shuffle
                        && step.stage() == to
                        && steps.get(step.inputs().getFirst()).stage() == from);
    }
}
