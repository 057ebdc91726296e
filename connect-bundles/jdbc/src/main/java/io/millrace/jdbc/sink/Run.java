package io.millrace.jdbc.sink;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Changes that one statement writes. Runs one after the other give the same table as their changes do, each in a statement of its own.
 *
 * @param changes of one shape, in their order
 */
record Run(Shape shape, List<Change> changes) {

    /** Each change alone. */
    static List<Run> single(List<Change> changes) {
        return changes.stream().map(change -> new Run(change.shape(), List.of(change))).toList();
    }

    /** Changes of several tables, those of each together. */
    static List<Run> ofTables(List<Change> changes) {
        Map<String, List<Change>> byTable = new LinkedHashMap<>();
        for (Change change : changes) {
            byTable.computeIfAbsent(change.shape().table().name(), _ -> new ArrayList<>()).add(change);
        }
        return byTable.values().stream().flatMap(table -> together(table).stream()).toList();
    }

    /**
     * Puts changes together as far as nobody can tell. A change joins the last run of its shape, unless a later run has its key, or anything else of the table
     * than the key ties rows together: then it can only join the very last run.
     *
     * @param changes of one table
     */
    static List<Run> together(List<Change> changes) {
        List<Run> runs = new ArrayList<>();
        Map<Shape, Integer> lastOfShape = new IdentityHashMap<>();
        Map<List<Object>, Place> lastOfKey = new HashMap<>();
        for (Change change : changes) {
            Shape shape = change.shape();
            if (change.row().truncates()) {
                // No later change may join a run that comes before it.
                lastOfShape.clear();
                lastOfKey.clear();
            }
            Integer run = lastOfShape.get(shape);
            Place met = change.key().isEmpty() ? null : lastOfKey.get(change.key());
            boolean joins = run != null && shape.allowsMultipleRows() && (run == runs.size() - 1 || shape.mayReorder() && (met == null || met.run() <= run));
            if (joins && met != null && met.run() == run) {
                if (shape.supersedesEarlier()) {
                    runs.get(run).changes().set(met.position(), change);
                    continue;
                }
                joins = shape.allowsDuplicateKeys();
            }
            if (!joins) {
                run = runs.size();
                runs.add(new Run(shape, new ArrayList<>()));
                lastOfShape.put(shape, run);
            }
            List<Change> joined = runs.get(run).changes();
            if (!change.key().isEmpty()) {
                lastOfKey.put(change.key(), new Place(run, joined.size()));
            }
            joined.add(change);
        }
        return runs;
    }

    /** Where the last change of a key is. */
    private record Place(int run, int position) {}
}
