package io.millrace.testing;

/** The seed of every randomized test: fixed, unless {@code -Dseed=N} chooses another. */
public final class Seed {

    private static final long VALUE = parse(System.getProperty("seed", "1"));

    private Seed() {}

    /** A class that calls this is tagged {@link Suite#SEEDED}, or belongs to a named suite. */
    public static long get() {
        return VALUE;
    }

    /** How many seeds a simulation plays: this many, times {@code -Dseeds.factor}, unless {@code -Dseeds=N} is given. */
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
