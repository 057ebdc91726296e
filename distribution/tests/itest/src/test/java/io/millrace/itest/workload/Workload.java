package io.millrace.itest.workload;

import static io.millrace.itest.workload.SecuredCluster.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;

import io.millrace.itest.support.SecuredNode;
import io.millrace.postgres.EmbeddedPostgres;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;

/** Runs the loads of several features at once on a cluster. */
public final class Workload implements AutoCloseable {

    private static final Duration STEP = Duration.ofSeconds(2);

    private final SecuredCluster cluster;
    private final List<Load> loads = new ArrayList<>();
    private final List<Thread> threads = new ArrayList<>();
    private final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();
    private volatile boolean stopped;

    public Workload(SecuredCluster cluster) {
        this.cluster = cluster;
    }

    /** Starts the loads that need no node settings, and that the release of commit 9c1eff65 supports. */
    public void start(EmbeddedPostgres postgres, Path directory, long seed) throws Exception {
        Random seeds = new Random(seed);
        add(new TransactionLoad(cluster));
        add(new CompactionLoad(cluster, seeds.nextLong()));
        add(new RetentionLoad(cluster));
        add(new QueueLoad(cluster, seeds.nextLong()));
        add(new SchemaLoad(cluster));
        add(new JobLoad(cluster, directory));
        add(new CaptureLoad(cluster, postgres, seeds.nextLong()));
        add(new CopyLoad(cluster, postgres, seeds.nextLong()));
        add(new ViewLoad(cluster, postgres, seeds.nextLong()));
    }

    public void add(Load load) {
        loads.add(load);
        threads.add(Thread.ofPlatform().daemon().name(name(load)).start(() -> {
            try {
                for (int number = 0; !stopped; number++) {
                    load.step(number);
                    Thread.sleep(STEP);
                }
            } catch (Exception | AssertionError failure) {
                failures.add(new AssertionError(name(load) + " failed", failure));
            }
        }));
    }

    /** Waits until every load has new results. */
    public void awaitProgress() throws Exception {
        Map<Load, Long> before = new HashMap<>();
        for (Load load : loads) {
            before.put(load, load.progress());
        }
        for (Load load : loads) {
            eventually(() -> assertThat(!failures.isEmpty() || load.progress() > before.get(load))
                    .as("%s has results after %d", name(load), before.get(load))
                    .isTrue());
        }
        assertThat(failures).isEmpty();
    }

    /** Checks the results of every load, and that {@code millrace status} succeeds on every node. */
    public void stopAndVerify() throws Exception {
        stop();
        assertThat(failures).isEmpty();
        assertAll(loads.stream().map(load -> () -> System.out.println(name(load) + ": " + load.verify())));
        for (SecuredNode node : cluster.nodes()) {
            eventually(() -> SecuredCluster.command("status", "--data", node.data()));
        }
    }

    private void stop() throws InterruptedException {
        stopped = true;
        for (Thread thread : threads) {
            thread.join();
        }
    }

    private static String name(Load load) {
        return load.getClass().getSimpleName();
    }

    @Override
    public void close() throws Exception {
        threads.forEach(Thread::interrupt);
        stop();
        for (Load load : loads) {
            load.close();
        }
    }
}
