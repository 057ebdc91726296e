package io.millrace.sql.job;

import io.millrace.api.job.Program;
import io.millrace.api.job.ProgramLife;
import io.millrace.api.log.LocalLogs;
import io.millrace.sql.dataflow.Dataflow;
import io.millrace.sql.dataflow.DataflowText;
import io.millrace.streams.flow.AnotherLifeException;
import io.millrace.streams.flow.Flow;
import io.millrace.streams.flow.FlowProgram;
import io.millrace.streams.flow.InternalTopic;
import io.millrace.streams.flow.Kept;
import io.millrace.streams.flow.Layout;
import io.millrace.streams.flow.Output;
import io.millrace.streams.flow.Part;
import io.millrace.streams.flow.Task;
import io.millrace.streams.flow.Tasks;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/** A view's job as the stream engine sees it. */
public final class ViewFlow implements FlowProgram, Flow {

    /** The active segment is never compacted, so it is small. */
    private static final Map<String, String> CHANGELOG =
            Map.of("cleanup.policy", "compact", "segment.bytes", Integer.toString(32 << 20));

    private final ViewJob job;
    private final Dataflow dataflow;
    private final Host host;

    public ViewFlow(ViewJob job, Host host) {
        this.job = job;
        this.dataflow = job.dataflow();
        this.host = host;
    }

    @Override
    public Optional<Flow> flow() {
        return Optional.of(this);
    }

    @Override
    public Set<String> stores() {
        return Set.of();
    }

    @Override
    public String plan() {
        return String.join("\n", new DataflowText(dataflow).lines()) + "\n";
    }

    @Override
    public String drawing() {
        return new DataflowText(dataflow).drawing();
    }

    @Override
    public Set<String> reads() {
        return dataflow.topics();
    }

    @Override
    public Set<String> writes() {
        return Set.of(dataflow.output().topic());
    }

    @Override
    public Optional<String> problem(Program candidate) {
        return Optional.of("the plan of a view never changes");
    }

    @Override
    public Optional<String> lacks(LocalLogs logs) {
        return lacks((Function<String, OptionalInt>) logs::partitions);
    }

    @Override
    public ProgramLife start() {
        throw new IllegalStateException("a view runs only on Millrace's engine");
    }

    @Override
    public List<Part> parts() {
        List<Set<String>> sources = job.sources();
        return IntStream.range(0, dataflow.stages())
                .mapToObj(stage -> new Part(sources.get(stage), Set.of(job.changelog(stage)), written(stage)))
                .toList();
    }

    private Set<String> written(int stage) {
        return IntStream.range(0, dataflow.stages())
                .filter(target -> dataflow.shuffles(stage, target)
                        || (target == 0 && stage == 0 && dataflow.topics().isEmpty()))
                .mapToObj(job::shuffleTopic)
                .collect(Collectors.toSet());
    }

    @Override
    public int taskOf(TopicPartition partition) {
        return job.taskOf(partition);
    }

    @Override
    public Kept kept() {
        return new Kept(
                Map.of("dataflow", dataflow.steps().size() + " steps in " + dataflow.stages() + " stages"),
                Map.of(),
                false);
    }

    @Override
    public Optional<String> lacks(Function<String, OptionalInt> partitions) {
        return Stream.concat(reads().stream(), writes().stream())
                .filter(topic -> partitions.apply(topic).isEmpty())
                .findFirst()
                .map(topic -> "waits for topic " + topic)
                .or(() -> host.denial(job));
    }

    /** The new topic lacks rows that the view has counted, or repeats them if it was restored from a backup. */
    @Override
    public void onInputRecreated(String topic) {
        if (reads().contains(topic)) {
            // Not unrecoverable: if this node's metadata lags, the next attempt succeeds.
            throw new IllegalStateException("topic " + topic
                    + " was deleted and recreated after its rows were read; drop the view and create it again");
        }
    }

    @Override
    public String truncationAdvice(String jobName) {
        return "drop the view or sink and create it again";
    }

    @Override
    public String truncationAdvice(String jobName, String topic) {
        return host.refillAdvice(topic).orElseGet(() -> truncationAdvice(jobName));
    }

    @Override
    public Layout layout(ToIntFunction<String> partitions) {
        for (String topic : reads()) {
            if (!dataflow.readsInOneTask() && partitions.applyAsInt(topic) > dataflow.inputPartitions()) {
                throw new IllegalArgumentException("topic " + topic + " now has " + partitions.applyAsInt(topic)
                        + " partitions, but the view reads at most " + dataflow.inputPartitions()
                        + "; drop the view and create it again");
            }
        }
        List<InternalTopic> topics = new ArrayList<>();
        for (int stage = 0; stage < dataflow.stages(); stage++) {
            topics.add(
                    dataflow.isTransactional()
                            ? new InternalTopic(job.changelog(stage), dataflow.tasks(stage), CHANGELOG)
                            : new InternalTopic(
                                    job.changelog(stage), dataflow.tasks(stage), InternalTopic.Use.CHANGELOG));
            if (stage > 0 || reads().isEmpty()) {
                topics.add(new InternalTopic(
                        job.shuffleTopic(stage), dataflow.tasks(stage), InternalTopic.Use.REPARTITION));
            }
        }
        return new Layout(
                IntStream.range(0, dataflow.stages()).mapToObj(dataflow::tasks).toList(), topics);
    }

    @Override
    public Tasks begin(ToIntFunction<String> currentPartitions) {
        return new Tasks() {
            @Override
            public Task make(int part, int partition, ToIntFunction<String> partitions, Output output) {
                return dataflow.isTransactional()
                        ? new TransactionalTask(job, part, partition, partitions, output, host)
                        : new ViewTask(job, part, partition, partitions, output, host);
            }

            @Override
            public void check() {
                Optional<String> denial = host.denial(job);
                if (denial.isPresent()) {
                    throw new AnotherLifeException(denial.get());
                }
            }
        };
    }
}
