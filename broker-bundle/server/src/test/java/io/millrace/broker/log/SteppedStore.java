package io.millrace.broker.log;

import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** A real {@link LogStore} whose background work runs on a simulation's thread. */
public final class SteppedStore {

    /** Port: the simulation's event queue. */
    public interface Timer {
        void schedule(long delayMs, Runnable task);
    }

    /** Stands for the threads whose work {@link #write} does. It has already ended. */
    private static final Thread NO_THREAD = Thread.startVirtualThread(() -> {});

    private final Timer timer;
    private final LongSupplier diskDelayMs;
    private final Queue<Runnable> immediate = new ArrayDeque<>();
    private final LogStore store;

    /** Opens and recovers the logs. */
    public SteppedStore(Path directory, LogStoreConfig config, Clock clock, Timer timer, LongSupplier diskDelayMs) {
        this.timer = timer;
        this.diskDelayMs = diskDelayMs;
        this.store = LogStore.open(LogDirs.of(directory), config, clock, new Threads());
    }

    public LogStore store() {
        return store;
    }

    /** Performs the journal writes and fsyncs that were requested. */
    public void write() {
        store.dirSet().all().forEach(dir -> dir.groupCommit().runPending());
    }

    /** Releases the directory without closing the logs. */
    public void abandon() {
        store.dirSet().release();
    }

    private void runImmediate() {
        while (!immediate.isEmpty()) {
            immediate.remove().run();
        }
    }

    private final class Threads implements LogThreads {

        @Override
        public Thread start(String name, Runnable task) {
            return NO_THREAD;
        }

        @Override
        public ScheduledExecutorService scheduler(String name) {
            return new SimulatedExecutor();
        }

        @Override
        public ExecutorService executor(String name) {
            return new SimulatedExecutor();
        }

        @Override
        public int parallelism(int wanted) {
            return 1;
        }

        @Override
        public void pause(long nanos) {
            runImmediate();
        }
    }

    /** Returns no futures, because the store uses none. */
    private final class SimulatedExecutor extends AbstractExecutorService implements ScheduledExecutorService {

        private boolean isShutdown;

        @Override
        public void execute(Runnable task) {
            immediate.add(task);
            timer.schedule(diskDelayMs.getAsLong(), SteppedStore.this::runImmediate);
        }

        @Override
        public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
            after(unit.toMillis(delay), task);
            return null;
        }

        @Override
        public ScheduledFuture<?> scheduleWithFixedDelay(Runnable task, long first, long delay, TimeUnit unit) {
            repeat(task, unit.toMillis(first), unit.toMillis(delay));
            return null;
        }

        private void repeat(Runnable task, long firstMs, long delayMs) {
            after(firstMs, () -> {
                task.run();
                repeat(task, delayMs, delayMs);
            });
        }

        private void after(long delayMs, Runnable task) {
            timer.schedule(delayMs, () -> {
                if (!isShutdown) {
                    task.run();
                }
            });
        }

        @Override
        public boolean awaitTermination(long timeout, TimeUnit unit) {
            runImmediate();
            return true;
        }

        @Override
        public void shutdown() {
            isShutdown = true;
        }

        @Override
        public List<Runnable> shutdownNow() {
            shutdown();
            return List.of();
        }

        @Override
        public boolean isShutdown() {
            return isShutdown;
        }

        @Override
        public boolean isTerminated() {
            return isShutdown;
        }

        @Override
        public <V> ScheduledFuture<V> schedule(Callable<V> task, long delay, TimeUnit unit) {
            throw new UnsupportedOperationException();
        }

        @Override
        public ScheduledFuture<?> scheduleAtFixedRate(Runnable task, long first, long period, TimeUnit unit) {
            throw new UnsupportedOperationException();
        }
    }
}
