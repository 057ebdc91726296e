package io.millrace.hosted.process;

/** Ends a thread of a program that has exited. The program's {@code catch} blocks rethrow it. */
public final class ProgramExit extends Error {

    private static final long serialVersionUID = 1L;

    public ProgramExit() {
        super("the program has exited", null, false, false);
    }
}
