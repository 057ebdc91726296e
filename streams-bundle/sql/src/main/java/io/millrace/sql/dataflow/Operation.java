package io.millrace.sql.dataflow;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.millrace.sql.format.RowFormat;
import io.millrace.sql.format.TopicFormat;
import io.millrace.sql.operator.JoinInterval;
import io.millrace.sql.operator.TimeBound;
import io.millrace.sql.plan.Expr;
import io.millrace.sql.plan.Plan;
import io.millrace.sql.type.Column;
import java.util.List;

/**
 * What a step does. The inputs of each plan node are empty constants that only have types. The names of the records and
 * of their components are stored.
 */
@JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, property = "operation")
public sealed interface Operation {

    /** @param time the index of the column that advances the watermark; -1 if none does */
    record Read(TopicFormat format, List<Column> columns, int time) implements Operation {}

    record Stateless(Plan node) implements Operation {}

    /** Sends each row to the task of a later stage that its keys select. Without keys, that is task 0. */
    record Shuffle(List<Expr> keys) implements Operation {}

    record Aggregate(Plan node, boolean retracting, List<TimeBound> windows, boolean emitOnClose)
            implements Operation {}

    /** @param interval null for a join that keeps its rows */
    record Join(Plan node, JoinInterval interval) implements Operation {}

    record TemporalJoin(Plan node, List<Expr> rightColumns, TimeBound leftTime, TimeBound rightTime)
            implements Operation {}

    /** A temporal join as of the time of processing. @param topic that of the right side */
    record LookupJoin(Plan node, String topic) implements Operation {}

    /** A filter or projection that reads the clock. */
    record Clocked(Plan node) implements Operation {}

    record TopN(Plan node, boolean retracting, List<TimeBound> windows) implements Operation {}

    record WindowFunction(Plan node, List<Expr> partition, List<TimeBound> windows) implements Operation {}

    /** @param time null if there is no watermark */
    record Session(Plan node, TimeBound time, boolean emitOnClose) implements Operation {}

    record Write(RowFormat format) implements Operation {}
}
