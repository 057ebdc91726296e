package io.millrace.broker.cluster;

import io.millrace.broker.control.PartitionInvariants;
import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.ImageChangedException;
import io.millrace.broker.metadata.Images;
import io.millrace.broker.metadata.MetadataCodec;
import io.millrace.broker.metadata.MetadataRecord;
import io.millrace.broker.metadata.TopicImage;
import io.millrace.broker.quorum.Quorum;
import io.millrace.broker.quorum.StateMachine;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The metadata image, replicated through the Raft quorum. Any node may propose a change based on its own copy. The
 * change names the image version that it is based on, and every node rejects it if that version is no longer the
 * latest. So it does not matter which node proposes, or whether a change is sent twice.
 */
final class ReplicatedMetadata implements Images, StateMachine {

    private static final Logger LOG = LoggerFactory.getLogger(ReplicatedMetadata.class);
    private static final Duration COMMIT_TIMEOUT = Duration.ofSeconds(20);
    private static final long RETRY_MILLIS = 500;

    /** Notified of quorum leader changes. Called by the quorum thread; must not block. */
    @FunctionalInterface
    interface LeaderListener {
        void onLeaderChange(OptionalInt node, long term, boolean isLeader);
    }

    /** @param version the index of the log entry that produced the image */
    record VersionedImage(ClusterImage image, long version) {}

    /** @param deleted topics that this node may have hosted before it started, and that have been deleted since */
    record Replayed(VersionedImage current, Set<Uuid> deleted) {}

    private record Change(VersionedImage before, VersionedImage after, List<MetadataRecord> records) {}

    private final Listener listener;
    private final LeaderListener leaderListener;
    private final LinkedBlockingQueue<Change> changes = new LinkedBlockingQueue<>();
    private volatile VersionedImage current = new VersionedImage(ClusterImage.EMPTY, 0);
    private volatile Quorum quorum;
    private volatile IllegalStateException unreadable;
    /** Guarded by the monitor, as are the fields below. */
    private final Set<Uuid> deleted = new HashSet<>();

    private boolean queueing;
    private long publishedVersion;
    private boolean closed;

    /** @param listener notified of changes after {@link #startPublishing} */
    ReplicatedMetadata(Listener listener, LeaderListener leaderListener) {
        this.listener = listener;
        this.leaderListener = leaderListener;
    }

    /** Sets the quorum to which changes are proposed. Must be called before the first change. */
    void setQuorum(Quorum target) {
        quorum = target;
    }

    /** Ends the startup replay. Later changes are queued for {@link #startPublishing}. */
    synchronized Replayed endReplay() {
        queueing = true;
        return new Replayed(current, Set.copyOf(deleted));
    }

    /** Starts notifying the listener of the changes after the image of {@link #endReplay}, which it already has. */
    void startPublishing(VersionedImage initial) {
        markPublished(initial.version);
        // A change of thousands of partitions would occupy a carrier thread for seconds.
        Thread.ofPlatform().daemon().name("metadata").start(() -> {
            try {
                VersionedImage published = initial;
                VersionedImage retryFrom = null;
                while (true) {
                    Change change =
                            retryFrom == null ? changes.take() : changes.poll(RETRY_MILLIS, TimeUnit.MILLISECONDS);
                    if (change == null) {
                        retryFrom = tryPublish(new Change(retryFrom, published, null), false) ? null : retryFrom;
                    } else if (change.after.version > initial.version) {
                        published = change.after;
                        if (!tryPublish(change, retryFrom == null) && retryFrom == null) {
                            retryFrom = change.before;
                        }
                        markPublished(published.version);
                    }
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
    }

    /** Returns false if the listener failed and must be notified again, for example because the disk is full. */
    private boolean tryPublish(Change change, boolean logFailure) {
        try {
            listener.onChange(change.before.image, change.after.image, change.records);
            return true;
        } catch (RuntimeException e) {
            if (logFailure) {
                LOG.error("cannot apply a metadata change on this node, will retry: {}", e.getMessage(), e);
            }
            return false;
        }
    }

    private synchronized void markPublished(long version) {
        publishedVersion = Math.max(publishedVersion, version);
        notifyAll();
    }

    private synchronized void awaitPublished(long version) throws InterruptedException {
        while (publishedVersion < version && !closed) {
            wait();
        }
    }

    VersionedImage current() {
        return current;
    }

    @Override
    public ClusterImage image() {
        return current.image;
    }

    @Override
    public void commit(ClusterImage base, List<MetadataRecord> records) {
        VersionedImage latest = current;
        if (latest.image != base) {
            throw new ImageChangedException();
        }
        try {
            if (!propose(latest, records).get()) {
                throw new ImageChangedException();
            }
            awaitPublished(current.version);
        } catch (ExecutionException e) {
            throw new TimeoutException(
                    e.getCause() instanceof IllegalStateException closed
                            ? "the metadata quorum did not commit the change, but may still do so: "
                                    + closed.getMessage()
                            : "the metadata quorum did not commit the change within " + COMMIT_TIMEOUT.toSeconds()
                                    + " s, but may still do so; a majority of the voters must be running",
                    e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptException("the node is shutting down", e);
        }
    }

    /** Proposes the records. The future yields true once they are applied, or false if the image had changed. */
    CompletableFuture<Boolean> propose(VersionedImage base, List<MetadataRecord> records) {
        return quorum.propose(
                MetadataCodec.encode(base.version, PartitionInvariants.enforce(base.image, records)), COMMIT_TIMEOUT);
    }

    @Override
    public boolean apply(long index, byte[] entry) {
        VersionedImage latest = current;
        if (MetadataCodec.version(entry) != latest.version) {
            return false;
        }
        List<MetadataRecord> records = decode(entry);
        VersionedImage next;
        try {
            next = new VersionedImage(latest.image.with(records), index);
        } catch (IllegalStateException e) {
            // Every node skips this change, so all keep the same image.
            LOG.error("skipping an invalid metadata change: {}", e.getMessage(), e);
            return false;
        }
        advance(new Change(latest, next, records));
        return true;
    }

    /**
     * Other nodes may be able to read a record that this one cannot, so skipping it would make the images diverge. The
     * exception makes this node leave the quorum instead.
     */
    private List<MetadataRecord> decode(byte[] bytes) {
        try {
            return MetadataCodec.records(bytes);
        } catch (IllegalStateException e) {
            unreadable = e;
            throw e;
        }
    }

    /** @throws IllegalStateException if this node has stopped applying metadata because it cannot read a record */
    void requireReadable() {
        IllegalStateException cause = unreadable;
        if (cause != null) {
            throw new IllegalStateException(cause.getMessage(), cause);
        }
    }

    /**
     * During the startup replay only the latest image is retained, because each image holds a copy of the topic map.
     */
    private synchronized void advance(Change change) {
        current = change.after;
        if (queueing) {
            changes.add(change);
        } else if (change.records == null) {
            change.before.image.topics().stream()
                    .map(TopicImage::id)
                    .filter(id -> change.after.image.topic(id).isEmpty())
                    .forEach(deleted::add);
        } else {
            for (MetadataRecord record : change.records) {
                if (record instanceof MetadataRecord.TopicDeleted deletion) {
                    deleted.add(deletion.id());
                }
            }
        }
    }

    @Override
    public byte[] snapshot() {
        return MetadataCodec.encode(current.version, current.image);
    }

    @Override
    public void restore(long index, byte[] snapshot) {
        VersionedImage latest = current;
        VersionedImage next =
                new VersionedImage(ClusterImage.EMPTY.with(decode(snapshot)), MetadataCodec.version(snapshot));
        advance(new Change(latest, next, null));
    }

    @Override
    public void onLeaderChange(OptionalInt node, long term, boolean isLeader) {
        leaderListener.onLeaderChange(node, term, isLeader);
    }

    @Override
    public synchronized void close() {
        closed = true;
        notifyAll();
    }
}
