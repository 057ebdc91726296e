package io.millrace.streams.job;

import io.millrace.api.http.HttpError;
import io.millrace.api.job.Program;
import io.millrace.streams.checkpoint.Shape;
import io.millrace.streams.flow.FlowProgram;
import io.millrace.streams.plan.Operator;
import io.millrace.streams.plan.Plan;
import io.millrace.streams.plan.PlanPage;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.stream.Collectors;

/** What a job does, as one version of its plugin defines it. */
sealed interface Definition {

    /** @return why {@code candidate} cannot go on with the state and the internal topics of this one; empty if it can */
    Optional<String> problem(Definition candidate);

    /** For people. */
    String text(String job);

    /** In the language of Mermaid. */
    String drawing(String job);

    /** Topics of others that it reads. */
    Set<String> reads();

    /** Topics that it writes its results to. */
    Set<String> writes();

    /** Its repartition, changelog and checkpoint topics. */
    Set<String> internalTopics(String job);

    /** What runs it: {@code millrace}, the platform's own engine, or {@code kafka-streams}. */
    String engine();

    /** Written for the platform's own engine. */
    record Planned(Plan plan) implements Definition {

        @Override
        public Optional<String> problem(Definition candidate) {
            return candidate instanceof Planned other ? Shape.of(plan).problem(Shape.of(other.plan)) : Optional.of(OTHER_ENGINE);
        }

        @Override
        public String text(String job) {
            return new PlanPage(job, plan).text();
        }

        @Override
        public Set<String> reads() {
            return topics(operator -> operator instanceof Operator.Source source ? source.topic() : null);
        }

        @Override
        public Set<String> writes() {
            return topics(operator -> operator instanceof Operator.Sink sink ? sink.topic() : null);
        }

        @Override
        public Set<String> internalTopics(String job) {
            return JobTopics.internal(job, new DslFlow(job, plan));
        }

        private Set<String> topics(Function<Operator, String> topic) {
            return plan.operators().stream().map(topic).filter(Objects::nonNull).collect(Collectors.toCollection(TreeSet::new));
        }

        @Override
        public String engine() {
            return FlowProgram.ENGINE;
        }

        @Override
        public String drawing(String job) {
            return new PlanPage(job, plan).drawing();
        }
    }

    /** For a {@link io.millrace.api.job.ProgramHost}. */
    record Hosted(Program program) implements Definition {

        @Override
        public Optional<String> problem(Definition candidate) {
            return candidate instanceof Hosted other ? program.problem(other.program) : Optional.of(OTHER_ENGINE);
        }

        @Override
        public String text(String job) {
            return program.plan();
        }

        @Override
        public Set<String> reads() {
            return program.reads();
        }

        @Override
        public Set<String> writes() {
            return program.writes();
        }

        @Override
        public Set<String> internalTopics(String job) {
            Set<String> topics = new TreeSet<>(program.internalTopics());
            if (program instanceof FlowProgram other) {
                other.flow().ifPresent(flow -> topics.addAll(JobTopics.internal(job, flow)));
            }
            // A table's source topic may serve as its changelog.
            topics.removeAll(reads());
            return topics;
        }

        @Override
        public String engine() {
            return program instanceof FlowProgram other && other.flow().isPresent() ? FlowProgram.ENGINE : "kafka-streams";
        }

        @Override
        public String drawing(String job) {
            return program.drawing();
        }
    }

    /** A {@code main} method, with the applications that it runs now, by their ids. */
    record Main(Map<String, Definition> applications) implements Definition {

        /** The candidate's applications are checked when it starts them. */
        @Override
        public Optional<String> problem(Definition candidate) {
            return Optional.empty();
        }

        @Override
        public String text(String job) {
            return describe("", Definition::text);
        }

        @Override
        public String drawing(String job) {
            return describe("%% ", Definition::drawing);
        }

        private String describe(String comment, BiFunction<Definition, String, String> format) {
            if (applications.isEmpty()) {
                throw new HttpError(409, "the program has no running KafkaStreams, so it has no plan");
            }
            return applications.entrySet().stream()
                    .map(application -> format.apply(application.getValue(), application.getKey())
                            .replaceFirst("\n", Matcher.quoteReplacement("\n" + comment + "Application: " + application.getKey() + "\n")))
                    .collect(Collectors.joining("\n"));
        }

        @Override
        public Set<String> reads() {
            return union(Definition::reads);
        }

        @Override
        public Set<String> writes() {
            return union(Definition::writes);
        }

        @Override
        public Set<String> internalTopics(String job) {
            Set<String> topics = new TreeSet<>();
            applications.forEach((id, application) -> topics.addAll(application.internalTopics(id)));
            return topics;
        }

        @Override
        public String engine() {
            return String.join(", ", union(application -> Set.of(application.engine())));
        }

        private Set<String> union(Function<Definition, Set<String>> part) {
            return applications.values().stream().map(part).flatMap(Set::stream).collect(Collectors.toCollection(TreeSet::new));
        }
    }

    String OTHER_ENGINE = "it is written for a different stream engine, which cannot read its state";
}
