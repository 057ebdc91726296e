package io.millrace.streams.job;

import io.millrace.api.http.HttpError;
import io.millrace.streams.flow.RunningTask;
import io.millrace.streams.flow.Task;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/** Lets other threads use the tasks of one worker, whose stores are not thread-safe. Thread-safe. */
final class TaskCalls {

    private static final int TIMEOUT_SECONDS = 10;
    private static final ThreadLocal<TaskCalls> CURRENT = new ThreadLocal<>();

    private final Queue<FutureTask<?>> pending = new ConcurrentLinkedQueue<>();
    private final Runnable wakeUp;
    private volatile List<RunningTask> tasks = List.of();
    private volatile boolean closed;

    /** @param wakeUp makes the worker call {@link #runPending} soon */
    TaskCalls(Runnable wakeUp) {
        this.wakeUp = wakeUp;
    }

    static boolean isWorkerThread() {
        return CURRENT.get() != null;
    }

    /** Called on the worker's thread once its tasks are restored. */
    void open(List<Task> restored) {
        CURRENT.set(this);
        String thread = Thread.currentThread().getName();
        tasks = restored.stream()
                .<RunningTask>map(task -> new Handle(task, thread, this))
                .toList();
    }

    List<RunningTask> tasks() {
        return tasks;
    }

    /** Called on the worker's thread. A call that arrives meanwhile waits, so that queries cannot starve processing. */
    void runPending() {
        for (int count = pending.size(); count > 0; count--) {
            FutureTask<?> call = pending.poll();
            if (call != null) {
                call.run();
            }
        }
    }

    /** Called on the worker's thread before it closes its tasks. */
    void close() {
        closed = true;
        tasks = List.of();
        pending.forEach(call -> call.cancel(false));
        pending.clear();
    }

    private <R> R call(Supplier<R> action) {
        TaskCalls caller = CURRENT.get();
        if (caller == this && !closed) {
            return action.get();
        }
        FutureTask<R> call = new FutureTask<>(action::get);
        pending.add(call);
        if (closed) {
            call.cancel(false);
        }
        wakeUp.run();
        try {
            return await(call, caller);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof RuntimeException failure ? failure : new IllegalStateException(e.getCause());
        } catch (CancellationException e) {
            throw new HttpError(503, "the task has stopped on this node; retry the query");
        } catch (TimeoutException e) {
            throw new HttpError(503, "the job was busy for " + TIMEOUT_SECONDS + " s; retry the query");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new HttpError(503, "the query was interrupted");
        } finally {
            call.cancel(false);
        }
    }

    /** A waiting worker serves its own calls, because two processors may query each other's stores. */
    private static <R> R await(FutureTask<R> call, TaskCalls caller)
            throws ExecutionException, InterruptedException, TimeoutException {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
        while (caller != null && System.nanoTime() - deadline < 0) {
            try {
                return call.get(1, TimeUnit.MILLISECONDS);
            } catch (TimeoutException _) {
                caller.runPending();
            }
        }
        return call.get(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
    }

    private record Handle(Task task, String thread, TaskCalls calls) implements RunningTask {

        @Override
        public <R> R call(Supplier<R> action) {
            return calls.call(action);
        }
    }
}
