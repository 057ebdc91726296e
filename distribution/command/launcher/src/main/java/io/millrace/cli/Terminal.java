package io.millrace.cli;

/** The command's terminal, as detected by {@code bin/millrace}. Detecting it in the JVM would take 100 ms. */
final class Terminal {

    /** Tables are never truncated to fewer columns than this. */
    private static final int LEAST = 40;

    private Terminal() {}

    /** @return the width in columns; {@code Integer.MAX_VALUE} if the output is redirected and must not be truncated */
    static int width() {
        return showsOutput() ? Math.max(LEAST, Integer.getInteger("millrace.columns", LEAST)) : Integer.MAX_VALUE;
    }

    static boolean showsOutput() {
        return Integer.getInteger("millrace.columns") != null;
    }

    /** Returns whether standard input is a terminal. */
    static boolean isTyped() {
        return Boolean.getBoolean("millrace.typed");
    }
}
