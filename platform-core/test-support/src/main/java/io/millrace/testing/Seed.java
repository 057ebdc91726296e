package io.millrace.testing;

/** The seed of every randomized test: fixed, unless {@code -Dseed=N} chooses another. */
public final class Seed {

    private static final long VALUE = parse(System.getProperty("seed", "1"));

    private Seed() {}

    /** Returns the seed. A class that calls this must be tagged {@link Suite#SEEDED} or belong to a named suite. */
    public static long get() {
        return VALUE;
    }

    /** Returns how many seeds to simulate: {@code -Dseeds=N}, or else {@code inGate} times {@code -Dseeds.factor}. */
    public static int count(int inGate) {
        return Integer.getInteger("seeds", inGate * Integer.getInteger("seeds.factor", 1));
    }

    private static long parse(String text) {
        try {
            return Long.parseLong(text);
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException("-Dseed=" + text + " is not a number", e);
        }
    }
}
