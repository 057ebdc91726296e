package io.millrace.hosted;

import io.millrace.streams.heap.HeapAbortError;
import io.millrace.streams.heap.HeapGate;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.streams.processor.internals.StreamThread;

/**
 * The system time for Kafka Streams. Its threads read the time between any few records, so this is where they pass the
 * job's {@link HeapGate}. Thread-safe.
 */
final class GuardedTime implements Time {

    /** How long a stopped thread waits for the job's supervisor to close Kafka Streams. */
    private static final long CLOSE_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** What a stopped thread may allocate while it finishes its buffered records. */
    private static final long DRAIN_BYTES = Runtime.getRuntime().maxMemory() / 20;

    private final HeapGate gate;

    /** By thread id, the allocation total at which a stopped thread is aborted. */
    private final Map<Long, Long> limits = new ConcurrentHashMap<>();

    private GuardedTime(HeapGate gate) {
        this.gate = gate;
    }

    /** Returns the time for the job that the calling thread belongs to. */
    static Time ofCurrentJob() {
        return HeapGate.current().<Time>map(GuardedTime::new).orElse(Time.SYSTEM);
    }

    @Override
    public long milliseconds() {
        Thread thread = Thread.currentThread();
        // Stream threads, the global thread and the state updater. Other callers must not be paused.
        if (thread.getClass().getPackageName().equals(StreamThread.class.getPackageName())) {
            gate.enter();
            if (!gate.pass() && thread instanceof StreamThread streamThread) {
                drain(streamThread);
            }
        }
        return Time.SYSTEM.milliseconds();
    }

    /** A clean close keeps the local state, but Kafka Streams first processes all records that it has fetched. */
    private void drain(StreamThread thread) {
        long allocated = HeapGate.allocatedBytes(thread.threadId());
        Long limit = limits.putIfAbsent(thread.threadId(), allocated + DRAIN_BYTES);
        if (limit == null) {
            long deadline = System.nanoTime() + CLOSE_TIMEOUT_NANOS;
            while (thread.state().isAlive() && System.nanoTime() - deadline < 0) {
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10));
            }
        } else if (allocated > limit && isProcessing()) {
            limits.put(thread.threadId(), Long.MAX_VALUE);
            throw new HeapAbortError();
        }
    }

    /** An error during the thread's shutdown would leave its stores open. */
    private static boolean isProcessing() {
        return StackWalker.getInstance()
                .walk(frames -> frames.anyMatch(frame -> frame.getMethodName().equals("runLoop")));
    }

    @Override
    public long nanoseconds() {
        return Time.SYSTEM.nanoseconds();
    }

    @Override
    public void sleep(long millis) {
        Time.SYSTEM.sleep(millis);
    }

    @Override
    public void waitObject(Object monitor, Supplier<Boolean> condition, long deadlineMs) throws InterruptedException {
        Time.SYSTEM.waitObject(monitor, condition, deadlineMs);
    }
}
