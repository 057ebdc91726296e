package io.millrace.broker.mirror.control;

import java.util.ArrayList;
import java.util.List;

/**
 * Derives a topic's lag from samples of both sides' end offsets. Needs no record timestamps, which producers choose
 * freely. Pure, and not thread-safe.
 */
final class LagHistory {

    /** A lag is stuck after two periods in which it has not shrunk. A single one may just have had a burst. */
    private static final long PERIOD_MS = 30_000;

    private static final int MAX_SAMPLES = 64;

    /**
     * @param records offsets that the target lacks; transaction markers and gaps count too
     * @param seconds how long ago the source last had no more than the target has now; if that was before the first
     *     sample, the time since that sample
     * @param isStuck whether the lag is old and has not shrunk for a minute
     */
    record Lag(long records, long seconds, boolean isStuck) {}

    private record Sample(long timeMs, long[] ends) {}

    /** The source's ends. All but the first are beyond the target's. */
    private final List<Sample> samples = new ArrayList<>();

    private long comparedRecords;
    private long comparedAtMs;
    private int periodsWithoutProgress;

    /** @param source the end offsets by partition, which were read before the target's */
    Lag add(long nowMs, long[] source, long[] target) {
        long records = behind(source, target);
        if (samples.isEmpty() || records == 0 || records < comparedRecords) {
            periodsWithoutProgress = 0;
            comparedRecords = records;
            comparedAtMs = nowMs;
        } else if (nowMs - comparedAtMs >= PERIOD_MS) {
            periodsWithoutProgress++;
            comparedRecords = records;
            comparedAtMs = nowMs;
        }
        samples.add(new Sample(nowMs, source));
        while (samples.size() > 1 && behind(samples.get(1).ends, target) == 0) {
            samples.removeFirst();
        }
        if (samples.size() > MAX_SAMPLES) {
            samples.remove(densest());
        }
        long ageMs = nowMs - samples.getFirst().timeMs;
        long seconds = records == 0 ? 0 : Math.max(1, Math.ceilDiv(ageMs, 1000));
        return new Lag(records, seconds, periodsWithoutProgress >= 2 && ageMs >= 2 * PERIOD_MS);
    }

    /** Returns the sample whose loss costs the least precision. */
    private int densest() {
        int best = 1;
        for (int i = 2; i < samples.size() - 1; i++) {
            best = span(i) < span(best) ? i : best;
        }
        return best;
    }

    private long span(int index) {
        return samples.get(index + 1).timeMs - samples.get(index - 1).timeMs;
    }

    private static long behind(long[] source, long[] target) {
        long sum = 0;
        for (int i = 0; i < source.length; i++) {
            sum += Math.max(0, source[i] - (i < target.length ? target[i] : 0));
        }
        return sum;
    }
}
