package io.millrace.kernel.pipeline;

import io.millrace.api.health.PipelineObject.Progress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Turns one object's lag in records into a time: since when has its oldest unprocessed record been waiting? It notes where
 * the input ended at each sample, and interpolates. Record timestamps would not do, because producers choose them.
 */
final class FreshnessEstimator {

    static final int MAX_ENDS = 128;

    /** The input ended at this offset in all samples from one time until the other. */
    private record End(long from, long until, long offset) {}

    /** The ends that the object has not reached, oldest first. */
    private final List<End> pending = new ArrayList<>();
    /** The last end that it has reached; null if none is known. */
    private End reached;
    /** The output has everything that arrived until then. If {@link #wasCurrent} is false, only the first sample's time. */
    private long currentAt;

    private boolean wasCurrent;
    private long position = -1;

    FreshnessEstimator(long firstSample) {
        currentAt = firstSample;
    }

    /** Takes the next sample. Returns nothing if the object runs but cannot say how far behind it is. */
    Optional<Freshness> observe(long time, Progress progress, boolean stuck) {
        if (progress.position() >= 0) {
            if (progress.position() < position) {
                pending.clear();
                reached = null;
            }
            position = progress.position();
        }
        if (progress.position() >= 0 && progress.lag() >= 0 && !(stuck && progress.lag() == 0)) {
            follow(new End(time, time, position + progress.lag()));
        }
        long delay = progress.delay().map(own -> Math.max(0, own.toMillis())).orElse(0L);
        if (!stuck && (progress.delay().isPresent() || progress.lag() <= 0)) {
            setCurrent(time - delay);
            if (progress.delay().isEmpty() && progress.lag() < 0) {
                return Optional.empty();
            }
        }
        return Optional.of(new Freshness(Math.max(delay, time - currentAt), !wasCurrent));
    }

    private void follow(End end) {
        // A lag may count transaction markers, so the input can end before an end that was noted.
        pending.removeIf(noted -> noted.offset() > end.offset());
        if (pending.isEmpty() || end.offset() > pending.getLast().offset()) {
            pending.add(end);
        } else {
            End same = pending.removeLast();
            pending.add(new End(same.from(), end.until(), same.offset()));
        }
        while (!pending.isEmpty() && pending.getFirst().offset() <= position) {
            reached = pending.removeFirst();
        }
        if (reached != null) {
            End next = pending.isEmpty() ? end : pending.getFirst();
            double share = next.offset() <= position
                    ? 1
                    : (double) (position - reached.offset()) / (next.offset() - reached.offset());
            setCurrent(reached.until() + Math.round(share * (next.from() - reached.until())));
        }
        if (pending.size() > MAX_ENDS) {
            // Halves the resolution, and keeps the oldest and the newest.
            for (int i = pending.size() - 2; i > 0; i -= 2) {
                pending.remove(i);
            }
        }
    }

    private void setCurrent(long time) {
        currentAt = time;
        wasCurrent = true;
    }
}
