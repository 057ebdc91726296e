package io.millrace.streams.job;

import io.millrace.streams.checkpoint.Shape;
import io.millrace.streams.flow.Flow;
import io.millrace.streams.flow.InternalTopic;
import io.millrace.streams.flow.Kept;
import io.millrace.streams.flow.Layout;
import io.millrace.streams.flow.Part;
import io.millrace.streams.flow.Tasks;
import io.millrace.streams.plan.Operator;
import io.millrace.streams.plan.Partitions;
import io.millrace.streams.plan.Plan;
import io.millrace.streams.plan.SubTopology;
import io.millrace.streams.task.PlannedTask;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;

/** The flow of a job written in the {@code io.millrace.streams} DSL. */
record DslFlow(String job, Plan plan) implements Flow {

    @Override
    public List<Part> parts() {
        return plan.subTopologies().stream()
                .map(part -> new Part(
                        part.sources().stream()
                                .map(source -> SubTopology.topic(job, source))
                                .collect(Collectors.toSet()),
                        part.stores().stream()
                                .map(store -> store.changelog(job))
                                .collect(Collectors.toSet()),
                        part.written().stream()
                                .map(written -> Plan.repartitionTopic(job, written))
                                .collect(Collectors.toSet())))
                .toList();
    }

    @Override
    public Kept kept() {
        Shape shape = Shape.of(plan);
        return new Kept(shape.parts(), shape.formats(), false);
    }

    @Override
    public Optional<String> lacks(Function<String, OptionalInt> partitions) {
        Set<String> missing = new TreeSet<>();
        for (Operator operator : plan.operators()) {
            if (operator instanceof Operator.Source source
                    && partitions.apply(source.topic()).isEmpty()) {
                missing.add(source.topic());
            }
        }
        return missing.isEmpty() ? Optional.empty() : Optional.of("waits for the topics " + missing + " to exist");
    }

    @Override
    public Layout layout(ToIntFunction<String> counts) {
        Partitions partitions = Partitions.of(job, plan, counts);
        List<InternalTopic> topics = new ArrayList<>();
        partitions
                .repartition()
                .forEach((name, count) -> topics.add(new InternalTopic(name, count, InternalTopic.Use.REPARTITION)));
        List<SubTopology> parts = plan.subTopologies();
        for (int i = 0; i < parts.size(); i++) {
            int count = partitions.tasks().get(i);
            parts.get(i)
                    .stores()
                    .forEach(store ->
                            topics.add(new InternalTopic(store.changelog(job), count, InternalTopic.Use.CHANGELOG)));
        }
        return new Layout(partitions.tasks(), topics);
    }

    @Override
    public Tasks begin(ToIntFunction<String> partitions) {
        List<SubTopology> parts = plan.subTopologies();
        return (part, partition, partitionCounts, output) ->
                new PlannedTask(job, parts.get(part), partition, partitionCounts, output);
    }
}
