package io.millrace.broker.quota;

import java.net.InetAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;

/** Counts the client connections of all listeners of a node, in total and by address. Thread-safe. */
public final class OpenConnections {

    /** Whether a connection was counted, or else which limit it would exceed. */
    public enum Result {
        COUNTED,
        NODE_FULL,
        ADDRESS_FULL
    }

    private final Map<InetAddress, Integer> byAddress = new HashMap<>();
    private final List<Runnable> closeListeners = new CopyOnWriteArrayList<>();
    private int total;

    public synchronized int total() {
        return total;
    }

    public synchronized Result open(InetAddress address, int max, int maxPerAddress) {
        if (byAddress.getOrDefault(address, 0) >= maxPerAddress) {
            return Result.ADDRESS_FULL;
        }
        if (total >= max) {
            return Result.NODE_FULL;
        }
        byAddress.merge(address, 1, Integer::sum);
        total++;
        return Result.COUNTED;
    }

    /** Releases a connection that was counted. */
    public void close(InetAddress address) {
        synchronized (this) {
            byAddress.computeIfPresent(address, (_, count) -> count == 1 ? null : Integer.valueOf(count - 1));
            total--;
        }
        closeListeners.forEach(Runnable::run);
    }

    /** @param listener runs after each connection closes, on any thread; must not block */
    public void onClose(Runnable listener) {
        closeListeners.add(listener);
    }
}
