package io.millrace.streams.heap;

import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Watches the heap for all jobs, and applies the {@link HeapPolicy} when it is nearly full. The jobs' threads measure the
 * heap as they pass their {@link HeapGate}, so an idle node does no work for it. Thread-safe.
 */
public final class HeapGuard {

    private static final Logger LOG = LoggerFactory.getLogger(HeapGuard.class);

    private static final long POLL_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    /** How long a job may take to stop. Other jobs wait meanwhile, and their transactions must not time out. */
    private static final long STOP_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(20);

    /** How long a stopped job's last threads, cleaners and JIT compilations may still refer to its objects. */
    private static final long SETTLE_MILLIS = 250;

    private static final int RESERVE_BYTES = 3 << 20;

    /** A process has one heap. */
    private static final HeapGuard INSTANCE = new HeapGuard();

    /** The old generation. */
    private final MemoryPoolMXBean pool = ManagementFactory.getMemoryPoolMXBeans().stream()
            .filter(candidate -> candidate.getType() == MemoryType.HEAP && candidate.isUsageThresholdSupported())
            .reduce((_, later) -> later)
            .orElseThrow();

    /** Only the examining thread uses it while an examination runs. Otherwise this object's monitor guards it. */
    private final HeapPolicy policy = new HeapPolicy(
            pool.getUsage().getMax() > 0
                    ? pool.getUsage().getMax()
                    : Runtime.getRuntime().maxMemory());

    /** By job name. Guarded by this object's monitor. */
    private final Map<String, HeapGate> gates = new HashMap<>();

    private volatile long polledAtNanos = System.nanoTime();
    private volatile boolean examining;
    private volatile boolean disabled;

    private final AtomicLong examinations = new AtomicLong();

    /** Memory for closing a job that has used up the heap. Null after it was released. */
    private volatile byte[] reserve;

    private HeapGuard() {}

    public static HeapGuard get() {
        return INSTANCE;
    }

    /** Returns the job's gate. Each call needs one call of {@link #release}. */
    public synchronized HeapGate acquire(String job) {
        if (reserve == null) {
            reserve = new byte[RESERVE_BYTES];
        }
        HeapGate gate = gates.computeIfAbsent(job, _ -> new HeapGate(this));
        gate.references++;
        return gate;
    }

    /** After the last release, the guard forgets the job, including its failure. */
    public synchronized void release(String job) {
        if (--gates.get(job).references == 0) {
            // A thread pool in a static field can outlive the job, and serve its successor.
            gates.remove(job).release();
        }
    }

    /** Returns the gate of a job that has acquired one. */
    public synchronized Optional<HeapGate> gate(String job) {
        return Optional.ofNullable(gates.get(job));
    }

    /** Call it first when a job's thread has failed. If the heap is exhausted, it makes room to close the job. */
    public void onFailure(Throwable failure) {
        if (isOutOfMemory(failure)) {
            reserve = null;
        }
    }

    /** Returns whether the failure is or was caused by an {@link OutOfMemoryError}. */
    public static boolean isOutOfMemory(Throwable failure) {
        Throwable cause = failure;
        // The depth is limited because causes can form a cycle.
        for (int depth = 0; cause != null && depth < 20; depth++, cause = cause.getCause()) {
            if (cause instanceof OutOfMemoryError) {
                return true;
            }
        }
        return false;
    }

    void poll() {
        long now = System.nanoTime();
        if (now - polledAtNanos >= POLL_INTERVAL_NANOS && !disabled) {
            polledAtNanos = now;
            examineIfNeeded();
        }
    }

    private synchronized void examineIfNeeded() {
        if (!examining && policy.needsCheck(pool.getUsage().getUsed())) {
            newThread("heap-guard", this::examine).start();
            examinations.incrementAndGet();
            examining = true;
        }
    }

    /** Returns a thread that inherits nothing from the calling one, which belongs to a job. */
    static Thread newThread(String name, Runnable task) {
        ThreadGroup root = Thread.currentThread().getThreadGroup();
        while (root.getParent() != null) {
            root = root.getParent();
        }
        Thread thread = Thread.ofPlatform()
                .group(root)
                .name(name)
                .daemon()
                .inheritInheritableThreadLocals(false)
                .unstarted(task);
        thread.setContextClassLoader(HeapGuard.class.getClassLoader());
        return thread;
    }

    /** Returns how many examinations have begun. */
    long examinations() {
        return examinations.get();
    }

    boolean isExamining() {
        return examining;
    }

    /** Blocks until the examination ends, or until it is this job's turn to stop. */
    synchronized void awaitTurn(HeapGate gate) {
        try {
            while (examining && !gate.isStopped()) {
                wait();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void examine() {
        Map<String, HeapGate> examined = Map.of();
        try {
            synchronized (this) {
                examined = Map.copyOf(gates);
            }
            policy.check(new Jobs(examined));
        } catch (UnsupportedOperationException e) {
            disabled = true;
            LOG.warn("jobs can now fill the heap unnoticed: {}", e.getMessage());
        } finally {
            synchronized (this) {
                examining = false;
                notifyAll();
            }
            // Releases the jobs that were stopped if the examination itself ran out of memory.
            for (HeapGate gate : examined.values()) {
                if (gate.failure().isEmpty()) {
                    gate.release();
                }
            }
        }
    }

    private final class Jobs implements HeapPolicy.Node {

        private final Map<String, HeapGate> examined;

        Jobs(Map<String, HeapGate> examined) {
            this.examined = examined;
        }

        @Override
        public long liveBytes() {
            long before = collections();
            System.gc();
            if (collections() == before) {
                throw new UnsupportedOperationException("the JVM ignores System.gc(); remove -XX:+DisableExplicitGC");
            }
            return pool.getUsage().getUsed();
        }

        private static long collections() {
            return ManagementFactory.getGarbageCollectorMXBeans().stream()
                    .mapToLong(GarbageCollectorMXBean::getCollectionCount)
                    .sum();
        }

        @Override
        public List<String> jobs() {
            Map<String, Long> allocated = new HashMap<>();
            examined.forEach((job, gate) -> {
                if (gate.isRunning()) {
                    allocated.put(job, gate.takeAllocatedBytes());
                }
            });
            return allocated.keySet().stream()
                    .sorted(Comparator.comparing(allocated::get, Comparator.reverseOrder()))
                    .toList();
        }

        @Override
        public boolean hasUserCode(String job) {
            return !examined.get(job).builtIn;
        }

        @Override
        public void stop(String job) {
            LOG.warn("the heap is nearly full; stopping job {} to measure how much of it the job holds", job);
            HeapGate gate = examined.get(job);
            synchronized (HeapGuard.this) {
                gate.stop();
                HeapGuard.this.notifyAll();
            }
            try {
                gate.awaitAttemptsEnded(STOP_TIMEOUT_NANOS);
                // Memory that is released only after the measurement would be attributed to the next job.
                System.gc();
                Thread.sleep(SETTLE_MILLIS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }

        @Override
        public void fail(String job, String reason) {
            LOG.error("job {} is stopped to protect the node, because {}", job, reason);
            examined.get(job).fail(reason);
        }

        @Override
        public void release(String job) {
            if (examined.containsKey(job)) {
                LOG.info("job {} resumes from its last commit after the examination of the heap", job);
                examined.get(job).release();
            }
        }
    }
}
