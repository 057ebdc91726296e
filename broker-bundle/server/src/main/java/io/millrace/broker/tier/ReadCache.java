package io.millrace.broker.tier;

import io.millrace.broker.log.RemoteReadException;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * A bounded cache of immutable parts of remote objects, which are loaded in the background. No call waits for a load.
 * Thread-safe.
 *
 * <p>A load reserves its room before it starts, and waits in a FIFO queue if there is none. A part is not evicted while
 * it is leased, nor before its reader has had time to use it. So all readers progress, however many there are.
 */
final class ReadCache<V> {

    static final int MAX_LOADS = 16;
    /** Leaves loaders for other objects if one hangs. */
    static final int MAX_LOADS_PER_OBJECT = 4;

    static final long TICK_MS = 1_000;
    /** After this, readers get an error instead of waiting for the load. */
    static final long SLOW_MS = 10_000;
    /** How long a new part is kept for its reader while others wait for room. */
    static final long PROTECTED_MS = 3_000;
    /** How long a lease, such as that of a client that has stopped reading its response, can make others wait. */
    static final long LEASE_MS = 15_000;
    /** How long a failure is reported, and a load stays queued, after the last reader has asked for it. */
    static final long ABANDONED_MS = 15_000;

    static final long IDLE_MS = 60_000;

    /** A part of an object. Equal parts have equal content. */
    interface Part<V> {

        String object();

        /** The room to reserve for it. */
        long weight();

        /** The room that it takes once it is loaded. */
        default long weight(V value) {
            return weight();
        }

        /** Blocks. Throws {@link Document.DamagedException} or {@link NoSuchFileException} if waiting will not help. */
        V load() throws IOException;

        /** Whether readers can still ask for it. */
        boolean isLive();

        /** Called without a lock when readers that were turned away should try again. */
        void wakeReaders();
    }

    record Problem(Part<?> part, String reason) {}

    private enum State {
        QUEUED,
        LOADING,
        LOADED,
        FAILED
    }

    private final class Entry {
        final Part<V> part;
        State state = State.QUEUED;
        long stateSince;
        long lastUsed;
        /** False while it has only been read ahead. */
        boolean requested;
        /** Whether its last reader has reached its end. */
        boolean finished;

        long weight;
        int leases;
        V value;
        /** Of the last load; kept during the next one. */
        Throwable failure;

        CompletableFuture<Void> retry = new CompletableFuture<>();

        Entry(Part<V> part) {
            this.part = part;
        }
    }

    /** Keeps a value in the cache until it is closed, once. */
    final class Lease implements AutoCloseable {
        private final Entry entry;

        private Lease(Entry entry) {
            this.entry = entry;
        }

        V value() {
            return entry.value;
        }

        /** The reader will not need the value again, so it may be evicted first. */
        void finish() {
            synchronized (ReadCache.this) {
                entry.finished = true;
            }
        }

        @Override
        public void close() {
            synchronized (ReadCache.this) {
                entry.leases--;
                startLoads();
            }
        }
    }

    private final long capacity;
    private final Consumer<V> discard;
    private final LongSupplier clock;
    private final Executor loaders;
    private final Executor nextTick;
    /** Least recently used first. */
    private final LinkedHashMap<Part<V>, Entry> entries = new LinkedHashMap<>();

    private final Set<Entry> queue = new LinkedHashSet<>();
    private final Map<String, Integer> loadsByObject = new HashMap<>();
    private int loads;
    private long weight;
    private long readAheadWeight;
    private boolean ticking;
    private boolean closed;

    /**
     * @param capacity exceeded only by a single part that is larger
     * @param clock monotonic, in milliseconds
     * @param loaders runs a task in another thread
     * @param nextTick runs a task after {@link #TICK_MS}; not used while the cache is empty
     */
    ReadCache(long capacity, Consumer<V> discard, LongSupplier clock, Executor loaders, Executor nextTick) {
        this.capacity = capacity;
        this.discard = discard;
        this.clock = clock;
        this.loaders = loaders;
        this.nextTick = nextTick;
    }

    /** @throws RemoteReadException if the part is not in the cache; it is then loaded */
    synchronized Lease acquire(Part<V> part) {
        Entry entry = entries.containsKey(part) ? entries.get(part) : add(part);
        entries.putLast(part, entry);
        long now = clock.getAsLong();
        entry.lastUsed = now;
        if (!entry.requested) {
            readAheadWeight -= entry.weight;
        }
        entry.requested = true;
        if (entry.state == State.LOADED) {
            entry.finished = false;
            entry.leases++;
            return new Lease(entry);
        }
        if (entry.state == State.FAILED && entry.retry.isDone()) {
            entry.state = State.QUEUED;
            entry.retry = new CompletableFuture<>();
        }
        if (entry.state == State.QUEUED && queue.add(entry)) {
            startLoads();
        }
        String problem = problem(entry, now);
        throw new RemoteReadException(
                problem == null ? part.object() + " is being loaded" : problem, problem == null, entry.retry);
    }

    /** Starts to load a part if that delays no reader. Returns its value if it is there already, or null. */
    synchronized V readAhead(Part<V> part) {
        Entry entry = entries.get(part);
        long now = clock.getAsLong();
        if (entry != null) {
            // A failure must expire, so that it is tried again.
            entry.lastUsed = entry.state == State.LOADED ? now : entry.lastUsed;
            return entry.value;
        }
        if (readAheadWeight + part.weight() > capacity / 2) {
            evict(0, other -> !other.requested && now - other.lastUsed >= SLOW_MS);
        }
        if (queue.isEmpty()
                && loads < MAX_LOADS / 2
                && mayLoad(part)
                && readAheadWeight + part.weight() <= capacity / 2
                && makeRoom(part, other -> other.leases == 0 && (other.finished || now - other.lastUsed >= SLOW_MS))) {
            start(add(part));
        }
        return null;
    }

    private Entry add(Part<V> part) {
        Entry entry = new Entry(part);
        entry.lastUsed = clock.getAsLong();
        entries.put(part, entry);
        scheduleTick();
        return entry;
    }

    private void startLoads() {
        for (Iterator<Entry> waiting = queue.iterator(); waiting.hasNext() && loads < MAX_LOADS; ) {
            Entry entry = waiting.next();
            if (mayLoad(entry.part)) {
                if (!makeRoom(entry.part)) {
                    return;
                }
                waiting.remove();
                start(entry);
            }
        }
    }

    /** The loads of one object take at most half of the room. */
    private boolean mayLoad(Part<V> part) {
        int running = loadsByObject.getOrDefault(part.object(), 0);
        return !closed
                && (running == 0 || (running < MAX_LOADS_PER_OBJECT && (running + 1) * part.weight() <= capacity / 2));
    }

    private boolean makeRoom(Part<V> part) {
        long now = clock.getAsLong();
        return makeRoom(part, other -> other.leases == 0 && other.finished)
                || makeRoom(part, other -> other.leases == 0 && now - other.stateSince >= PROTECTED_MS)
                || makeRoom(part, other -> now - other.lastUsed >= LEASE_MS && now - other.stateSince >= LEASE_MS);
    }

    private boolean makeRoom(Part<V> part, Predicate<Entry> evictable) {
        long limit = Math.max(0, capacity - part.weight());
        evict(limit, evictable);
        return weight <= limit;
    }

    private void evict(long downTo, Predicate<Entry> evictable) {
        for (Iterator<Entry> oldest = entries.values().iterator(); weight > downTo && oldest.hasNext(); ) {
            Entry entry = oldest.next();
            if (entry.state == State.LOADED && evictable.test(entry)) {
                oldest.remove();
                setWeight(entry, 0);
                discard.accept(entry.value);
            }
        }
    }

    /** Evicts all that is not leased. */
    synchronized void shrink() {
        evict(0, entry -> entry.leases == 0);
    }

    private void setWeight(Entry entry, long room) {
        long added = room - entry.weight;
        entry.weight = room;
        weight += added;
        readAheadWeight += entry.requested ? 0 : added;
    }

    private void start(Entry entry) {
        entry.state = State.LOADING;
        entry.stateSince = clock.getAsLong();
        setWeight(entry, entry.part.weight());
        loads++;
        loadsByObject.merge(entry.part.object(), 1, Integer::sum);
        loaders.execute(() -> {
            V value = null;
            Throwable failure = null;
            try {
                value = entry.part.load();
            } catch (IOException | RuntimeException | Error e) {
                failure = e;
            }
            onLoaded(entry, value, failure).run();
        });
    }

    /** Returns what has to run outside the lock. */
    private synchronized Runnable onLoaded(Entry entry, V value, Throwable failure) {
        loads--;
        loadsByObject.compute(entry.part.object(), (_, running) -> running == 1 ? null : running - 1);
        entry.state = failure == null ? State.LOADED : State.FAILED;
        entry.stateSince = clock.getAsLong();
        entry.value = value;
        entry.failure = failure;
        Runnable wake = wake(entry);
        setWeight(entry, failure == null ? entry.part.weight(value) : 0);
        if (failure != null) {
            // The next tick completes it, which is the backoff.
            entry.retry = new CompletableFuture<>();
        }
        if (closed) {
            evict(0, _ -> true);
        }
        startLoads();
        return wake;
    }

    private Runnable wake(Entry entry) {
        CompletableFuture<Void> retry = entry.retry;
        return () -> {
            if (retry.complete(null)) {
                entry.part.wakeReaders();
            }
        };
    }

    private void scheduleTick() {
        if (!ticking && !closed && !entries.isEmpty()) {
            ticking = true;
            nextTick.execute(() -> tick().forEach(Runnable::run));
        }
    }

    /** Applies what depends on the time. Returns what has to run outside the lock. */
    private synchronized List<Runnable> tick() {
        long now = clock.getAsLong();
        evict(0, entry -> now - entry.lastUsed >= IDLE_MS && now - entry.stateSince >= PROTECTED_MS);
        List<Runnable> wakes = new ArrayList<>();
        for (Entry entry : List.copyOf(entries.values())) {
            boolean idle = entry.state == State.FAILED || entry.state == State.QUEUED;
            boolean dropped = idle
                    && (!entry.part.isLive() || (now - entry.lastUsed >= ABANDONED_MS && !isPermanent(entry.failure)));
            if (dropped) {
                entries.remove(entry.part);
                queue.remove(entry);
            }
            if (dropped || entry.state == State.FAILED) {
                wakes.add(wake(entry));
            }
        }
        startLoads();
        ticking = false;
        scheduleTick();
        return wakes;
    }

    private static boolean isPermanent(Throwable failure) {
        return failure instanceof Document.DamagedException || failure instanceof NoSuchFileException;
    }

    private String problem(Entry entry, long now) {
        String object = entry.part.object();
        if (entry.state == State.LOADING && now - entry.stateSince >= SLOW_MS) {
            return "the store has not delivered " + object + " within " + SLOW_MS / 1000 + " s";
        }
        return switch (entry.failure) {
            case null -> null;
            case NoSuchFileException _ -> object + " is missing from the store; restore it, or delete its records";
            case Document.DamagedException e -> e.getMessage() + "; restore the object, or delete its records";
            case IOException e -> "cannot load " + object + ": " + e.getMessage();
            default -> "cannot load " + object + ": " + entry.failure;
        };
    }

    /** Returns what keeps readers waiting. A damaged or missing part stays until it is read or deleted. */
    synchronized List<Problem> problems() {
        long now = clock.getAsLong();
        return entries.values().stream()
                .filter(entry -> (entry.requested || isPermanent(entry.failure)) && entry.part.isLive())
                .map(entry -> new Problem(entry.part, problem(entry, now)))
                .filter(problem -> problem.reason() != null)
                .toList();
    }

    /** Returns the room that is taken, also by running loads. */
    synchronized long weight() {
        return weight;
    }

    synchronized void close() {
        closed = true;
        evict(0, _ -> true);
    }
}
