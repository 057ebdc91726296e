package io.millrace.streams.job;

import io.millrace.api.cluster.Cluster;
import java.io.IOException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Applies cluster changes to this node's jobs. It uses its own thread, because stopping a job can be slow. */
final class ClusterWatcher implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(ClusterWatcher.class);
    private static final long RETRY_SECONDS = 1;

    private final Jobs jobs;
    private final RestJobRegistry restJobs;
    private final ShardPlacement placement;
    private final Semaphore changes = new Semaphore(0);
    private final Cluster.Subscription subscription;
    private final StallMonitor stalls;
    private volatile boolean closed;

    private ClusterWatcher(Cluster cluster, Jobs jobs, RestJobRegistry restJobs, ShardPlacement placement) {
        this.jobs = jobs;
        this.restJobs = restJobs;
        this.placement = placement;
        this.stalls = StallMonitor.start(jobs, cluster, placement::nodeId);
        this.subscription = cluster.onChange(changes::release);
        placement.onReadinessChange(changes::release);
    }

    static ClusterWatcher start(Cluster cluster, Jobs jobs, RestJobRegistry restJobs, ShardPlacement placement) {
        ClusterWatcher watcher = new ClusterWatcher(cluster, jobs, restJobs, placement);
        Thread.ofVirtual().name("jobs-cluster-watcher").start(watcher::run);
        return watcher;
    }

    private void run() {
        try {
            while (!closed) {
                boolean done = synchronize();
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
    private boolean synchronize() {
        // This comes first because other nodes wait for it.
        jobs.clusterChanged();
        try {
            restJobs.syncWithCluster();
            placement.registerAndAssign(restJobs.clusterJobs().values(), jobs.list());
            return true;
        } catch (IOException | RuntimeException e) {
            LOG.warn("cannot synchronize jobs and shard assignments with the cluster, will retry: {}", e.toString());
            return false;
        }
    }

    @Override
    public void close() {
        closed = true;
        stalls.close();
        subscription.close();
        changes.release();
    }
}
