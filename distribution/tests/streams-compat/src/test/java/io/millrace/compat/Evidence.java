package io.millrace.compat;

import java.util.Optional;

/** Records whether the current test has run Millrace's code. Tests run one at a time. */
public final class Evidence {

    private static volatile boolean engineRan;
    private static volatile String unsupportedFeature;

    private Evidence() {}

    /** {@link Rewriter} inserts this call into the engine's methods that process a record or access a heap store. */
    public static void engineRan() {
        engineRan = true;
    }

    static void unsupported(String feature) {
        unsupportedFeature = feature;
    }

    static void reset() {
        engineRan = false;
        unsupportedFeature = null;
    }

    static boolean hasEngineRun() {
        return engineRan;
    }

    static Optional<String> unsupportedFeature() {
        return Optional.ofNullable(unsupportedFeature);
    }
}
