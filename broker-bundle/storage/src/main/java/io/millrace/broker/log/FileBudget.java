package io.millrace.broker.log;

import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.ManagementFactory;

/**
 * Divides the process's limit of open files among a store's segments.
 *
 * @param maxOpen how many segment files stay open, not counting further ones that are being appended to
 * @param maxReleased how many released files may wait for the garbage collector before a collection is forced
 */
record FileBudget(int maxOpen, int maxReleased) {

    /** Each budget allows at least this many. */
    static final int MIN_FILES = 1000;

    /**
     * Keeps the active segment of every log open if the limit allows it. Otherwise each pass over all partitions
     * would reopen them, and force full collections that pause the node for longer than the election timeout.
     */
    static FileBudget of(long processLimit, int logs) {
        long open = Math.min((long) MIN_FILES + logs, processLimit / 5 * 3);
        long released = Math.min(logs, processLimit / 5);
        return new FileBudget((int) Math.max(MIN_FILES, open), (int) Math.max(MIN_FILES, released));
    }

    /** Returns 0 if the limit is unknown. Slow at first, because it loads the management classes. */
    static long processLimit() {
        return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system
                ? system.getMaxFileDescriptorCount()
                : 0;
    }
}
