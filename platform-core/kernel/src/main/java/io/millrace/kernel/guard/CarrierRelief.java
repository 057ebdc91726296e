package io.millrace.kernel.guard;

import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import jdk.management.VirtualThreadSchedulerMXBean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the platform's virtual threads running when virtual threads of a plugin spin and take their carriers away, for which the JDK has no
 * time slices: looks now and then whether a virtual thread gets its turn, and adds carriers while none does.
 */
public final class CarrierRelief implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(CarrierRelief.class);
    private static final long EVERY_MS = 1_000;
    private static final int PATIENCE_MS = 500;
    private static final int LONGEST_WAIT_MS = 5_000;
    private static final int MOST = 256;
    private static final int PROCESSORS = Runtime.getRuntime().availableProcessors();
    private static final int LONGEST_QUEUE = 1 << 14;

    private final Thread thread = Thread.ofPlatform().name("carrier-relief").daemon().unstarted(this::run);

    public void start() {
        thread.start();
    }

    private void run() {
        try {
            while (true) {
                Thread.sleep(EVERY_MS);
                while (!turns()) {
                    relieve();
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * On a machine that has no processor left for this process, nothing gets its turn either, so time counts that the process has used. Code that holds carriers and
     * waits uses none; it is given longer.
     */
    private static boolean turns() throws InterruptedException {
        CountDownLatch turn = new CountDownLatch(1);
        Thread.ofVirtual().name("carrier-relief-turn").start(turn::countDown);
        long begin = processorMillis();
        for (int waited = 0; waited < LONGEST_WAIT_MS; waited += PATIENCE_MS) {
            if (turn.await(PATIENCE_MS, TimeUnit.MILLISECONDS)) {
                return true;
            }
            if (begin < 0 || processorMillis() - begin >= PATIENCE_MS * PROCESSORS / 2) {
                return false;
            }
        }
        return false;
    }

    /** Used by this process; negative if the system does not tell. */
    private static long processorMillis() {
        return ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getProcessCpuTime() / 1_000_000;
    }

    private static void relieve() {
        VirtualThreadSchedulerMXBean scheduler = ManagementFactory.getPlatformMXBean(VirtualThreadSchedulerMXBean.class);
        int carriers = scheduler.getParallelism();
        int more = Math.min(MOST, carriers + PROCESSORS);
        if (more > carriers) {
            long waiting = scheduler.getQueuedVirtualThreadCount();
            scheduler.setParallelism(more);
            wake(scheduler);
            // Last, because logging takes locks that may be waiting for a virtual thread to get a carrier.
            LOG.error("no virtual thread was scheduled for at least {} ms and {} are waiting: spinning or blocking code pins all {} carrier threads; raising their number to {}."
                    + " This can happen while a node starts on a busy machine. If its CPU use stays high or this repeats, find that code with"
                    + " 'jcmd {} Thread.print', and remove its plugin", PATIENCE_MS, waiting, carriers,
                    more, ProcessHandle.current().pid());
        }
    }

    /**
     * Makes the scheduler notice that it may have more carriers. Its pool ({@link java.util.concurrent.ForkJoinPool}) looks whether a further worker is due
     * only when something joins a queue that was empty or that becomes full, or when a worker takes something; while all carriers spin and all queues hold
     * something, only filling one is left.
     */
    private static void wake(VirtualThreadSchedulerMXBean scheduler) {
        int before = scheduler.getPoolSize();
        for (int started = 0; started < LONGEST_QUEUE && scheduler.getPoolSize() == before; started++) {
            Thread.startVirtualThread(() -> { });
        }
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
