package io.debezium.connector.base;

/**
 * The events of one WAL record: the rows of a page of COPY, the delete and insert of a changed key, or the tables of one
 * TRUNCATE. They share an offset, and a task resumes after it, so a commit between them would lose the rest. While a
 * thread has a group, the {@link ChangeEventQueue} collects its events and then delivers them in one batch.
 */
public final class EventGroup {

    /** More than a page has rows. Only the chunks of an incremental snapshot reach it. */
    static final int MAX_EVENTS = 2048;

    static final ThreadLocal<EventGroup> OPEN = new ThreadLocal<>();

    /** The queue that has events of this group; null if none has. */
    ChangeEventQueue<?> queue;

    public void begin() {
        OPEN.set(this);
    }

    /** Releases the events. */
    public void end() throws InterruptedException {
        OPEN.set(null);
        if (queue != null) {
            queue.releaseGroup();
            queue = null;
        }
    }
}
