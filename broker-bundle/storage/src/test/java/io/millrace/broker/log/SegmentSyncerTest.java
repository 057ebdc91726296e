package io.millrace.broker.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class SegmentSyncerTest {

    @Test
    void requestsShareASyncThatHasNotStartedButNeverOneThatHas() {
        List<String> synced = new ArrayList<>();
        List<SegmentSyncer<String>> self = new ArrayList<>();
        try (SegmentSyncer<String> syncer = new SegmentSyncer<>(new ManualCommits(), log -> {
            synced.add(log);
            if (synced.size() == 1) {
                List.of("a", "b", "a").forEach(self.getFirst()::request);
            }
        })) {
            self.add(syncer);
            List.of("a", "b", "a").forEach(syncer::request);
            syncer.runPending();
        }
        assertThat(synced).containsExactly("a", "b", "a");
    }

    @Test
    void aLogThatIsRequestedDuringItsSyncLeavesTheOtherThreadsToOtherLogs() throws InterruptedException {
        BlockingQueue<Integer> started = new LinkedBlockingQueue<>();
        Semaphore disk = new Semaphore(0);
        try (SegmentSyncer<Integer> syncer = new SegmentSyncer<>(LogThreads.PLATFORM, log -> {
            started.add(log);
            disk.acquireUninterruptibly();
        })) {
            for (int log = 0; log < SegmentSyncer.MAX_THREADS; log++) {
                syncer.request(log);
                assertThat(started.take()).isEqualTo(log);
                syncer.request(log);
            }
        } finally {
            disk.release(2 * SegmentSyncer.MAX_THREADS);
        }
        List<Integer> again = new ArrayList<>();
        while (again.size() < SegmentSyncer.MAX_THREADS) {
            again.add(started.take());
        }
        assertThat(again).as("requested before the close").doesNotHaveDuplicates();
    }

    @Test
    void everyRequestIsServedAlthoughASyncFails() throws Exception {
        record Log(AtomicInteger waiting, Semaphore served) {}
        AtomicBoolean hasFailed = new AtomicBoolean();
        List<Log> logs = IntStream.range(0, 2 * SegmentSyncer.MAX_THREADS)
                .mapToObj(_ -> new Log(new AtomicInteger(), new Semaphore(0)))
                .toList();
        try (ExecutorService clients = Executors.newVirtualThreadPerTaskExecutor();
                SegmentSyncer<Log> syncer = new SegmentSyncer<>(LogThreads.PLATFORM, log -> {
                    log.served.release(log.waiting.getAndSet(0));
                    if (!hasFailed.getAndSet(true)) {
                        throw new InternalError("planted");
                    }
                })) {
            List<Callable<Void>> work = logs.stream()
                    .<Callable<Void>>map(log -> () -> {
                        for (int i = 0; i < 200; i++) {
                            log.waiting.incrementAndGet();
                            syncer.request(log);
                            log.served.acquire();
                        }
                        return null;
                    })
                    .toList();
            assertThat(clients.invokeAll(work)).extracting(Future::state).containsOnly(Future.State.SUCCESS);
        }
    }
}
