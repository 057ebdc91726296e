package io.millrace.broker.request;

import java.util.List;
import java.util.stream.Stream;

/** Notifies those who keep state for a client that its connection has ended. Thread-safe. */
public final class Disconnect {

    /** For requests that came without a connection. */
    public static final Disconnect NEVER = new Disconnect();

    private List<Runnable> listeners = List.of();

    /** @param listener run once, after the connection's last request has been served; must not wait for others */
    public synchronized void add(Runnable listener) {
        listeners = Stream.concat(listeners.stream(), Stream.of(listener)).toList();
    }

    public synchronized void remove(Runnable listener) {
        listeners = listeners.stream().filter(other -> !other.equals(listener)).toList();
    }

    /** Called by the connection. */
    public void fire() {
        List<Runnable> notified;
        synchronized (this) {
            notified = listeners;
            listeners = List.of();
        }
        notified.forEach(Runnable::run);
    }
}
