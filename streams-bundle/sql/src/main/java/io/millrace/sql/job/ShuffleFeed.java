package io.millrace.sql.job;

import io.millrace.sql.dataflow.Dataflow;
import io.millrace.sql.dataflow.StoredJson;
import io.millrace.sql.epoch.Snapshot;
import io.millrace.sql.state.SpillBuffer;
import io.millrace.sql.state.State;
import io.millrace.streams.flow.UnrecoverableException;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.kafka.common.utils.Utils;

/**
 * A later stage of a transactional view. Its senders share one partition and advance independently, so it buffers the
 * messages of later steps until all of them have completed the current one.
 *
 * <p>A message has the sender, its step, a kind and the content. The format is stored.
 */
final class ShuffleFeed implements StepFeed {

    /** A record of {@link Shuffle}. */
    static final byte ROWS = 0;
    /** Says only that the sender has completed all earlier steps, as every message does. */
    static final byte PROGRESS = 1;
    /** The {@link Snapshot} at which the step ends, from the first stage to the last. */
    static final byte SNAPSHOT = 2;
    /** The time of the step in epoch milliseconds, from the first stage to those that use the clock. */
    static final byte CLOCK = 3;

    private final ViewInput input;
    private final Stage stage;
    private final SpillBuffer early;
    private final Map<Integer, Long> completed = new TreeMap<>();
    private long completedByAll;
    private long buffered;
    private long current;
    private Snapshot snapshot;

    ShuffleFeed(Dataflow dataflow, int number, ViewInput input, Stage stage, SpillBuffer early, Saved saved) {
        this.input = input;
        this.stage = stage;
        this.early = early;
        this.buffered = saved.buffered();
        this.snapshot = saved.snapshot();
        IntStream.range(0, number)
                .filter(from -> sends(dataflow, from, number))
                .forEach(from -> IntStream.range(0, dataflow.tasks(from))
                        .forEach(task -> completed.put(sender(from, task), 0L)));
        completed.putAll(saved.completed());
        completedByAll = Collections.min(completed.values());
        input.addReader(record -> receive(record.value().duplicate()));
    }

    static boolean sends(Dataflow dataflow, int from, int to) {
        return dataflow.shuffles(from, to)
                || (from == 0 && to > 0 && (to == dataflow.stages() - 1 || dataflow.usesClock(to)));
    }

    static int sender(int stage, int task) {
        return (stage << Short.SIZE) | task;
    }

    static byte[] message(int sender, long step, byte kind, byte[] content) {
        return ByteBuffer.allocate(Integer.BYTES + Long.BYTES + 1 + content.length)
                .putInt(sender)
                .putLong(step)
                .put(kind)
                .put(content)
                .array();
    }

    @Override
    public Outcome advance(long step, long now) {
        current = step;
        State.Entry first = early.first();
        if (first != null && ByteBuffer.wrap(first.item()).getLong() == step) {
            apply(ByteBuffer.wrap(early.poll().value()));
            return Outcome.PROGRESS;
        }
        if (completedByAll >= step) {
            return Outcome.STEP_COMPLETE;
        }
        return input.processNext() ? Outcome.PROGRESS : Outcome.WAITING;
    }

    boolean isDrained(long step) {
        return completedByAll < step && !input.hasHead();
    }

    private void receive(ByteBuffer message) {
        int sender = message.getInt();
        long step = message.getLong();
        Long before = completed.put(sender, step - 1);
        if (before == null || before >= step) {
            throw new UnrecoverableException(
                    "topic " + input.topic() + " has a record out of order; drop the view and create it again");
        }
        completedByAll = Collections.min(completed.values());
        if (step == current) {
            apply(message);
        } else if (message.get(message.position()) != PROGRESS) {
            early.put(
                    ByteBuffer.allocate(2 * Long.BYTES)
                            .putLong(step)
                            .putLong(buffered++)
                            .array(),
                    Utils.toArray(message));
        }
    }

    private void apply(ByteBuffer content) {
        byte kind = content.get();
        if (kind == ROWS) {
            Shuffle.receive(content, stage::receiver, _ -> {});
        } else if (kind == CLOCK) {
            stage.moveClock(content.getLong());
        } else if (kind == SNAPSHOT) {
            snapshot = StoredJson.read(Utils.utf8(content), Snapshot.class);
        }
    }

    @Override
    public Snapshot snapshot() {
        return snapshot;
    }

    @Override
    public Saved save() {
        early.spill();
        return new Saved(snapshot, false, new TreeMap<>(completed), buffered);
    }
}
