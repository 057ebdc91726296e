package io.millrace.hosted.task;

import java.util.List;

/** Releases several resources, even if releasing one of them fails. */
final class Cleanup {

    private Cleanup() {}

    /** Runs all steps, then throws the first failure with the later ones as suppressed exceptions. */
    static void runAll(List<Runnable> steps) {
        Failure first = null;
        for (Runnable step : steps) {
            try {
                step.run();
            } catch (RuntimeException | LinkageError | AssertionError e) {
                if (first == null) {
                    first = new Failure(e);
                } else {
                    first.addSuppressed(e);
                }
            }
        }
        if (first != null) {
            throw first;
        }
    }
}
