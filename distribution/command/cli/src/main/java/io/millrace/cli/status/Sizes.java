package io.millrace.cli.status;

import java.util.List;
import java.util.Locale;

/** Formats numbers of bytes for people. */
public final class Sizes {

    private static final List<String> UNITS = List.of("B", "KiB", "MiB", "GiB", "TiB");

    private Sizes() {}

    public static String format(long bytes) {
        double value = bytes;
        int unit = 0;
        for (; value >= 1024 && unit < UNITS.size() - 1; unit++) {
            value /= 1024;
        }
        return String.format(Locale.ROOT, unit == 0 ? "%.0f %s" : "%.1f %s", value, UNITS.get(unit));
    }
}
