package io.millrace.streams.job;

import io.millrace.api.job.ThreadProgress;
import io.millrace.api.plugin.PluginScope;
import io.millrace.streams.flow.Part;
import io.millrace.streams.flow.RunningTask;
import io.millrace.streams.flow.Task;
import io.millrace.streams.flow.Tasks;
import io.millrace.streams.heap.HeapGate;
import io.millrace.streams.heap.HeapGuard;
import io.millrace.streams.local.LocalCheckpoints;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

/** A job's tasks, shared out among workers with a thread each: one life of the job. If one worker fails, all stop. */
final class Workers implements AutoCloseable {

    private static final Tasks NOTHING = (_, _, _, _) -> {
        throw new IllegalStateException("there are no tasks");
    };
    static final Workers NONE = new Workers(List.of(), 0, null, NOTHING);

    private final List<Worker> workers;
    private final int tasks;
    /** Null if there are none. */
    private final JobStart.Ready ready;
    private final Tasks shared;
    private final List<Thread> threads = new ArrayList<>();
    private final AtomicReference<Throwable> failure = new AtomicReference<>();
    private final CountDownLatch restored;
    private final CountDownLatch ended;

    private Workers(List<Worker> workers, int tasks, JobStart.Ready ready, Tasks shared) {
        this.workers = workers;
        this.tasks = tasks;
        this.ready = ready;
        this.shared = shared;
        this.restored = new CountDownLatch(workers.size());
        this.ended = new CountDownLatch(workers.size());
    }

    /** How many workers there are, how often each commits, and after what time the broker gives a transaction up. */
    record Pace(int threads, long commitMillis, boolean isDefaultInterval, long transactionMillis) {
        CommitPace ofWorker() {
            return new CommitPace(TimeUnit.MILLISECONDS.toNanos(commitMillis), isDefaultInterval);
        }
    }

    /** Blocks until what an earlier instance of the job still committed is settled. */
    static Workers share(JobStart start, Map<String, String> client, InternalTopics topics, Pace pace, JobCounters counters, LocalCheckpoints checkpoints)
            throws InterruptedException {
        List<Transactions> transactions = new ArrayList<>();
        Tasks shared = NOTHING;
        try {
            // What takes time and disturbs nobody comes first: another node may do these tasks until it is fenced.
            shared = start.flow().begin(topic -> start.logs().partitions(topic).orElse(0));
            for (int i = 0; i < pace.threads(); i++) {
                transactions.add(new Transactions(start.logs(), client, start.job(), start.share().transactionalId(start.job(), i), pace.transactionMillis()));
            }
            if (start.hasRivals()) {
                topics.fence(id -> start.share().conflictsWith(start.job(), id));
            }
            // Only now, as the transactions have fenced the earlier instance.
            JobStart.Ready ready = start.prepare(topics, transactions.getFirst());
            List<List<Task>> shares = new ArrayList<>();
            transactions.forEach(_ -> shares.add(new ArrayList<>()));
            List<Part> parts = start.flow().parts();
            Map<String, List<Task>> writers = new HashMap<>();
            int count = 0;
            for (int i = 0; i < parts.size(); i++) {
                for (int partition = 0; partition < ready.layout().tasks().get(i); partition++) {
                    if (!start.share().contains(partition)) {
                        continue;
                    }
                    // By partition, so that the heavy sub-topology's tasks spread.
                    int worker = partition % pace.threads();
                    Task task = shared.make(i, partition, ready.seen()::partitions, transactions.get(worker));
                    shares.get(worker).add(task);
                    parts.get(i).written().forEach(written -> writers.computeIfAbsent(written, _ -> new ArrayList<>()).add(task));
                    count++;
                }
            }
            List<Worker> made = new ArrayList<>();
            for (int i = 0; i < pace.threads(); i++) {
                made.add(new Worker(start.job(), transactions.get(i), shares.get(i), start.logs(), ready,
                        topic -> settled(topic, writers), pace.ofWorker(), counters, checkpoints));
            }
            return new Workers(made, count, ready, shared);
        } catch (RuntimeException | InterruptedException e) {
            transactions.forEach(Transactions::close);
            shared.close();
            throw e;
        }
    }

    private static boolean settled(String topic, Map<String, List<Task>> writers) {
        return writers.getOrDefault(topic, List.of()).stream().allMatch(Task::isReadFromStart);
    }

    /** @param loader the plugin's, in whose scope the threads run */
    void start(String job, ClassLoader loader, HeapGate heap) {
        for (int i = 0; i < workers.size(); i++) {
            Worker worker = workers.get(i);
            Thread thread = PluginScope.threads(loader, Thread.ofPlatform().name(job + "-" + i).daemon().factory()).newThread(() -> {
                try {
                    heap.enter();
                    worker.restore();
                    restored.countDown();
                    worker.process(job);
                } catch (Throwable e) {
                    HeapGuard.get().onFailure(e);
                    failure.compareAndSet(null, e);
                    stop();
                } finally {
                    try {
                        worker.end();
                    } finally {
                        restored.countDown();
                        ended.countDown();
                    }
                }
            });
            thread.start();
            threads.add(thread);
        }
    }

    int size() {
        return workers.size();
    }

    int tasks() {
        return tasks;
    }

    JobStart.Ready ready() {
        return ready;
    }

    /** @return whether every worker has its state; false if one failed before */
    boolean awaitRestored() throws InterruptedException {
        restored.await();
        return failure.get() == null;
    }

    /** @return whether every worker has ended within a second */
    boolean awaitSecond() throws InterruptedException {
        return ended.await(1, TimeUnit.SECONDS);
    }

    /** @return why they ended, once no thread runs any more; empty if they were told to */
    Optional<Throwable> join() throws InterruptedException {
        for (Thread thread : threads) {
            thread.join();
        }
        return Optional.ofNullable(failure.get());
    }

    List<RunningTask> runningTasks() {
        return workers.stream().flatMap(worker -> worker.runningTasks().stream()).toList();
    }

    /** Throws what has failed beside the workers' threads. */
    void check() {
        shared.check();
    }

    /** Whether each of them has committed, or had nothing to. */
    boolean haveAllReported() {
        return workers.stream().allMatch(worker -> worker.progress() != Worker.Progress.NONE);
    }

    boolean foundDamagedCheckpoint() {
        return workers.stream().anyMatch(Worker::foundDamagedCheckpoint);
    }

    /** Of all together. */
    Worker.Progress progress() {
        return Worker.Progress.of(workers.stream().map(Worker::progress).toList());
    }

    /** @see Worker#thread */
    List<ThreadProgress> threads(String prefix, boolean holdsBackInput, long commitMillis) {
        return workers.stream().flatMap(worker -> worker.thread(prefix, holdsBackInput, commitMillis).stream()).toList();
    }

    /** At a commit each; returns at once. */
    void stop() {
        workers.forEach(Worker::stop);
    }

    /** @see Worker#leave */
    void leave(boolean soon) {
        workers.forEach(worker -> worker.leave(soon));
    }

    /** Without a commit, for there may be nobody to commit to. */
    void abandon() {
        workers.forEach(Worker::abandon);
    }

    /** To be called when no thread runs. */
    @Override
    public void close() {
        workers.forEach(Worker::close);
        shared.close();
    }
}
