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
    private static final long MAX_WAITING = 128 << 20;
    /** The limit for the events that are handled with one write. */
    private static final long MAX_TAKEN = 32 << 20;
    private static final int EVENT_SIZE = 100;
    private static final long AFTER_FAILURE_MS = 1_000;
    private static final long REPORT_AGAIN_MS = 60_000;

    /** @param isLocal whether it is a request with a waiting caller, rather than a message from another member */
    private record Event(Runnable what, int size, boolean isAsked) {
    }

    private final Path folder;
    private final Participant participant;
    private final LinkedBlockingQueue<Event> events = new LinkedBlockingQueue<>();
    private final AtomicLong waiting = new AtomicLong();
    private final Thread thread;
    private long nextReport;
    private volatile boolean isClosed;
    private volatile Throwable failure;

    QuorumThread(Path folder, Participant participant) {
        this.folder = folder;
        this.participant = participant;
        this.thread = Thread.ofPlatform().name("quorum").daemon().start(this::run);
    }

    /** Returns the error that stopped the thread; null if there is none. */
    Throwable failure() {
        return failure;
    }

    /** Queues a message from another member. */
    void receive(Runnable what, int size) {
        if (waiting.get() > MAX_WAITING) {
            LOG.debug("the Raft message queue is full; dropping a message");
        } else if (!isClosed) {
            waiting.addAndGet(size);
            events.add(new Event(what, size, false));
        }
    }

    /** Queues a local request. Its result fails if the quorum is closed. */
    <T> CompletableFuture<T> ask(Runnable what, int size, CompletableFuture<T> result) {
        events.add(new Event(what, size, true));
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
                    takeEvents();
                    participant.step();
                } catch (IOException broken) {
                    report(broken);
                    participant.stepDown();
                    awaitDisk();
                }
            }
        } catch (RuntimeException | Error defect) {
            LOG.error("this node has left the metadata quorum ({}) and leads no partition until it is restarted: {}", folder, defect.toString(), defect);
            failure = defect;
            isClosed = true;
            participant.stepDown();
        } catch (InterruptedException ended) {
            LOG.warn("the metadata quorum thread for {} was interrupted; restart the node", folder);
            isClosed = true;
        } finally {
            // Register the queued requests, so that close() fails them. Queued messages are dropped.
            events.stream().filter(Event::isAsked).forEach(event -> event.what.run());
            participant.close();
        }
    }

    private void takeEvents() throws InterruptedException {
        Event first = events.poll(Math.max(0, participant.deadline() - Participant.now()), TimeUnit.MILLISECONDS);
        if (first != null) {
            take(first);
            takeWaiting();
        }
    }

    private void takeWaiting() {
        long taken = 0;
        for (Event next = events.poll(); next != null; next = taken < MAX_TAKEN ? events.poll() : null) {
            take(next);
            taken += next.size + EVENT_SIZE;
        }
    }

    private void take(Event event) {
        if (!event.isAsked) {
            waiting.addAndGet(-event.size);
        }
        event.what.run();
    }

    /** Rate-limits the error: a disk can stay full for days, and is retried every second. */
    private void report(IOException broken) {
        long now = Participant.now();
        if (now >= nextReport) {
            LOG.error("cannot write to {}; this node is out of the metadata quorum until a write succeeds: {}", folder, broken.toString());
            nextReport = now + REPORT_AGAIN_MS;
        }
    }

    private void awaitDisk() throws InterruptedException {
        while (!isClosed) {
            synchronized (events) {
                if (!isClosed) {
                    events.wait(AFTER_FAILURE_MS);
                }
            }
            try {
                participant.beginAgain();
                return;
            } catch (IOException broken) {
                LOG.debug("cannot reopen the metadata log, will retry", broken);
            }
        }
    }

    @Override
    public void close() {
        isClosed = true;
        events.add(new Event(() -> { }, 0, true));
        synchronized (events) {
            events.notifyAll();
        }
        boolean isInterrupted = false;
        while (thread.isAlive() && thread != Thread.currentThread()) {
            try {
                thread.join();
            } catch (InterruptedException later) {
                isInterrupted = true;
            }
        }
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
