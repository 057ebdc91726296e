package io.millrace.schemas.store;

import io.millrace.schemas.registry.Change;
import io.millrace.schemas.registry.Decision;
import io.millrace.schemas.registry.ErrorCode;
import io.millrace.schemas.registry.QualifiedSubject;
import io.millrace.schemas.registry.RegistryException;
import io.millrace.schemas.registry.RegistryState;
import io.millrace.schemas.registry.SubjectVersion;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node's copy of the registry. There is no leader: a node that wants to write fences the previous writer, reads the
 * log to its end, decides, and appends. The append fails if another node has fenced this one meanwhile. So every
 * committed decision saw all earlier ones, and no id is assigned twice. Nothing runs between requests. Thread-safe.
 */
public final class RegistryStore implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(RegistryStore.class);
    private static final Duration REFRESH_INTERVAL = Duration.ofSeconds(1);
    private static final int MIN_ATTEMPTS = 3;
    /** A write with more changes gets more time. */
    private static final int BULK_CHANGES = 10;

    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** Waits before another attempt, so that two nodes do not keep fencing each other. */
    public interface Backoff {

        /** Scales with the failed attempt, because the other node needs about as long to succeed. */
        Backoff RANDOM = (attempt, elapsed) -> {
            long limitMillis = Math.min((10 + elapsed.toMillis()) << Math.min(attempt, 4), 10_000);
            Thread.sleep(ThreadLocalRandom.current().nextLong(limitMillis));
        };

        void await(int attempt, Duration elapsed) throws InterruptedException;
    }

    private final SchemaLog log;
    private final Backoff backoff;
    private final String takeOverAdvice;
    private final SizeLimit limit;
    private final Replica replica = new Replica();

    private final Lock readerLock = new ReentrantLock();
    /** The number of reads of the log that have begun, and of the last that has ended. */
    private final AtomicLong startedReads = new AtomicLong();

    private long completedRead;
    private final AtomicBoolean isRefreshing = new AtomicBoolean();
    private volatile long refreshedAt = System.nanoTime();
    private volatile Future<?> overdueRead = CompletableFuture.completedFuture(null);

    private final Lock writerLock = new ReentrantLock(true);
    /** Whether this node was the log's writer, with the usual timeout, when it last tried. Guarded by the writer lock. */
    private boolean isWriter;
    /** The highest ids of the writers before this one, by context. Guarded by the writer lock. */
    private Map<String, Integer> inheritedIds = Map.of();
    /** Whether the size limit rejected a write, and none has succeeded since. */
    private volatile boolean isFull;

    /** @param takeOverAdvice the error for a write to a log that another registry has filled; null to allow it */
    public RegistryStore(SchemaLog log, Backoff backoff, String takeOverAdvice, SizeLimit limit) {
        this.log = log;
        this.backoff = backoff;
        this.takeOverAdvice = takeOverAdvice;
        this.limit = limit;
    }

    public SizeLimit limit() {
        return limit;
    }

    /** Describes a size near the limit, as far as this node has read the log. Does not block. */
    public Optional<String> sizeWarning() {
        return limit.warning(replica.bytes(), isFull);
    }

    /** Runs a query that sees every write that has returned on any node. It must not keep the state. */
    public <T> T read(Function<RegistryState, T> query) {
        catchUp();
        return replica.query(query);
    }

    /** Runs a query on the local copy, which has this node's writes and may lack those of others. */
    public <T> T peek(Function<RegistryState, T> query) {
        return replica.query(query);
    }

    /**
     * Runs a query on the local copy, and waits for the log only if that finds nothing. A known schema is thus served
     * even while the log is unavailable. An old copy is refreshed in the background, so that deletions arrive.
     */
    public <T> Optional<T> find(Function<RegistryState, Optional<T>> query) {
        Optional<T> known = findLocally(query);
        if (known.isEmpty()) {
            return read(query);
        }
        refreshIfOld();
        return known;
    }

    /**
     * Like {@link #find}, for a caller that must not block for long. The read continues in the background after a
     * timeout, and until it ends, further calls that find nothing fail at once.
     */
    public <T> Optional<T> findWithin(Duration timeout, Function<RegistryState, Optional<T>> query) {
        Optional<T> known = findLocally(query);
        if (known.isPresent()) {
            refreshIfOld();
            return known;
        }
        if (overdueRead.isDone()) {
            FutureTask<Optional<T>> read = new FutureTask<>(() -> read(query));
            Thread.ofVirtual().name("schemas-read").start(read);
            try {
                return read.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
            } catch (TimeoutException _) {
                overdueRead = read;
            } catch (ExecutionException e) {
                throw new RegistryException(ErrorCode.STORE_FAILED, e.getCause().getMessage(), e.getCause());
            } catch (InterruptedException e) {
                throw interrupted(e);
            }
        }
        throw new RegistryException(ErrorCode.STORE_TIMED_OUT, "the schema topic is still being read");
    }

    /** After a failback, the new log may have another schema under the same id. */
    private <T> Optional<T> findLocally(Function<RegistryState, Optional<T>> query) {
        return log.isReplaced() ? Optional.empty() : peek(query);
    }

    private void refreshIfOld() {
        if (System.nanoTime() - refreshedAt > REFRESH_INTERVAL.toNanos() && isRefreshing.compareAndSet(false, true)) {
            Thread.ofVirtual().name("schemas-refresh").start(this::refresh);
        }
    }

    private void refresh() {
        try {
            catchUp();
        } catch (RegistryException e) {
            LOG.debug("cannot refresh the schemas: {}", e.getMessage());
        } finally {
            refreshedAt = System.nanoTime();
            isRefreshing.set(false);
        }
    }

    /**
     * Runs a command and commits its changes. The command may run several times.
     *
     * @throws RegistryException if the command rejects the request, or the outcome is unknown
     */
    public <T> T write(Function<RegistryState, Decision<T>> command) {
        // Serializers register their schema on every start, which must not take the log from another node.
        Decision<T> preview = read(state -> decide(command, state));
        if (preview.changes().isEmpty()) {
            return preview.result();
        }
        lock(writerLock);
        try {
            long deadline = System.nanoTime() + TIMEOUT.toNanos();
            for (int attempt = 1; attempt <= MIN_ATTEMPTS || System.nanoTime() - deadline < 0; attempt++) {
                long started = System.nanoTime();
                Optional<Decision<T>> committed =
                        tryWrite(command, preview.changes().size() > BULK_CHANGES);
                if (committed.isPresent()) {
                    return committed.get().result();
                }
                backoff.await(attempt, Duration.ofNanos(System.nanoTime() - started));
            }
            throw new RegistryException(
                    ErrorCode.STORE_TIMED_OUT, "other nodes or broker failures kept interrupting the write; try again");
        } catch (InterruptedException e) {
            throw interrupted(e);
        } finally {
            writerLock.unlock();
        }
    }

    private <T> Optional<Decision<T>> tryWrite(Function<RegistryState, Decision<T>> command, boolean isBulk) {
        if (takeOverAdvice != null && replica.isForeign()) {
            throw new RegistryException(ErrorCode.NOT_PERMITTED, takeOverAdvice);
        }
        if (!isWriter || isBulk) {
            inheritedIds = log.fenceOtherWriters(isBulk);
            isWriter = !isBulk;
        }
        catchUp();
        inheritedIds.forEach(this::restoreHighestId);
        Decision<T> decision = peek(state -> withHighestIds(decide(command, state), state));
        if (!decision.changes().isEmpty()) {
            isWriter = false;
            if (!log.append(decision.changes())) {
                return Optional.empty();
            }
            isWriter = !isBulk;
            isFull = false;
            catchUp();
        }
        return Optional.of(decision);
    }

    private <T> Decision<T> decide(Function<RegistryState, Decision<T>> command, RegistryState state) {
        Decision<T> decision = command.apply(state);
        try {
            limit.check(state, decision.changes());
        } catch (RegistryException e) {
            isFull = true;
            throw e;
        }
        return decision;
    }

    private void restoreHighestId(String context, int inheritedId) {
        int loggedId = peek(state -> state.highestId(context));
        if (loggedId < inheritedId) {
            LOG.error(
                    "the schema topic was deleted or has lost records: ids up to {} were assigned in context {}, but its highest is {}; records with the lost ids cannot be read until their schemas are imported again",
                    inheritedId,
                    QualifiedSubject.contextName(context),
                    loggedId);
            replica.apply(List.of(new Change.PutHighestId(context, inheritedId)));
        }
    }

    /** Begins a write with the highest ids of the default context and of those whose versions it changes. */
    private static <T> Decision<T> withHighestIds(Decision<T> decision, RegistryState state) {
        if (decision.changes().isEmpty()) {
            return decision;
        }
        Map<String, Integer> ids = new TreeMap<>(Map.of(QualifiedSubject.DEFAULT_CONTEXT, 0));
        for (Change change : decision.changes()) {
            switch (change) {
                case Change.PutVersion(SubjectVersion version) -> ids.merge(version.context(), version.id(), Math::max);
                case Change.RemoveVersion(String subject, int _) ->
                    ids.putIfAbsent(QualifiedSubject.parse(subject).context(), 0);
                case Change.PutHighestId(String context, int id) -> ids.merge(context, id, Math::max);
                default -> {}
            }
        }
        List<Change> changes = new ArrayList<>();
        ids.forEach(
                (context, id) -> changes.add(new Change.PutHighestId(context, Math.max(id, state.highestId(context)))));
        decision.changes().stream()
                .filter(change -> !(change instanceof Change.PutHighestId))
                .forEach(changes::add);
        return new Decision<>(decision.result(), changes);
    }

    /** Concurrent callers share a read of the log, but only one that began after they arrived. */
    private void catchUp() {
        long arrival = startedReads.get();
        lock(readerLock);
        try {
            if (completedRead <= arrival) {
                long read = startedReads.incrementAndGet();
                log.readToEnd(replica);
                completedRead = read;
            }
        } finally {
            readerLock.unlock();
        }
    }

    private static void lock(Lock lock) {
        try {
            if (!lock.tryLock(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
                throw new RegistryException(
                        ErrorCode.STORE_TIMED_OUT,
                        "earlier requests are still waiting for the schema topic; try again");
            }
        } catch (InterruptedException e) {
            throw interrupted(e);
        }
    }

    private static RegistryException interrupted(InterruptedException cause) {
        Thread.currentThread().interrupt();
        return new RegistryException(ErrorCode.STORE_FAILED, "the node is stopping", cause);
    }

    @Override
    public void close() {
        log.close();
    }
}
