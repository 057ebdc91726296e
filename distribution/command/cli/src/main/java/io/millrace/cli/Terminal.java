package io.millrace.cli;

/** The command's terminal, as detected by {@code bin/millrace}. Detecting it in the JVM would take 100 ms. */
final class Terminal {

    /** Tables are never truncated to fewer columns than this. */
    private static final int MIN_COLUMNS = 40;

    private Terminal() {}

    /** @return the width in columns; {@code Integer.MAX_VALUE} if the output is redirected and must not be truncated */
    static int width() {
        return isOutputTerminal()
                ? Math.max(MIN_COLUMNS, Integer.getInteger("millrace.columns", MIN_COLUMNS))
                : Integer.MAX_VALUE;
    }

    static boolean isOutputTerminal() {
        return Integer.getInteger("millrace.columns") != null;
    }

    /** Returns whether standard input is a terminal. */
    static boolean isInputTerminal() {
        return Boolean.getBoolean("millrace.typed");
    }
}
