package io.millrace.testing;

/**
 * JUnit tags. A test with one of the first five runs in the Maven profile of that name, and not in the gate
 * ({@code ./mvnw verify}).
 */
public final class Suite {

    /**
     * The second tier of CI, under the gate's rules. A test that also belongs to a suite runs here with the fixed
     * {@link Seed}, and there with a new one.
     */
    public static final String E2E = "e2e";

    /** Repeated kills, power loss, full disks and connection resets under load. */
    public static final String FAULTS = "faults";

    /** Third-party clients, plugins, servers and package managers, and the examples in the docs. */
    public static final String COMPAT = "compat";

    /** Asserts on wall-clock time or measures throughput; runs alone. */
    public static final String TIMING = "timing";

    /** Coverage-guided fuzzing, and simulator searches for injected defects. */
    public static final String SEARCH = "search";

    /** Runs in the gate with the fixed {@link Seed}, and again in the search suite with a new one. */
    public static final String SEEDED = "seeded";

    private Suite() {}
}
