package io.millrace.schemas.store;

import io.millrace.schemas.registry.Decision;
import io.millrace.schemas.registry.Keys;
import io.millrace.schemas.registry.RegistryState;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The encryption keys of this registry, over those that Confluent's DEK registry has left in its topic. That topic is
 * only read, and only for requests about keys. Thread-safe.
 */
public final class KeyStore implements AutoCloseable {

    private final RegistryStore own;
    private final Supplier<SchemaLog> takenOverLog;
    /** Guarded by the monitor. */
    private RegistryStore takenOver;

    /** @param takenOverLog null if there is none */
    public KeyStore(RegistryStore own, Supplier<SchemaLog> takenOverLog) {
        this.own = own;
        this.takenOverLog = takenOverLog;
    }

    /** @see RegistryStore#read */
    public <T> T read(Function<Keys, T> query) {
        return own.read(withKeys(query));
    }

    /** @see RegistryStore#write */
    public <T> T write(Function<Keys, Decision<T>> command) {
        return own.write(withKeys(command));
    }

    private <T> Function<RegistryState, T> withKeys(Function<Keys, T> query) {
        if (takenOverLog == null) {
            return state -> query.apply(Keys.of(state));
        }
        RegistryStore other = takenOver();
        other.read(RegistryState::bytes);
        return state -> other.peek(otherState -> query.apply(new Keys(state, otherState)));
    }

    private synchronized RegistryStore takenOver() {
        if (takenOver == null) {
            takenOver = new RegistryStore(takenOverLog.get(), RegistryStore.Backoff.RANDOM, null, SizeLimit.NONE);
        }
        return takenOver;
    }

    @Override
    public synchronized void close() {
        if (takenOver != null) {
            takenOver.close();
        }
    }
}
