package io.millrace.broker.quorum;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The one thread that has the {@link Participant}: gives it everything that has happened meanwhile, and then lets it take a step. */
final class QuorumThread implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(QuorumThread.class);
    /** Of messages that wait for the thread; then new ones are lost, as the network may lose them. */
    private static final long MAX_WAITING = 128 << 20;
    /** Of events that are answered with one write. */
    private static final long MAX_TAKEN = 32 << 20;
    private static final int EVENT_SIZE = 100;
    private static final long AFTER_FAILURE_MS = 1_000;
    private static final long REPORT_AGAIN_MS = 60_000;

    /** @param isAsked whether somebody here waits for it; else it is a message */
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

    /** What ended the thread; null if nothing did. */
    Throwable failure() {
        return failure;
    }

    /** A message came. */
    void receive(Runnable what, int size) {
        if (waiting.get() > MAX_WAITING) {
            LOG.debug("too many messages wait; one is lost");
        } else if (!isClosed) {
            waiting.addAndGet(size);
            events.add(new Event(what, size, false));
        }
    }

    /** Somebody asks for something, which fails if there is nobody to do it any more. */
    <T> CompletableFuture<T> ask(Runnable what, int size, CompletableFuture<T> result) {
        events.add(new Event(what, size, true));
        // In this order: the thread looks for the last time after it was closed.
        if (isClosed) {
            result.completeExceptionally(new IllegalStateException("the quorum is closed"));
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
            LOG.error("this node has left the metadata quorum of {} and leads nothing until it is restarted: {}", folder, defect.toString(), defect);
            failure = defect;
            isClosed = true;
            participant.stepDown();
        } catch (InterruptedException ended) {
            LOG.warn("the quorum of {} was interrupted, restart the node", folder);
            isClosed = true;
        } finally {
            // Who asked for something is to hear that it fails; messages are of no use any more.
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

    /** A disk can be full for days, and is tried every second. */
    private void report(IOException broken) {
        long now = Participant.now();
        if (now >= nextReport) {
            LOG.error("{} cannot be written; this node takes no part in the quorum until it can: {}", folder, broken.toString());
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
                LOG.debug("not yet", broken);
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
