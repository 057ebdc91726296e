package io.millrace.cdc;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import org.apache.kafka.connect.source.SourceTask;

/**
 * Stops a Debezium task without a deadlock. Its {@code stop()} waits for the thread that reads the database, and that
 * thread may be blocked on the full event queue: with MySQL forever, and with its transaction open. The runtime no
 * longer polls at that point, so this class drains the queue. The drained events are read again from the stored offset.
 */
public final class Stopping {

    private Stopping() {}

    /** Releases all of the task's server resources. Records that are polled concurrently have gaps; discard them. */
    public static void stop(SourceTask debezium) {
        Thread emptying = Thread.ofVirtual().name("debezium-queue-drain").start(() -> empty(debezium));
        try {
            debezium.stop();
        } finally {
            emptying.interrupt();
        }
    }

    private static void empty(SourceTask debezium) {
        try {
            // The public poll() would block until stop() returns.
            Method poll = method(debezium.getClass(), "doPoll");
            poll.setAccessible(true);
            while (!Thread.interrupted()) {
                poll.invoke(debezium);
            }
        } catch (InvocationTargetException _) {
            // Interrupted, or the task has failed or was never started.
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("cannot drain the task of this Debezium version: " + e, e);
        }
    }

    private static Method method(Class<?> of, String name) throws NoSuchMethodException {
        try {
            return of.getDeclaredMethod(name);
        } catch (NoSuchMethodException e) {
            if (of.getSuperclass() == null) {
                throw e;
            }
            return method(of.getSuperclass(), name);
        }
    }
}
