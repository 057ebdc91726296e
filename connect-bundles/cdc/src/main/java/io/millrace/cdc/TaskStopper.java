package io.millrace.cdc;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import org.apache.kafka.connect.source.SourceTask;

/**
 * Stops a Debezium task without a deadlock. Its {@code stop()} waits for the thread that reads the database, and that
 * thread may be blocked on the full event queue: with MySQL forever, and with its transaction open. The runtime no
 * longer polls at that point, so this class drains the queue. The drained events are read again from the stored offset.
 */
public final class TaskStopper {

    private TaskStopper() {}

    /** Releases all of the task's server resources. Records that are polled concurrently have gaps; discard them. */
    public static void stop(SourceTask debezium) {
        Thread drainer = Thread.ofVirtual().name("debezium-queue-drain").start(() -> drain(debezium));
        try {
            debezium.stop();
        } finally {
            drainer.interrupt();
        }
    }

    private static void drain(SourceTask debezium) {
        try {
            Method poll = pollMethod(debezium.getClass());
            while (!Thread.interrupted()) {
                poll.invoke(debezium);
            }
        } catch (InvocationTargetException _) {
            // Interrupted, or the task has failed or was never started.
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("cannot drain the task of this Debezium version: " + e, e);
        }
    }

    /** Returns Debezium's internal poll method. The public one would block until {@code stop()} returns. */
    public static Method pollMethod(Class<? extends SourceTask> task) throws NoSuchMethodException {
        Method poll = method(task, "doPoll");
        poll.setAccessible(true);
        return poll;
    }

    private static Method method(Class<?> type, String name) throws NoSuchMethodException {
        try {
            return type.getDeclaredMethod(name);
        } catch (NoSuchMethodException e) {
            if (type.getSuperclass() == null) {
                throw e;
            }
            return method(type.getSuperclass(), name);
        }
    }
}
