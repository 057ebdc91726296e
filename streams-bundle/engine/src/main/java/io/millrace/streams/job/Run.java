package io.millrace.streams.job;

import io.millrace.api.http.HttpError;
import io.millrace.api.job.ProgramLife;
import io.millrace.api.job.ThreadProgress;
import io.millrace.streams.checkpoint.UnfitStateException;
import io.millrace.streams.flow.Application.Recovery;
import io.millrace.streams.flow.FlowHost;
import io.millrace.streams.flow.FlowProgram;
import io.millrace.streams.flow.LocalInstance;
import io.millrace.streams.flow.RunningTask;
import io.millrace.streams.flow.StorePage;
import io.millrace.streams.flow.StoreScan;
import io.millrace.streams.flow.UnrecoverableException;
import io.millrace.streams.heap.HeapGate;
import io.millrace.streams.heap.HeapGuard;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A job from its start to its stop, restarts after failures included. A virtual thread watches over its lives. */
abstract class Run implements LocalInstance {

    private static final Logger LOG = LoggerFactory.getLogger(Run.class);
    static final long LOOK_MILLIS = 250;
    private static final Duration RETRY_PAUSE = Duration.ofSeconds(1);

    final JobSpec spec;
    final JobCounters counters;
    private final RestartBudget budget = new RestartBudget();
    final CountDownLatch stop = new CountDownLatch(1);
    volatile Status status = new Status(JobState.STARTING, "");
    private final AtomicInteger restarts = new AtomicInteger();
    private volatile Thread watch;
    /** Decides what follows a failure. Set before the start. */
    Function<Throwable, Recovery> recovery = _ -> Recovery.BACK_OFF;
    /** Set before the first attempt. */
    volatile HeapGate heap;
    /** The name of the job whose memory this run's counts as. Set before the start. */
    String owner;

    Run(JobSpec spec, JobCounters counters) {
        this.spec = spec;
        this.counters = counters;
        this.owner = spec.name();
    }

    /** One life of it. @return why it failed; empty if it was told to stop, or to begin another one */
    abstract Optional<Throwable> attempt() throws InterruptedException;

    /** Whether its present life has committed something, or had nothing to. */
    abstract boolean hasReported();

    abstract Definition definition();

    /**
     * Looks a key up in the state.
     *
     * @return JSON
     * @throws HttpError if that cannot be
     */
    String ask(String store, String key) {
        throw new HttpError(404, "job " + spec.name() + " does not support state queries (key " + key + ", store " + store
                + "); only Kafka Streams jobs can be queried");
    }

    /** Returns the stores that can be queried, each with the run that has it. */
    Map<String, Run> stores() {
        Map<String, Run> stores = new TreeMap<>();
        if (definition() instanceof Definition.Hosted(FlowProgram program)) {
            program.stores().forEach(store -> stores.put(store, this));
        }
        return stores;
    }

    /** @throws HttpError if the job has no such store */
    final Run owner(String store) {
        Map<String, Run> stores = stores();
        if (!stores.containsKey(store)) {
            throw new HttpError(404, "the job has no store named " + store + "; it has " + stores.keySet());
        }
        return stores.get(store);
    }

    /** Removes the application id from a key of {@link #stores}. */
    static String unqualified(String store) {
        return store.substring(store.indexOf(':') + 1);
    }

    /** Scans this node's partitions of a store. @param store a key of {@link #stores} */
    final StorePage scan(String store, StoreScan scan) {
        Run owner = owner(store);
        return ((FlowProgram) ((Definition.Hosted) owner.definition()).program()).scan(scan, owner);
    }

    @Override
    public List<RunningTask> runningTasks() {
        return List.of();
    }

    @Override
    public Optional<ProgramLife> life() {
        return Optional.empty();
    }

    /** Called before the start, if this run replaces one of the plugin's previous version. */
    void succeed(Definition previous) {
    }

    abstract int tasks();

    /** Records per second. */
    abstract double rate();

    abstract Worker.Progress progress();

    abstract List<ThreadProgress> threads();

    void start() {
        watch = Thread.ofVirtual().name("job-" + spec.name()).unstarted(this::watch);
        // Not the plugin's loader, which the starting thread may have, and which would outlive the plugin here.
        watch.setContextClassLoader(KafkaProducer.class.getClassLoader());
        watch.start();
    }

    /** Begins to stop, at a commit; returns at once. */
    void endSoon() {
        stop.countDown();
    }

    /** As {@link #endSoon}, when another node has the job: what is not committed is that one's to do. */
    void abandon() {
        endSoon();
    }

    /** Which node does what of the jobs may have changed. */
    void placesChanged() {
    }

    /** Whether no thread of it runs any more. */
    final boolean hasEnded() {
        Thread started = watch;
        return started != null && !started.isAlive();
    }

    /** Stops at a commit. On return no thread of the job runs. */
    final void stop() throws InterruptedException {
        endSoon();
        if (watch != null) {
            watch.join();
        }
    }

    boolean isStopping() {
        return stop.getCount() == 0;
    }

    /** Whether its attempts run the job's code themselves, rather than through other runs. */
    boolean isGuarded() {
        return false;
    }

    private void watch() {
        heap = HeapGuard.get().acquire(owner);
        if (spec.job().startsWith(FlowHost.PREFIX)) {
            heap.markBuiltIn();
        }
        heap.adoptCurrentThread();
        try {
            supervise();
        } finally {
            HeapGuard.get().release(owner);
        }
    }

    /** As {@link #attempt}, unless the heap guard keeps the job stopped. */
    private Optional<Throwable> guardedAttempt() throws InterruptedException {
        if (!isGuarded()) {
            return attempt();
        }
        if (heap.isStopped()) {
            status = heap.failure().map(reason -> new Status(JobState.FAILED, reason))
                    .orElse(new Status(JobState.RESTARTING, "the heap is nearly full, and the node is measuring how much of it the job holds"));
            stop.await(LOOK_MILLIS, TimeUnit.MILLISECONDS);
            return Optional.empty();
        }
        heap.beginAttempt();
        try {
            return attempt().filter(failure -> !heap.isStopped() || HeapGuard.isOutOfMemory(failure));
        } catch (OutOfMemoryError e) {
            return Optional.of(e);
        } finally {
            heap.endAttempt();
        }
    }

    private void supervise() {
        try {
            while (!isStopping()) {
                Optional<Throwable> failure = guardedAttempt();
                if (failure.isEmpty()) {
                    // Told to stop, or to look at its topics again.
                    continue;
                }
                // A restart would exhaust the heap again, at the risk of the whole node.
                boolean outOfMemory = HeapGuard.isOutOfMemory(failure.get());
                String message = outOfMemory ? "it ran out of memory (" + message(failure.get()) + "); keep less in memory, or raise the heap with -Xmx in "
                        + "MILLRACE_OPTS, and restart the job" : message(failure.get());
                if (isStopping()) {
                    LOG.info("job {} stopped without a final commit, and will reprocess the uncommitted records at its next start: {}", spec.name(), message);
                    continue;
                }
                counters.failed(message);
                boolean permanent = outOfMemory || failure.get() instanceof UnfitStateException || failure.get() instanceof UnrecoverableException;
                Optional<Duration> pause = permanent ? Optional.empty() : switch (recovery.apply(failure.get())) {
                    case BACK_OFF -> budget.failed(System.nanoTime());
                    case RETRY -> Optional.of(RETRY_PAUSE);
                    case STOP -> Optional.empty();
                };
                if (pause.isEmpty()) {
                    LOG.error("job {} failed and will not be restarted automatically: {}", spec.name(), message, failure.get());
                    status = new Status(JobState.FAILED, message);
                    return;
                }
                LOG.warn("job {} failed; restarting in {} ms: {}", spec.name(), pause.get().toMillis(), message, failure.get());
                status = new Status(JobState.RESTARTING, message);
                restarts.incrementAndGet();
                counters.restarted();
                stop.await(pause.get().toMillis(), TimeUnit.MILLISECONDS);
            }
            status = new Status(JobState.STOPPED, "");
        } catch (InterruptedException e) {
            status = new Status(JobState.STOPPED, "");
        }
    }

    static String message(Throwable failure) {
        return failure.getMessage() == null ? failure.toString() : failure.getMessage();
    }

    /**
     * Waits until the job runs without a failure, or waits for what only others can bring.
     *
     * @return empty if it does; else what is wrong with it
     */
    Optional<String> awaitHealthy(Duration timeout) throws InterruptedException {
        long deadline = System.nanoTime() + timeout.toNanos();
        while (true) {
            Status now = status();
            boolean settled = now.state() == JobState.WAITING || now.state() == JobState.ELSEWHERE || now.state() == JobState.STOPPED
                    || now.state() == JobState.RUNNING && hasReported();
            if (settled) {
                return Optional.empty();
            }
            if (now.state() == JobState.FAILED || now.state() == JobState.RESTARTING) {
                return Optional.of(now.detail());
            }
            if (System.nanoTime() - deadline > 0) {
                return Optional.of("it is still " + now.state() + " after " + timeout.toSeconds() + " s");
            }
            Thread.sleep(10);
        }
    }

    Status status() {
        return status;
    }

    int restarts() {
        return restarts.get();
    }

    /** @param detail what it waits for, or why it failed */
    record Status(JobState state, String detail) {}
}
