package io.millrace.sql.job;

import io.millrace.sql.dataflow.Dataflow;
import io.millrace.sql.epoch.EpochRecord;
import io.millrace.sql.epoch.Epochs;
import io.millrace.sql.epoch.Snapshot;
import io.millrace.sql.epoch.Ticks;
import io.millrace.sql.plan.Exprs;
import io.millrace.streams.flow.UnrecoverableException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** The first stage of a transactional view: chooses the steps, and reads each input exactly to the end of each. */
final class EpochFeed implements StepFeed {

    /** After this time, records of a table without an epoch get one. */
    private static final long REQUEST_MILLIS = 200;

    /** After this time, an input that does not reach the target is checked for lost records. */
    private static final long CHECK_MILLIS = 2_000;

    private final Epochs epochs;
    private final String resultKey;
    private final List<ViewInput> inputs;
    /** The topic id of each input. */
    private final List<String> ids;

    private final Set<String> topics;
    private final AtomicBoolean timelineChanged = new AtomicBoolean(true);
    private Snapshot previous = Snapshot.NONE;
    private Snapshot target;
    private boolean open;
    /** The inputs before this one have reached the target. */
    private int index;

    private long requestedAt;

    private long requestedTick;
    private long checkedAt;

    EpochFeed(Dataflow dataflow, List<ViewInput> inputs, Epochs epochs, String resultKey, Saved saved) {
        this.resultKey = resultKey;
        this.epochs = epochs;
        this.inputs = inputs;
        this.ids = Exprs.map(inputs, input -> epochs.id(input.topic()));
        this.topics = Set.copyOf(dataflow.usesClock() ? Exprs.concat(ids, List.of(Ticks.ID)) : ids);
        this.target = saved.snapshot();
        this.open = saved.open();
        if (!target.equals(Snapshot.NONE) && !target.ends().keySet().equals(topics)) {
            throw new UnrecoverableException("one of the topics " + dataflow.topics()
                    + " was deleted; drop the view or sink and create it again");
        }
    }

    /** Returns the listener, which the caller must remove. */
    Runnable listen(Runnable wakeup) {
        Runnable listener = () -> {
            timelineChanged.set(true);
            wakeup.run();
        };
        epochs.timeline().listen(listener, topics);
        return listener;
    }

    /** Every view that uses the clock drives it. After a step back it stands still, and the epochs of data continue. */
    void requestTick(long now) {
        long tick = Math.max(Ticks.floor(now), Ticks.of(target));
        // A lost tick is repeated a second later.
        if (Ticks.floor(now) != requestedTick && tick > Ticks.newest(epochs.timeline())) {
            requestedTick = Ticks.floor(now);
            epochs.offer(Ticks.at(tick));
        }
    }

    /** The last tick may be from views that were dropped long ago. */
    private boolean awaitsFirstTick(long now) {
        return target.equals(Snapshot.NONE)
                && topics.contains(Ticks.ID)
                && Ticks.newest(epochs.timeline()) < now - 2 * Ticks.INTERVAL_MILLIS;
    }

    @Override
    public Outcome advance(long step, long now) {
        if (!open) {
            if (awaitsFirstTick(now)) {
                return Outcome.WAITING;
            }
            previous = target;
            return aim(
                    () -> epochs.timeline()
                            .next(topics, target)
                            .or(() -> epochs.timeline().crossing(resultKey, topics, target)),
                    now);
        }
        for (; index < inputs.size(); index++) {
            ViewInput input = inputs.get(index);
            if (input.position() < end(target, index)) {
                return input.processNext() ? Outcome.PROGRESS : skipLostEpoch(input, now);
            }
        }
        return complete(now);
    }

    /**
     * A table that has lost unread records never reaches the target, so the step continues to an epoch after the loss. The
     * source of a database's table fills the gap instead.
     */
    private Outcome skipLostEpoch(ViewInput input, long now) {
        if (input.isDatabaseTable() || !input.isCaughtUp() || Math.abs(now - checkedAt) < CHECK_MILLIS) {
            return Outcome.WAITING;
        }
        checkedAt = now;
        if (!epochs.endsBefore(input.topic(), input.partition(), end(target, index))) {
            return Outcome.WAITING;
        }
        epochs.requestEpoch(input.topic());
        return aim(
                () -> epochs.timeline()
                        .latest(topics)
                        .filter(latest -> latest.epoch() > target.epoch()
                                && IntStream.range(0, inputs.size())
                                        .allMatch(i -> end(latest, i)
                                                >= Math.min(inputs.get(i).position(), end(target, i)))),
                now);
    }

    /** Compaction or a snapshot beyond the target may have replaced a record before it. The step then continues to a later epoch. */
    private Outcome complete(long now) {
        for (int i = 0; i < inputs.size(); i++) {
            ViewInput input = inputs.get(i);
            boolean overtaken = input.isCompacted() && end(target, i) > end(previous, i) && !input.isCaughtUp();
            if (overtaken && !input.hasHead()) {
                return Outcome.WAITING;
            }
            if (input.precedesSnapshot(end(target, i))
                    || (overtaken
                            && epochs.mayBeCompacted(
                                    input.topic(), now - input.head().timestamp()))) {
                return aim(() -> epochs.timeline().latest(topics).filter(latest -> latest.isAfter(target)), now);
            }
        }
        open = false;
        return Outcome.STEP_COMPLETE;
    }

    private long end(Snapshot snapshot, int input) {
        return snapshot.end(ids.get(input), inputs.get(input).partition());
    }

    private Outcome aim(Supplier<Optional<Snapshot>> choice, long now) {
        boolean due = Math.abs(now - requestedAt) > REQUEST_MILLIS;
        if (due) {
            requestedAt = now;
            requestEpochs();
        }
        Optional<Snapshot> next = timelineChanged.getAndSet(false) || due ? choice.get() : Optional.empty();
        // A schema change precedes its epochs in the log, so it is known by now.
        if (next.isEmpty() || !inputs.stream().allMatch(input -> input.follow(now))) {
            return Outcome.WAITING;
        }
        target = next.get();
        checkedAt = now;
        open = true;
        index = 0;
        timelineChanged.set(true);
        return Outcome.PROGRESS;
    }

    private void requestEpochs() {
        for (int i = 0; i < inputs.size(); i++) {
            ViewInput input = inputs.get(i);
            List<Long> ends = epochs.timeline()
                    .newest(ids.get(i))
                    .map(EpochRecord.Result::ends)
                    .orElse(null);
            if (ends != null && input.partition() >= ends.size()) {
                throw new UnrecoverableException(
                        "topic " + input.topic() + " has new partitions; drop its object and create it again");
            } else if (ends == null || (input.hasHead() && input.position() >= ends.get(input.partition()))) {
                epochs.requestEpoch(input.topic());
            }
        }
    }

    @Override
    public Snapshot snapshot() {
        return target;
    }

    @Override
    public Saved save() {
        return new Saved(target, open, Map.of(), 0);
    }
}
