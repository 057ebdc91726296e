package io.millrace.broker.share.state;

import io.millrace.broker.coordinator.Journal;
import io.millrace.broker.coordinator.StateMachine;
import io.millrace.broker.share.queue.StateUpdate;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.FencedLeaderEpochException;
import org.apache.kafka.common.errors.FencedStateEpochException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/** The states of the share partitions whose groups belong to one partition of {@code __share_group_state}. */
public final class ShareStateShard implements StateMachine {

    /** In {@link #initialize}: resets the state whatever its group epoch is. */
    public static final int ANY_EPOCH = -1;

    /** The state that a leader has loaded. Its updates name the {@code stateEpoch}. */
    public record Loaded(int stateEpoch, StateUpdate state) {}

    /** @param completeCount complete offsets after the start */
    public record Summary(int stateEpoch, int leaderEpoch, long start, long completeCount) {
        static final Summary NONE = new Summary(0, 0, StateUpdate.NO_START, -1);
    }

    private record Key(String group, PartitionId partition) {}

    private final Map<Key, StoredState> states = new HashMap<>();

    /**
     * Creates the state, or resets it to a start offset. Without an offset, an existing state keeps its progress.
     *
     * @throws FencedStateEpochException if the group has initialized it in a later epoch
     */
    public void initialize(String group, PartitionId partition, int groupEpoch, long start, Journal journal) {
        Key key = new Key(group, partition);
        StoredState old = states.get(key);
        if (start < StateUpdate.NO_START) {
            throw new InvalidRequestException("the start offset " + start + " is negative");
        }
        if (old != null && groupEpoch != ANY_EPOCH && groupEpoch < old.groupEpoch) {
            throw new FencedStateEpochException("the state has group epoch " + old.groupEpoch + ", not " + groupEpoch);
        }
        if (old != null && start == StateUpdate.NO_START) {
            return;
        }
        StoredState state = new StoredState();
        state.groupEpoch = groupEpoch;
        // Taken from the clock, so that it also differs from the epoch of a state that was deleted.
        state.stateEpoch = (int) journal.now() & Integer.MAX_VALUE;
        state.start = start;
        state.end = start;
        if (old != null) {
            old.pages().forEach(page -> journal.remove(StateRecords.key(group, partition, page)));
            state.groupEpoch = Math.max(groupEpoch, old.groupEpoch);
            state.stateEpoch = old.stateEpoch + 1;
            state.leaderEpoch = old.leaderEpoch;
        }
        states.put(key, state);
        putHeader(key, state, journal);
    }

    /** Returns the state to a partition leader, and fences earlier leaders. */
    public Loaded read(String group, PartitionId partition, int leaderEpoch, Journal journal) {
        Key key = new Key(group, partition);
        StoredState state = existing(key, leaderEpoch);
        if (leaderEpoch > state.leaderEpoch) {
            state.leaderEpoch = leaderEpoch;
            putHeader(key, state, journal);
        }
        return new Loaded(state.stateEpoch, state.snapshot());
    }

    /** Applies a leader's update, unless a later leader has read the state or the state was reset. */
    public void write(
            String group, PartitionId partition, int stateEpoch, int leaderEpoch, StateUpdate update, Journal journal) {
        Key key = new Key(group, partition);
        StoredState state = existing(key, leaderEpoch);
        if (stateEpoch != state.stateEpoch) {
            throw new FencedStateEpochException("the offsets of group " + group + " were reset");
        }
        long start = state.start;
        long end = state.end;
        for (long page : state.apply(update)) {
            journal.put(StateRecords.key(group, partition, page), StateRecords.page(page, state.ranges(page)));
        }
        if (state.start != start || state.end != end) {
            putHeader(key, state, journal);
        }
    }

    private StoredState existing(Key key, int leaderEpoch) {
        StoredState state = states.get(key);
        if (state == null) {
            throw new UnknownTopicOrPartitionException("group " + key.group + " has no state for the partition");
        }
        if (leaderEpoch < state.leaderEpoch) {
            throw new FencedLeaderEpochException(
                    "the partition has leader epoch " + state.leaderEpoch + ", not " + leaderEpoch);
        }
        return state;
    }

    public Summary summary(String group, PartitionId partition) {
        StoredState state = states.get(new Key(group, partition));
        return state == null || state.start == StateUpdate.NO_START
                ? Summary.NONE
                : new Summary(state.stateEpoch, Math.max(0, state.leaderEpoch), state.start, state.completeCount());
    }

    public void delete(String group, PartitionId partition, Journal journal) {
        StoredState state = states.remove(new Key(group, partition));
        if (state != null) {
            state.pages().forEach(page -> journal.remove(StateRecords.key(group, partition, page)));
            journal.remove(StateRecords.key(group, partition, StateRecords.NO_PAGE));
        }
    }

    /** Deletes the states of topics that no longer exist. */
    void retainTopics(Predicate<Uuid> exists, Journal journal) {
        for (Key key : List.copyOf(states.keySet())) {
            if (!exists.test(key.partition.topic())) {
                delete(key.group, key.partition, journal);
            }
        }
    }

    private static void putHeader(Key key, StoredState state, Journal journal) {
        journal.put(StateRecords.key(key.group, key.partition, StateRecords.NO_PAGE), StateRecords.header(state));
    }

    @Override
    public void replay(long producerId, short producerEpoch, ByteBuffer recordKey, ByteBuffer value) {
        StateRecords.Key read = StateRecords.readKey(recordKey);
        Key key = new Key(read.group(), read.partition());
        boolean isHeader = read.page() == StateRecords.NO_PAGE;
        if (value != null) {
            // After compaction, a page may precede its header.
            StoredState state = states.computeIfAbsent(key, _ -> new StoredState());
            if (isHeader) {
                StateRecords.readHeader(value, state);
            } else {
                state.restore(read.page(), StateRecords.readPage(read.page(), value));
            }
        } else if (isHeader) {
            states.remove(key);
        } else if (states.containsKey(key)) {
            states.get(key).restore(read.page(), List.of());
        }
    }

    @Override
    public void ended(long producerId, boolean committed) {
        // No transaction writes to this topic.
    }

    @Override
    public void loaded(long now, long ticks) {
        // The records are the whole state.
    }

    @Override
    public long nextDeadline() {
        return NEVER;
    }

    @Override
    public void onTime(Journal journal) {
        // Nothing expires.
    }

    @Override
    public void abandon(RuntimeException failure) {
        // No request waits in this state machine.
    }
}
