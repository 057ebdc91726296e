package io.millrace.cdc.binlog;

import java.lang.reflect.Field;
import java.util.concurrent.ExecutorService;
import org.apache.kafka.connect.source.SourceTask;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stops the thread with which Debezium keeps a snapshot's lock alive. A snapshot that fails while it holds the lock
 * leaves that thread running, and the thread then leaks a connection. Thread-safe.
 */
final class LockHeartbeat {

    private static final Logger LOG = LoggerFactory.getLogger(LockHeartbeat.class);

    private Field coordinatorField;
    private Object coordinator;

    /** Call after the task starts and after each poll: Debezium replaces its coordinator when it restarts itself. */
    synchronized void track(SourceTask task) {
        try {
            if (coordinatorField == null
                    || !coordinatorField.getDeclaringClass().isInstance(task)) {
                coordinatorField = Internals.TASK_COORDINATOR.field(task.getClass());
            }
            Object current = coordinatorField.get(task);
            if (current != coordinator) {
                stop();
                coordinator = current;
            }
        } catch (ReflectiveOperationException e) {
            LOG.trace("Debezium's task has no coordinator", e);
        }
    }

    /** Call after the task has stopped. */
    synchronized void stop() {
        try {
            Object snapshot = coordinator == null ? null : Internals.SNAPSHOT_SOURCE.get(coordinator);
            if (snapshot != null
                    && Internals.LOCK_KEEP_ALIVE_EXECUTOR.get(snapshot) instanceof ExecutorService executor) {
                executor.shutdownNow();
            }
        } catch (ReflectiveOperationException e) {
            LOG.debug("this version of Debezium has no lock heartbeat", e);
        }
        coordinator = null;
    }
}
