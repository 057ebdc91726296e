package io.millrace.streams.job;

import io.millrace.api.cluster.Cluster;
import java.io.IOException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Applies cluster changes to this node's jobs. It uses its own thread, because stopping a job can be slow. */
final class ClusterWatch implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(ClusterWatch.class);
    private static final long RETRY_SECONDS = 1;

    private final Jobs jobs;
    private final MadeJobs made;
    private final Placement placement;
    private final Semaphore changes = new Semaphore(0);
    private final Cluster.Subscription subscription;
    private volatile boolean closed;

    private ClusterWatch(Cluster cluster, Jobs jobs, MadeJobs made, Placement placement) {
        this.jobs = jobs;
        this.made = made;
        this.placement = placement;
        this.subscription = cluster.onChange(changes::release);
    }

    static ClusterWatch start(Cluster cluster, Jobs jobs, MadeJobs made, Placement placement) {
        ClusterWatch watch = new ClusterWatch(cluster, jobs, made, placement);
        Thread.ofVirtual().name("jobs-cluster-watcher").start(watch::run);
        return watch;
    }

    private void run() {
        try {
            while (!closed) {
                boolean done = look();
                if (done) {
                    changes.acquire();
                } else {
                    changes.tryAcquire(RETRY_SECONDS, TimeUnit.SECONDS);
                }
                changes.drainPermits();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns true on success, or false if a retry is needed. */
    private boolean look() {
        // This comes first because other nodes wait for it.
        jobs.clusterChanged();
        try {
            made.follow();
            placement.decide(made.known().values(), jobs.list());
            return true;
        } catch (IOException | RuntimeException e) {
            LOG.warn("cannot synchronize jobs and shard assignments with the cluster, will retry: {}", e.toString());
            return false;
        }
    }

    @Override
    public void close() {
        closed = true;
        subscription.close();
        changes.release();
    }
}
