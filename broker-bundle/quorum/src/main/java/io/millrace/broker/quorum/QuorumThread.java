package io.millrace.broker.quorum;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The event loop that owns the {@link RaftDriver}: delivers all queued events, then runs one step. */
final class QuorumThread implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(QuorumThread.class);
    /** The limit for queued messages. Further messages are dropped, which Raft tolerates like network loss. */
    private static final long MAX_QUEUED_BYTES = 128 << 20;
    /** The limit for the events that are handled with one write. */
    private static final long MAX_BATCH_BYTES = 32 << 20;

    private static final int EVENT_SIZE = 100;
    private static final long DISK_RETRY_MS = 1_000;
    private static final long LOG_INTERVAL_MS = 60_000;

    /** @param isLocal whether it is a request with a waiting caller, rather than a message from another member */
    private record Event(Runnable action, int size, boolean isLocal) {}

    private final Path directory;
    private final RaftDriver driver;
    private final LinkedBlockingQueue<Event> events = new LinkedBlockingQueue<>();
    private final AtomicLong queuedBytes = new AtomicLong();
    private final Thread thread;
    private long nextLogAt;
    private volatile boolean isClosed;
    private volatile Throwable failure;

    QuorumThread(Path directory, RaftDriver driver) {
        this.directory = directory;
        this.driver = driver;
        this.thread = Thread.ofPlatform().name("quorum").daemon().start(this::run);
    }

    /** Returns the error that stopped the thread; null if there is none. */
    Throwable failure() {
        return failure;
    }

    /** Queues a message from another member. */
    void receive(Runnable action, int size) {
        if (queuedBytes.get() > MAX_QUEUED_BYTES) {
            LOG.debug("the Raft message queue is full; dropping a message");
        } else if (!isClosed) {
            queuedBytes.addAndGet(size);
            events.add(new Event(action, size, false));
        }
    }

    /** Queues a local request. Its result fails if the quorum is closed. */
    <T> CompletableFuture<T> submit(Runnable action, int size, CompletableFuture<T> result) {
        events.add(new Event(action, size, true));
        // Check after queueing: the thread drains the queue one last time after it is closed.
        if (isClosed) {
            result.completeExceptionally(new IllegalStateException("the metadata quorum is closed"));
        }
        return result;
    }

    private void run() {
        try {
            while (!isClosed) {
                try {
                    processEvents();
                    driver.step();
                } catch (IOException e) {
                    logDiskFailure(e);
                    driver.stepDown();
                    awaitDisk();
                }
            }
        } catch (RuntimeException | Error e) {
            LOG.error(
                    "this node has left the metadata quorum ({}) and leads no partition until it is restarted: {}",
                    directory,
                    e.toString(),
                    e);
            failure = e;
            isClosed = true;
            driver.stepDown();
            if (e instanceof OutOfMemoryError fatal) {
                // Stops the node, so that a service manager restarts it.
                throw fatal;
            }
        } catch (InterruptedException e) {
            LOG.warn("the metadata quorum thread for {} was interrupted; restart the node", directory);
            isClosed = true;
        } finally {
            // Register the queued requests, so that close() fails them. Queued messages are dropped.
            events.stream().filter(Event::isLocal).forEach(event -> event.action.run());
            driver.close();
        }
    }

    private void processEvents() throws InterruptedException {
        Event first = events.poll(Math.max(0, driver.deadline() - RaftDriver.now()), TimeUnit.MILLISECONDS);
        if (first != null) {
            process(first);
            drainQueue();
        }
    }

    private void drainQueue() {
        long batchBytes = 0;
        for (Event next = events.poll(); next != null; next = batchBytes < MAX_BATCH_BYTES ? events.poll() : null) {
            process(next);
            batchBytes += next.size + EVENT_SIZE;
        }
    }

    private void process(Event event) {
        if (!event.isLocal) {
            queuedBytes.addAndGet(-event.size);
        }
        event.action.run();
    }

    /** Rate-limits the error: a disk can stay full for days, and is retried every second. */
    private void logDiskFailure(IOException e) {
        long now = RaftDriver.now();
        if (now >= nextLogAt) {
            LOG.error(
                    "cannot write to {}; this node is out of the metadata quorum until a write succeeds: {}",
                    directory,
                    e.toString());
            nextLogAt = now + LOG_INTERVAL_MS;
        }
    }

    private void awaitDisk() throws InterruptedException {
        while (!isClosed) {
            synchronized (events) {
                if (!isClosed) {
                    events.wait(DISK_RETRY_MS);
                }
            }
            try {
                driver.reopen();
                return;
            } catch (IOException e) {
                LOG.debug("cannot reopen the metadata log, will retry", e);
            }
        }
    }

    @Override
    public void close() {
        isClosed = true;
        events.add(new Event(() -> {}, 0, true));
        synchronized (events) {
            events.notifyAll();
        }
        boolean isInterrupted = false;
        while (thread.isAlive() && thread != Thread.currentThread()) {
            try {
                thread.join();
            } catch (InterruptedException e) {
                isInterrupted = true;
            }
        }
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
