package io.millrace.broker.cluster;

import io.millrace.api.health.Obstacle;
import io.millrace.broker.cluster.Founding.Found;
import io.millrace.broker.cluster.Founding.Join;
import io.millrace.broker.cluster.Founding.Step;
import io.millrace.broker.cluster.Founding.Wait;
import io.millrace.broker.cluster.SeedState.Joinable;
import io.millrace.broker.peer.PeerAuthenticator;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings a starting node into the cluster that {@code cluster.join} names. With one address, the node joins the running
 * node there or fails. With a seed list of several, it waits for as long as it takes, and follows {@link Founding}.
 *
 * <p>Used by the starting thread; only {@link #obstacle} is thread-safe.
 */
public final class Formation {

    private static final Logger LOG = LoggerFactory.getLogger(Formation.class);
    private static final long MIN_PAUSE_MILLIS = 200;
    private static final long MAX_PAUSE_MILLIS = 1_000;
    private static final long FORMED_POLL_MILLIS = 50;
    private static final long NEW_REASON_LOG_SECONDS = 3;
    private static final long SAME_REASON_LOG_SECONDS = 30;

    private final List<String> seeds;
    private final FormingMarker marker;
    private final Path restoredMarker;
    private final PeerAuthenticator authenticator;
    private volatile Obstacle obstacle;
    private Obstacle logged;
    private long loggedAt = System.nanoTime();
    private long pauseMillis = MIN_PAUSE_MILLIS;

    /**
     * @param seeds the client addresses in {@code cluster.join}, sorted; may be empty
     * @param data the broker's data directory
     */
    public Formation(List<String> seeds, Path data, PeerAuthenticator authenticator) {
        this.seeds = List.copyOf(seeds);
        this.marker = new FormingMarker(data);
        this.restoredMarker = restoredMarker(data);
        this.authenticator = authenticator;
    }

    public boolean hasSeedList() {
        return seeds.size() > 1;
    }

    /** Returns what the start is waiting for; empty if it is not waiting here. */
    public Optional<Obstacle> obstacle() {
        return Optional.ofNullable(obstacle);
    }

    /**
     * For a node with an empty data directory. Blocks.
     *
     * @param listen the address of the first client listener, which must not be bound yet
     * @param advertised its advertised address; empty if its port is not fixed
     * @return empty if this node founds the cluster
     */
    public Optional<ClusterJoin> foundOrJoin(InetSocketAddress listen, String advertised) {
        if (!hasSeedList()) {
            return Optional.of(join());
        }
        try {
            while (true) {
                Founding founding;
                Step step;
                try (SeedListener listener = SeedListener.open(listen, seeds, authenticator)) {
                    founding = new Founding(seeds, listener.token());
                    step = founding.next(SeedProbe.round(seeds, authenticator));
                    while (step instanceof Wait(Obstacle reason)) {
                        pause(reason);
                        step = founding.next(SeedProbe.round(seeds, authenticator));
                    }
                }
                if (step instanceof Found) {
                    LOG.info("all seed nodes are empty, so this node creates the cluster");
                    marker.create();
                    return Optional.empty();
                }
                Optional<ClusterJoin> joined = tryJoin(new JoinRequest(
                        advertised,
                        founding.position().orElse(seeds.size()) + 1,
                        founding.position().isPresent()));
                if (joined.isPresent()) {
                    return joined;
                }
            }
        } catch (InterruptedException e) {
            throw interrupted(e);
        } finally {
            obstacle = null;
        }
    }

    /** Asks to join an existing cluster, and never founds one. Needs at least one address. Blocks. */
    public ClusterJoin join() {
        if (!hasSeedList()) {
            return ClusterJoin.request(seeds.getFirst(), authenticator);
        }
        try {
            Optional<ClusterJoin> joined = Optional.empty();
            while (joined.isEmpty()) {
                // This node keeps the id that it has, so it asks for one that no seed is waiting for.
                joined = tryJoin(new JoinRequest("", Integer.MAX_VALUE / 2, true));
            }
            return joined.get();
        } catch (InterruptedException e) {
            throw interrupted(e);
        } finally {
            obstacle = null;
        }
    }

    /** Pauses before it returns empty. */
    private Optional<ClusterJoin> tryJoin(JoinRequest request) throws InterruptedException {
        Step step = Founding.locate(SeedProbe.round(seeds, authenticator));
        if (step instanceof Join(Joinable member)) {
            try {
                ClusterJoin joined =
                        ClusterJoin.request(member.leader(), member.leader(), request.bytes(), authenticator);
                if (member.isForming()) {
                    marker.create();
                }
                return Optional.of(joined);
            } catch (IllegalStateException e) {
                pause(new Obstacle("the cluster has not admitted this node yet", e.getMessage()));
            }
        } else if (step instanceof Wait(Obstacle reason)) {
            pause(reason);
        }
        return Optional.empty();
    }

    /** The file that marks a data directory as restored from a backup. */
    public static Path restoredMarker(Path data) {
        return data.resolve("restored");
    }

    /**
     * For a single node. A restored one founds the cluster of its seed list. The empty seeds wait for it, because they
     * found a cluster only if every seed is empty.
     */
    public void foundIfRestored() {
        if (hasSeedList() && Files.exists(restoredMarker) && !marker.exists()) {
            marker.create();
        }
    }

    /** Returns whether this node took part in founding its cluster, and has not seen all seeds in it yet. */
    public boolean isForming() {
        return marker.exists();
    }

    /**
     * Blocks until the new cluster has as many nodes as seeds, and all its voters. Until then the loss of one disk could
     * lose the cluster, and new topics would have too few replicas, so no client must be served.
     */
    public void awaitFormed(Cluster cluster) {
        try {
            while (hasSeedList() && !cluster.hasFormed(seeds.size())) {
                report(new Obstacle(
                        "the new cluster is waiting for its other seed nodes",
                        "the new cluster serves clients once all of " + String.join(", ", seeds)
                                + " have joined it; see their logs if this lasts"));
                Thread.sleep(FORMED_POLL_MILLIS);
            }
            marker.delete();
        } catch (InterruptedException e) {
            throw interrupted(e);
        } finally {
            obstacle = null;
        }
    }

    private void pause(Obstacle reason) throws InterruptedException {
        pauseMillis = reason.equals(obstacle) ? Math.min(2 * pauseMillis, MAX_PAUSE_MILLIS) : MIN_PAUSE_MILLIS;
        report(reason);
        Thread.sleep(pauseMillis);
    }

    private void report(Obstacle reason) {
        obstacle = reason;
        long seconds = reason.equals(logged) ? SAME_REASON_LOG_SECONDS : NEW_REASON_LOG_SECONDS;
        if (System.nanoTime() - loggedAt > TimeUnit.SECONDS.toNanos(seconds)) {
            logged = reason;
            loggedAt = System.nanoTime();
            LOG.warn("this node waits for the seed nodes: {}", reason.detail());
        }
    }

    private static IllegalStateException interrupted(InterruptedException e) {
        Thread.currentThread().interrupt();
        return new IllegalStateException("startup was interrupted", e);
    }
}
