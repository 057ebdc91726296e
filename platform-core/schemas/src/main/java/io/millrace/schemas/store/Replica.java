package io.millrace.schemas.store;

import io.millrace.schemas.registry.Change;
import io.millrace.schemas.registry.RegistryState;
import java.util.List;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Function;

/** The state that this node has replayed, for concurrent queries. Thread-safe. */
final class Replica implements SchemaLog.Reader {

    /** Guards all fields. */
    private final ReadWriteLock lock = new ReentrantReadWriteLock();

    private RegistryState state = new RegistryState();
    private boolean hasChanges;
    private boolean hasOwnChanges;
    /** Read without the lock, for which a health check must not wait. */
    private volatile long bytes;

    <T> T query(Function<RegistryState, T> query) {
        lock.readLock().lock();
        try {
            return query.apply(state);
        } finally {
            lock.readLock().unlock();
        }
    }

    long bytes() {
        return bytes;
    }

    /** Whether only another registry has written to the log. It may still be running, and cannot be fenced. */
    boolean isForeign() {
        return query(_ -> hasChanges && !hasOwnChanges);
    }

    @Override
    public void apply(List<Change> changes) {
        update(() -> {
            changes.forEach(state::apply);
            hasChanges |= !changes.isEmpty();
            hasOwnChanges |= changes.stream().anyMatch(Change.PutHighestId.class::isInstance);
        });
    }

    @Override
    public void reset() {
        update(() -> {
            state = new RegistryState();
            hasChanges = false;
            hasOwnChanges = false;
        });
    }

    private void update(Runnable update) {
        lock.writeLock().lock();
        try {
            update.run();
            bytes = state.bytes();
        } finally {
            lock.writeLock().unlock();
        }
    }
}
