package io.millrace.sql.function;

import java.util.Arrays;
import java.util.List;

/** The bitwise aggregates. It counts the rows that have each bit set, so that rows can be retracted. */
final class BitAccumulator implements Accumulator {

    private static final int ROWS = Long.SIZE;

    private final String name;

    /** By bit, and last for all rows. */
    private final long[] counts = new long[ROWS + 1];

    BitAccumulator(String name) {
        this.name = name;
    }

    @Override
    public void add(Object[] arguments, long weight) {
        for (long bits = (Long) arguments[0]; bits != 0; bits &= bits - 1) {
            counts[Long.numberOfTrailingZeros(bits)] += weight;
        }
        counts[ROWS] += weight;
    }

    @Override
    public Object result() {
        long bits = 0;
        for (int bit = 0; bit < Long.SIZE; bit++) {
            boolean set = switch (name) {
                case "bit_and" -> counts[bit] == counts[ROWS];
                case "bit_or" -> counts[bit] > 0;
                default -> counts[bit] % 2 != 0;
            };
            bits |= set ? 1L << bit : 0;
        }
        return counts[ROWS] > 0 ? bits : null;
    }

    @Override
    public List<Object> state() {
        return Arrays.stream(counts).<Object>mapToObj(Long::valueOf).toList();
    }

    @Override
    public void merge(List<?> state) {
        Arrays.setAll(counts, i -> counts[i] + (Long) state.get(i));
    }

    @Override
    public long size() {
        return (long) Long.BYTES * counts.length;
    }
}
