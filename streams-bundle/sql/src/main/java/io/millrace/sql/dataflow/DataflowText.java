package io.millrace.sql.dataflow;

import io.millrace.sql.format.RowFormat;
import io.millrace.sql.plan.Exprs;
import io.millrace.sql.plan.PlanText;
import io.millrace.sql.type.Column;
import java.util.ArrayList;
import java.util.List;

/** Describes a dataflow for people. */
public record DataflowText(Dataflow dataflow) {

    /** Returns a tree with the result at its root. */
    public List<String> lines() {
        List<String> lines = new ArrayList<>();
        add(dataflow.steps().getLast(), "", lines);
        return lines;
    }

    private void add(Dataflow.Step step, String indent, List<String> lines) {
        lines.add(indent + describe(step));
        step.inputs().forEach(input -> add(dataflow.steps().get(input), indent + "  ", lines));
    }

    /** Returns a flowchart in the language of Mermaid. */
    public String drawing() {
        StringBuilder drawing = new StringBuilder("flowchart TB\n");
        for (int i = 0; i < dataflow.steps().size(); i++) {
            Dataflow.Step step = dataflow.steps().get(i);
            String label = describe(step)
                    .replace("#", "#35;")
                    .replace("\"", "#quot;")
                    .replace("<", "#lt;")
                    .replace(">", "#gt;")
                    .replace('\n', ' ');
            drawing.append("    s").append(i).append("[\"").append(label).append("\"]\n");
            for (int input : step.inputs()) {
                drawing.append("    s").append(input).append(" --> s").append(i).append('\n');
            }
        }
        return drawing.toString();
    }

    private String describe(Dataflow.Step step) {
        return switch (step.operation()) {
            case Operation.Read read ->
                "Read topic " + read.format().topic() + " (" + names(read.columns()) + ")"
                        + (read.time() < 0
                                ? ""
                                : " [watermark: "
                                        + read.columns().get(read.time()).name() + "]")
                        + (read.format().isAppendOnly() ? "" : " [state: last row of each key]");
            case Operation.Stateless stateless -> PlanText.line(stateless.node());
            case Operation.Shuffle shuffle ->
                "Shuffle to "
                        + (shuffle.keys().isEmpty() || dataflow.partitions() == 1
                                ? "1 task"
                                : dataflow.partitions() + " tasks")
                        + " of stage " + step.stage();
            case Operation.Aggregate aggregate ->
                PlanText.line(aggregate.node())
                        + state(!aggregate.windows().isEmpty(), "all groups")
                        + onClose(aggregate.emitOnClose());
            case Operation.Join join ->
                PlanText.line(join.node()) + state(join.interval() != null, "all rows of both sides");
            case Operation.TemporalJoin join -> PlanText.line(join.node()) + " [state: last version of each key]";
            case Operation.LookupJoin join -> PlanText.line(join.node()) + " [state: rows of the right side]";
            case Operation.Clocked clocked -> PlanText.line(clocked.node()) + " [state: rows that time can change]";
            case Operation.TopN top ->
                PlanText.line(top.node())
                        + state(!top.windows().isEmpty(), top.retracting() ? "all rows" : "first rows");
            case Operation.WindowFunction window ->
                PlanText.line(window.node()) + state(!window.windows().isEmpty(), "all rows");
            case Operation.Session session ->
                PlanText.line(session.node())
                        + state(session.time() != null, "all rows")
                        + onClose(session.emitOnClose());
            case Operation.Write(RowFormat format) ->
                "Write topic " + format.topic()
                        + (format.isKeyed()
                                ? " [key: "
                                        + (format.isKeyedByColumns() ? names(format.keyColumns()) : RowFormat.ROW_ID)
                                        + "]"
                                : "")
                        + (format.appendOnly() ? " [append-only]" : "");
        };
    }

    private static String names(List<Column> columns) {
        return String.join(", ", Exprs.map(columns, Column::name));
    }

    private static String state(boolean bounded, String otherwise) {
        return " [state: " + (bounded ? "until the watermark" : otherwise) + "]";
    }

    private static String onClose(boolean emitOnClose) {
        return emitOnClose ? " [emit on window close]" : "";
    }
}
