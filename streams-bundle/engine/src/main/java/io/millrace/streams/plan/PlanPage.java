package io.millrace.streams.plan;

import java.util.IdentityHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.StringJoiner;

/** A plan for people to look at: each step is called after what it does and where it stands. */
public final class PlanPage {

    private final String job;
    private final Plan plan;
    private final Map<Operator, String> names = new IdentityHashMap<>();

    public PlanPage(String job, Plan plan) {
        this.job = job;
        this.plan = plan;
        for (int i = 0; i < plan.operators().size(); i++) {
            Operator operator = plan.operators().get(i);
            names.put(operator, operator.getClass().getSimpleName().toLowerCase(Locale.ROOT) + "-" + i);
        }
    }

    /** In the form of Kafka Streams' own descriptions. */
    public String text() {
        StringBuilder text = new StringBuilder("Topologies:\n");
        for (SubTopology part : plan.subTopologies()) {
            text.append("   Sub-topology: ").append(part.number()).append('\n');
            for (Operator operator : part.operators()) {
                text.append("    ").append(names.get(operator)).append(about(operator)).append("\n      --> ").append(followers(operator)).append('\n');
            }
        }
        return text.toString();
    }

    private String about(Operator operator) {
        return switch (operator) {
            case Operator.Source source -> " (topic: " + source.topic() + ")";
            case Operator.Repartition repartition -> " (topic: " + Plan.repartitionTopic(job, repartition) + ")";
            case Operator.Sink sink -> " (topic: " + sink.topic() + ")";
            case Operator.Aggregate aggregate -> " (store: " + aggregate.store().name() + ")";
            case Operator.WindowedAggregate aggregate -> " (store: " + aggregate.store().name() + ")";
            case Operator.Materialize table -> " (store: " + table.store().name() + ")";
            case Operator.StreamTableJoin join -> " (table: " + names.get(join.table()) + ")";
            case Operator.Map _, Operator.SelectKey _, Operator.MapValues _, Operator.FlatMap _, Operator.Filter _, Operator.Peek _, Operator.AssignTimestamps _,
                    Operator.Merge _, Operator.TableMap _, Operator.TableFilter _ -> "";
        };
    }

    private String followers(Operator operator) {
        StringJoiner followers = new StringJoiner(", ");
        followers.setEmptyValue("none");
        plan.operators().stream().filter(next -> takes(next, operator)).forEach(next -> followers.add(names.get(next)));
        return followers.toString();
    }

    private static boolean takes(Operator next, Operator operator) {
        return next.inputs().stream().anyMatch(input -> input == operator);
    }

    /** In the language of Mermaid. */
    public String drawing() {
        StringBuilder drawing = new StringBuilder("flowchart LR\n");
        for (SubTopology part : plan.subTopologies()) {
            drawing.append("    subgraph part").append(part.number()).append(" [\"Sub-topology ").append(part.number()).append("\"]\n");
            part.operators().forEach(operator -> drawing.append("        ").append(names.get(operator)).append("[\"").append(names.get(operator))
                    .append(about(operator)).append("\"]\n"));
            drawing.append("    end\n");
        }
        List<Operator> operators = plan.operators();
        operators.forEach(operator -> operators.stream().filter(next -> takes(next, operator))
                .forEach(next -> drawing.append("    ").append(names.get(operator)).append(" --> ").append(names.get(next)).append('\n')));
        return drawing.toString();
    }
}
