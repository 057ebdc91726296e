package io.millrace.streams.checkpoint;

import io.millrace.streams.plan.Operator;
import io.millrace.streams.plan.Plan;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;

/**
 * What of a plan its state and its internal topics depend on.
 *
 * @param parts   a description by kind and name
 * @param formats how keys and values of a store are written, where they are in one of Kafka's own formats; of others only their writer knows what
 *                they can read
 */
public record Shape(Map<String, String> parts, Map<String, String> formats) {

    public Shape {
        parts = Map.copyOf(parts);
        formats = Map.copyOf(formats);
    }

    public static Shape of(Plan plan) {
        Map<String, String> parts = new TreeMap<>();
        Map<String, String> formats = new TreeMap<>();
        plan.subTopologies().forEach(part -> part.stores().forEach(store -> {
            format(store.key()).ifPresent(format -> formats.put("keys of store " + store.name(), format));
            format(store.value()).ifPresent(format -> formats.put("values of store " + store.name(), format));
        }));
        for (Operator operator : plan.operators()) {
            switch (operator) {
                case Operator.Repartition repartition -> parts.put("repartition " + repartition.name(),
                        "repartition topic " + repartition.name() + " with " + (repartition.partitions() == 0 ? "its input's" : repartition.partitions())
                                + " partitions");
                case Operator.Aggregate aggregate -> parts.put("store " + aggregate.store().name(), "store " + aggregate.store().name());
                case Operator.Materialize table -> parts.put("store " + table.store().name(), "store " + table.store().name());
                case Operator.WindowedAggregate aggregate -> parts.put("store " + aggregate.store().name(), "window store " + aggregate.store().name()
                        + " of " + aggregate.windows().size() + " ms every " + aggregate.windows().advance() + " ms");
                case Operator.Source _, Operator.Map _, Operator.SelectKey _, Operator.MapValues _, Operator.FlatMap _, Operator.Filter _,
                        Operator.Peek _, Operator.AssignTimestamps _, Operator.Merge _, Operator.TableMap _, Operator.TableFilter _,
                        Operator.StreamTableJoin _, Operator.Sink _ -> { }
            }
        }
        return new Shape(parts, formats);
    }

    private static Optional<String> format(Serde<?> serde) {
        Class<?> type = serde.getClass();
        return type.getEnclosingClass() == Serdes.class && type != Serdes.WrapperSerde.class ? Optional.of(type.getSimpleName().replace("Serde", ""))
                : Optional.empty();
    }

    /** Without the parts that an earlier shape lacks, if that is known: for state that may grow. */
    public Shape asFarAsIn(Optional<Shape> earlier) {
        if (earlier.isEmpty()) {
            return this;
        }
        Map<String, String> known = new TreeMap<>(parts);
        known.keySet().retainAll(earlier.get().parts.keySet());
        return new Shape(known, formats);
    }

    /** @return why a plan of the other shape cannot go on with the state of this one; empty if it can */
    public Optional<String> problem(Shape other) {
        if (parts.equals(other.parts)) {
            return formats.entrySet().stream().filter(format -> !other.formats.getOrDefault(format.getKey(), format.getValue()).equals(format.getValue()))
                    .sorted(Map.Entry.comparingByKey()).findFirst()
                    .map(format -> "its state is incompatible: the " + format.getKey() + " have type " + format.getValue() + " and would have type "
                            + other.formats.get(format.getKey()));
        }
        Map<String, String> gone = new TreeMap<>(parts);
        gone.entrySet().removeAll(other.parts.entrySet());
        Map<String, String> fresh = new TreeMap<>(other.parts);
        fresh.entrySet().removeAll(parts.entrySet());
        return Optional.of("its state is incompatible: it had " + gone.values() + " and would have " + fresh.values());
    }
}
