package io.millrace.broker.log;

import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Port: the background threads of a store. A simulation runs their work on its own thread, in a seeded order. */
interface LogThreads {

    LogThreads PLATFORM = new LogThreads() {
        @Override
        public Thread start(String name, Runnable task) {
            return Thread.ofPlatform().name(name).daemon().start(task);
        }

        @Override
        public ScheduledExecutorService scheduler(String name) {
            ScheduledThreadPoolExecutor executor = new ScheduledThreadPoolExecutor(
                    1, Thread.ofPlatform().name(name).daemon().factory());
            executor.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
            return executor;
        }

        @Override
        public ExecutorService executor(String name) {
            ThreadPoolExecutor executor = new ThreadPoolExecutor(
                    1,
                    1,
                    1,
                    TimeUnit.SECONDS,
                    new LinkedBlockingQueue<>(),
                    Thread.ofPlatform().name(name).daemon().factory());
            executor.allowCoreThreadTimeOut(true);
            return executor;
        }

        @Override
        public void pause(long nanos) {
            LockSupport.parkNanos(nanos);
        }
    };

    Thread start(String name, Runnable task);

    /** Returns a single-threaded scheduler that drops its delayed tasks when it is shut down. */
    ScheduledExecutorService scheduler(String name);

    /** Returns a single-threaded executor that has no thread while it is idle. */
    ExecutorService executor(String name);

    /** Returns how many threads may open, create or close logs at once. A simulation needs their order to be fixed. */
    default int parallelism(int wanted) {
        return wanted;
    }

    /** Lets the background work advance. */
    void pause(long nanos);
}
