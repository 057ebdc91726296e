package io.millrace.broker.log;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ScheduledExecutorService;

/** Leaves group commits to {@link GroupCommit#runPending}, so timing does not decide whether a log is journaled or synced. */
final class ManualCommits implements LogThreads {
    private final List<ExecutorService> executors = new ArrayList<>();

    @Override
    public Thread start(String name, Runnable task) {
        return PLATFORM.start(name, () -> {});
    }

    @Override
    public ScheduledExecutorService scheduler(String name) {
        return PLATFORM.scheduler(name);
    }

    @Override
    public ExecutorService executor(String name) {
        executors.add(PLATFORM.executor(name));
        return executors.getLast();
    }

    @Override
    public void pause(long nanos) {
        PLATFORM.pause(nanos);
    }

    /** Waits for the submitted work, such as the creation of a journal file. */
    void awaitExecutors() {
        executors.forEach(
                executor -> CompletableFuture.runAsync(() -> {}, executor).join());
    }
}
