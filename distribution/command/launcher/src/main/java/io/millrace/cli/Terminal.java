package io.millrace.cli;

/** The terminal that a command talks to, as {@code bin/millrace} found it: a JVM would need a tenth of a second to ask. */
final class Terminal {

    /** Below this a table is not squeezed further. */
    private static final int LEAST = 40;

    private Terminal() {}

    /** @return columns; the largest number there is where the output goes elsewhere and has to be whole */
    static int width() {
        return showsOutput() ? Math.max(LEAST, Integer.getInteger("millrace.columns", LEAST)) : Integer.MAX_VALUE;
    }

    static boolean showsOutput() {
        return Integer.getInteger("millrace.columns") != null;
    }

    /** Whether somebody types what is read. */
    static boolean isTyped() {
        return Boolean.getBoolean("millrace.typed");
    }
}
