package io.millrace.sql.operator;

import io.millrace.sql.function.Accumulator;
import io.millrace.sql.plan.Exprs;
import io.millrace.sql.plan.Plan;
import io.millrace.sql.state.Bags;
import io.millrace.sql.state.State;
import io.millrace.sql.state.Timers;
import io.millrace.sql.type.RowCodec;
import io.millrace.sql.type.SqlException;
import io.millrace.sql.type.Values;
import java.util.Arrays;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** GROUP BY. It reads and writes the state of a group once for each batch of changes. */
public final class AggregateOperator implements Operator {

    private static final int GROUPS = 0;
    private static final int TIMERS = 1;
    private static final int KEY_SPELLINGS = 2;
    private static final int FIRST_CALL = 3;

    /** The stored fields of a group are its row count, its result, whether that failed, and then one for each call. */
    private static final int FIXED_FIELDS = 3;

    private final int id;
    private final Plan.Aggregate node;
    private final Context context;
    private final State state;
    private final Bags bags;
    private final Timers timers;
    private final Receiver out;
    private final Projection keys;
    private final boolean global;
    private final boolean tracksSpellings;
    private final AggregateState[] calls;
    private final List<TimeBound> windows;
    private final boolean emitOnClose;
    private final Map<RowKey, Group> changed = new LinkedHashMap<>();
    /** The net changes of the rows that those groups remember. Each is its own key. */
    private Map<RememberedChange, RememberedChange> remembered = new LinkedHashMap<>();

    /** The group of the last row, while it is in the batch. Only for windows. */
    private Group previous;

    /** What the current row adds to each call that remembers it. */
    private final Bags.Copies[] copies;

    final class Group {
        final byte[] encodedKey;
        final byte[] stateName;
        final long expiry;
        final Accumulator[] accumulators = new Accumulator[calls.length];

        /** The same key in the window that last followed this one. A row comes to its hopping windows in a fixed order. */
        Group nextWindow;

        boolean finished;

        Object[] key;
        long rows;
        Object[] result;
        boolean failed;
        boolean stored;

        /** Whether it has remembered a row in this batch. */
        boolean hasRemembered;

        Group(byte[] encodedKey, Object[] key) {
            this.encodedKey = encodedKey;
            this.key = key;
            this.expiry = key == null ? Long.MIN_VALUE : TimeBound.expiry(windows, key);
            this.stateName = name(GROUPS);
            byte[] bytes = state.get(stateName);
            Object[] fields = bytes == null ? null : RowCodec.decode(bytes);
            Arrays.setAll(
                    accumulators,
                    i -> calls[i].accumulator(fields == null ? null : (List<?>) fields[FIXED_FIELDS + i]));
            if (fields != null) {
                stored = true;
                rows = (Long) fields[0];
                result = fields[1] == null ? null : ((List<?>) fields[1]).toArray();
                failed = (Boolean) fields[2];
            }
        }

        byte[] name(int slot) {
            return State.group(id, slot, encodedKey);
        }

        void remember(int slot, long integer, Bags.Copies encoded, long weight) {
            hasRemembered = true;
            RememberedChange change = new RememberedChange(this, slot, integer, encoded);
            remembered.computeIfAbsent(change, _ -> change).weight += weight;
        }
    }

    /**
     * @param windows     the keys that are window bounds; a group is closed and forgotten once one of them is late
     * @param emitOnClose whether a group has a result only once it is closed
     */
    public AggregateOperator(
            int id,
            Plan.Aggregate node,
            boolean retracting,
            List<TimeBound> windows,
            boolean emitOnClose,
            Context context,
            Receiver out) {
        this.id = id;
        this.node = node;
        this.context = context;
        this.state = context.state();
        this.bags = new Bags(state);
        this.timers = new Timers(state, State.group(id, TIMERS));
        this.out = out;
        this.keys = new Projection(node.keys());
        this.global = node.keys().isEmpty();
        this.tracksSpellings = retracting && Spelling.varies(node.keys());
        this.calls = node.calls().stream()
                .map(call -> new AggregateState(call, retracting, state))
                .toArray(AggregateState[]::new);
        this.copies = new Bags.Copies[calls.length];
        this.windows = windows;
        this.emitOnClose = emitOnClose;
    }

    @Override
    public Receiver input(int index) {
        return this::add;
    }

    @Override
    public void initialize() {
        if (global) {
            Object[] key = new Object[0];
            RowKey name = new RowKey(key);
            if (!changed.containsKey(name)) {
                load(name, RowCodec.key(key), key);
            }
        }
    }

    private Group load(RowKey name, byte[] encodedKey, Object[] key) {
        Group group = new Group(encodedKey, key);
        changed.put(name, group);
        return group;
    }

    private void add(Object[] row, long weight) {
        Object[] key;
        RowKey name;
        Group group;
        byte[] encodedKey;
        Bags.Copies spelling;
        Object[][] arguments = new Object[calls.length][];
        try {
            key = keys.apply(row);
            group = predict(key);
            name = group == null ? new RowKey(key) : null;
            group = group == null ? changed.get(name) : group;
            encodedKey = group == null ? Bags.checked(RowCodec.key(key)) : null;
            spelling = tracksSpellings ? Bags.Copies.of(key, weight) : null;
            for (int i = 0; i < calls.length; i++) {
                arguments[i] = calls[i].arguments(row);
                copies[i] = arguments[i] != null && calls[i].keepsRows() && !isInteger(arguments[i])
                        ? calls[i].copies(arguments[i], weight)
                        : null;
            }
        } catch (SqlException e) {
            context.bad(e, weight, row, node.input().types());
            return;
        }
        // A group leaves the batch before the watermark passes it.
        if (group == null && TimeBound.expiry(windows, key) < context.watermark()) {
            context.late(weight);
            return;
        }
        group = group != null ? group : load(name, encodedKey, key);
        group.rows += weight;
        if (!windows.isEmpty() && group != previous) {
            if (name != null && previous != null && group.expiry < previous.expiry) {
                previous.nextWindow = group;
            }
            previous = group;
        }
        if (spelling != null) {
            group.remember(KEY_SPELLINGS, 0, spelling, weight);
        }
        for (int i = 0; i < calls.length; i++) {
            if (arguments[i] != null && calls[i].keepsRows()) {
                group.remember(FIRST_CALL + i, copies[i] == null ? (Long) arguments[i][0] : 0, copies[i], weight);
            } else if (arguments[i] != null) {
                group.accumulators[i].add(arguments[i], weight);
            }
        }
        if (changed.size() >= BATCH) {
            drain(context.watermark());
        } else if (remembered.size() >= BATCH) {
            // The groups stay, because each costs far more to store and to pass on than one of its rows.
            storeRemembered();
        }
    }

    /** Returns the key's group if it can tell without hashing, and otherwise null. */
    private Group predict(Object[] key) {
        if (previous == null) {
            return null;
        }
        Group guess = previous.nextWindow != null ? previous.nextWindow : previous;
        return !guess.finished && RowKey.isSame(guess.key, key) ? guess : null;
    }

    private static boolean isInteger(Object[] arguments) {
        return arguments.length == 1 && arguments[0] instanceof Long;
    }

    @Override
    public void flush(long watermark) {
        drain(watermark);
        timers.fire(watermark, this::close);
    }

    /** The groups of open windows stay in the batch if they have nothing to pass on. */
    @Override
    public void advance(long watermark) {
        if (!emitOnClose) {
            flush(watermark);
            return;
        }
        for (Iterator<Group> groups = changed.values().iterator(); groups.hasNext(); ) {
            Group group = groups.next();
            if (group.expiry < watermark) {
                groups.remove();
                if (group.hasRemembered) {
                    storeRemembered();
                }
                finish(group, watermark);
            }
        }
        timers.fire(watermark, this::close);
    }

    private void drain(long watermark) {
        storeRemembered();
        for (Group group : changed.values()) {
            finish(group, watermark);
        }
        changed.clear();
        previous = null;
    }

    private void finish(Group group, long watermark) {
        group.finished = true;
        group.nextWindow = null;
        // In a backlog, most windows open and close within one batch. They need no state.
        if (!group.stored && !group.hasRemembered && group.expiry < watermark) {
            emit(group);
            return;
        }
        if (!emitOnClose) {
            emit(group);
        }
        store(group);
    }

    private void storeRemembered() {
        if (!remembered.isEmpty()) {
            remembered.keySet().forEach(this::apply);
            // A table that has grown old would cost the garbage collector work for each change.
            remembered = LinkedHashMap.newLinkedHashMap(remembered.size());
        }
    }

    private void apply(RememberedChange change) {
        Group group = change.group;
        int call = change.slot - FIRST_CALL;
        if (change.weight == 0) {
            return;
        }
        Bags.Copies net = change.encoded != null
                ? change.encoded.with(change.weight, 0)
                : calls[call].copies(new Object[] {change.integer}, change.weight);
        if (change.slot == KEY_SPELLINGS) {
            bags.add(group.name(change.slot), net);
        } else {
            calls[call].add(group.name(change.slot), group.accumulators[call], net);
        }
    }

    private void emit(Group group) {
        if (group.failed) {
            context.badRowGone(group.stateName);
            group.failed = false;
        }
        Object[] result = null;
        try {
            result = group.rows > 0 || global ? result(group) : null;
        } catch (SqlException e) {
            context.bad(group.stateName, e, group.key, Exprs.types(node.keys()));
            group.failed = true;
        }
        if (!Arrays.equals(result, group.result)) {
            if (group.result != null) {
                out.accept(group.result, -1);
            }
            if (result != null) {
                out.accept(result, 1);
            }
            group.result = result;
        }
    }

    private Object[] result(Group group) {
        Object[] key = tracksSpellings ? bags.first(group.name(KEY_SPELLINGS)).row() : group.key;
        Object[] result = Arrays.copyOf(key, key.length + calls.length);
        if (!tracksSpellings && group.result != null) {
            // The key stays as the group's first row spelled it.
            System.arraycopy(group.result, 0, result, 0, key.length);
        }
        for (int i = 0; i < calls.length; i++) {
            result[key.length + i] =
                    calls[i].result(calls[i].readsRows() ? group.name(FIRST_CALL + i) : null, group.accumulators[i]);
        }
        if (Values.size(result) > Bags.MAX_ROW_BYTES / 2) {
            Bags.checked(RowCodec.encode(result));
        }
        return result;
    }

    private void store(Group group) {
        if (Bags.checkedCount(group.rows) == 0 && !global) {
            if (group.stored) {
                state.put(group.stateName, null);
            }
            return;
        }
        Object[] fields = new Object[FIXED_FIELDS + calls.length];
        fields[0] = group.rows;
        // A group that is not emitted yet keeps its key there.
        fields[1] = emitOnClose ? Arrays.asList(group.key) : group.result == null ? null : Arrays.asList(group.result);
        fields[2] = group.failed;
        for (int i = 0; i < calls.length; i++) {
            fields[FIXED_FIELDS + i] = group.accumulators[i] == null ? null : group.accumulators[i].state();
        }
        state.put(group.stateName, RowCodec.encode(fields));
        if (!group.stored && !windows.isEmpty()) {
            timers.schedule(group.expiry, group.encodedKey);
        }
    }

    private void close(byte[] encodedKey) {
        Group group = emitOnClose ? new Group(encodedKey, null) : null;
        if (group != null && group.stored) {
            group.key = group.result;
            group.result = null;
            emit(group);
        }
        state.put(State.group(id, GROUPS, encodedKey), null);
        if (tracksSpellings) {
            state.clear(State.group(id, KEY_SPELLINGS, encodedKey));
        }
        for (int i = 0; i < calls.length; i++) {
            if (calls[i].keepsRows()) {
                state.clear(State.group(id, FIRST_CALL + i, encodedKey));
            }
        }
    }
}
