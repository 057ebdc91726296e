package io.millrace.cdc;

import java.util.Locale;
import java.util.Map;

/**
 * Limits on the WAL that a slot may retain before the node logs a warning, and before it drops the slot.
 *
 * @param warn in bytes; 0 disables the warning
 * @param drop in bytes; 0 never drops the slot
 */
record SlotLimits(long warn, long drop) {

    private static final String[] UNITS = {"bytes", "KiB", "MiB", "GiB", "TiB"};

    static SlotLimits of(Map<String, String> properties) {
        return new SlotLimits(
                Long.parseLong(properties.get(CaptureConfig.WARN_BYTES).strip()),
                Long.parseLong(properties.get(CaptureConfig.DROP_BYTES).strip()));
    }

    boolean exceeded(long retained) {
        return drop > 0 && retained > drop;
    }

    /**
     * Returns true once each time the retained WAL doubles, so that days of growth do not flood the node's log.
     *
     * @param warnedAt the retained bytes at the last warning; 0 if there was none
     */
    boolean shouldWarn(long retained, long warnedAt) {
        return warn > 0 && retained > Math.max(warn, 2 * warnedAt);
    }

    static String size(long bytes) {
        double size = bytes;
        int unit = 0;
        while (size >= 1024 && unit < UNITS.length - 1) {
            size /= 1024;
            unit++;
        }
        return unit == 0 ? bytes + " bytes" : String.format(Locale.ROOT, "%.1f %s", size, UNITS[unit]);
    }

    @Override
    public String toString() {
        return (warn > 0
                        ? "the node warns above " + size(warn) + " (" + CaptureConfig.WARN_BYTES + ")"
                        : "the node never warns (" + CaptureConfig.WARN_BYTES + "=0)")
                + (drop > 0
                        ? " and drops the slot above " + size(drop) + " (" + CaptureConfig.DROP_BYTES + ")"
                        : " and never drops the slot (" + CaptureConfig.DROP_BYTES + "=0)");
    }
}
