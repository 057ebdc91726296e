package io.millrace.cdc.copy.apply;

import io.millrace.cdc.copy.log.Change;
import io.millrace.cdc.copy.log.Frame;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;

/**
 * The tables that the source changed after the copy had stopped for a cutover. Written by the applier's thread, read by
 * all.
 */
final class LateWrites {

    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    private final Set<String> names = ConcurrentHashMap.newKeySet();
    private volatile long reached;

    /** @param frame null if none has arrived */
    void note(Frame frame, Map<String, TableCopy> tables) {
        if (frame != null) {
            for (Change change : frame.changes()) {
                TableCopy table = tables.get(change.table());
                if (table != null && table.lacks(change)) {
                    names.add(table.name().toString());
                }
            }
            reach(frame.reached());
        }
    }

    void reach(long position) {
        reached = position;
    }

    BooleanSupplier reachedOrTimedOut(long position) {
        long start = System.nanoTime();
        return () -> System.nanoTime() - start > TIMEOUT.toNanos() || reached >= position;
    }

    List<String> warnings(long position) {
        List<String> warnings = new ArrayList<>();
        names.stream()
                .sorted()
                .forEach(table -> warnings.add("table " + table
                        + ": the source changed it after the copy had stopped, and the target lacks these changes"));
        if (reached < position) {
            warnings.add(
                    "the end of the source's log could not be read; check that nothing wrote to the source during the cutover");
        }
        return warnings;
    }
}
