package io.millrace.cli;

import io.millrace.cli.record.Printable;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Columns as wide as their widest cell; on a terminal the widest ones give way until each row fits into a line. */
final class Table {

    private static final int GAP = 2;
    private static final int LEAST = 8;

    private final List<String[]> rows = new ArrayList<>();

    Table(String... heads) {
        rows.add(heads);
    }

    void row(Object... cells) {
        rows.add(Arrays.stream(cells).map(cell -> cell == null ? "" : Printable.of(cell.toString())).toArray(String[]::new));
    }

    void print(PrintStream out) {
        print(out, Terminal.width());
    }

    void print(PrintStream out, int limit) {
        int[] widths = new int[rows.getFirst().length];
        for (String[] row : rows) {
            for (int i = 0; i < row.length; i++) {
                widths[i] = Math.max(widths[i], row[i].length());
            }
        }
        fit(widths, limit);
        for (String[] row : rows) {
            StringBuilder line = new StringBuilder();
            for (int i = 0; i < row.length; i++) {
                String cell = row[i].length() > widths[i] ? row[i].substring(0, widths[i] - 1) + "…" : row[i];
                line.append(cell).repeat(' ', widths[i] - cell.length() + GAP);
            }
            out.println(line.toString().stripTrailing());
        }
    }

    private static void fit(int[] widths, int limit) {
        int gaps = GAP * (widths.length - 1);
        while (Arrays.stream(widths).asLongStream().sum() + gaps > limit) {
            int widest = 0;
            for (int i = 1; i < widths.length; i++) {
                widest = widths[i] > widths[widest] ? i : widest;
            }
            if (widths[widest] <= LEAST) {
                return;
            }
            widths[widest]--;
        }
    }
}
