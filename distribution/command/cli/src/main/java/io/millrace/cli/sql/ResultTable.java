package io.millrace.cli.sql;

import io.millrace.cli.record.Printable;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.StringJoiner;

/** Prints rows as an aligned table, in blocks, so that a result need not fit in memory. NULL is an empty cell. */
public final class ResultTable {

    /** The types that are aligned to the right. */
    public static final Set<String> NUMBERS = Set.of("int2", "int4", "int8", "numeric", "float4", "float8");

    private static final int BLOCK_ROWS = 1000;
    /** Longer values are printed whole, but do not widen their column. */
    private static final int MAX_WIDTH = 200;

    private final PrintStream out;
    private final List<String> names;
    private final List<String> types;
    private final int[] widths;
    private final List<List<String>> block = new ArrayList<>();
    private boolean hasHeader;
    private long count;

    public ResultTable(PrintStream out, List<String> names, List<String> types) {
        this.out = out;
        this.types = types;
        this.widths = new int[names.size()];
        this.names = cells(names);
    }

    public void add(List<?> row) {
        block.add(cells(row));
        count++;
        if (block.size() == BLOCK_ROWS) {
            flush();
        }
    }

    private List<String> cells(List<?> values) {
        List<String> cells = values.stream()
                .map(value -> value == null ? "" : Printable.of(value.toString()))
                .toList();
        for (int i = 0; i < widths.length; i++) {
            widths[i] = Math.clamp(width(cells.get(i)), widths[i], MAX_WIDTH);
        }
        return cells;
    }

    private static int width(String cell) {
        return cell.codePointCount(0, cell.length());
    }

    public void flush() {
        if (!hasHeader) {
            hasHeader = true;
            print(names);
            StringJoiner rule = new StringJoiner("+");
            for (int width : widths) {
                rule.add("-".repeat(width + 2));
            }
            out.println(rule);
        }
        block.forEach(this::print);
        block.clear();
    }

    private void print(List<String> cells) {
        StringJoiner line = new StringJoiner(" | ", " ", "");
        for (int i = 0; i < widths.length; i++) {
            String padding = " ".repeat(Math.max(0, widths[i] - width(cells.get(i))));
            line.add(NUMBERS.contains(types.get(i)) ? padding + cells.get(i) : cells.get(i) + padding);
        }
        out.println(line.toString().stripTrailing());
    }

    public void finish() {
        flush();
        out.println("(" + count + (count == 1 ? " row)" : " rows)"));
    }
}
