package io.millrace.broker.cluster;

import io.millrace.broker.control.PartitionInvariants;
import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.ImageChangedException;
import io.millrace.broker.metadata.Images;
import io.millrace.broker.metadata.MetadataBytes;
import io.millrace.broker.metadata.MetadataRecord;
import io.millrace.broker.metadata.TopicImage;
import io.millrace.broker.quorum.StateMachine;
import io.millrace.broker.quorum.Quorum;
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
final class AgreedImages implements Images, StateMachine {

    private static final Logger LOG = LoggerFactory.getLogger(AgreedImages.class);
    private static final Duration LONGEST = Duration.ofSeconds(20);
    private static final long AGAIN_MILLIS = 500;

    /** Notified of quorum leader changes. Called by the quorum thread; must not block. */
    @FunctionalInterface
    interface LeaderListener {
        void led(OptionalInt node, long term, boolean leading);
    }

    /** @param version the index of the log entry that produced the image */
    record Agreed(ClusterImage image, long version) {
    }

    /** @param deleted topics that this node may have hosted before it started, and that have been deleted since */
    record Replayed(Agreed agreed, Set<Uuid> deleted) {
    }

    private record Change(Agreed before, Agreed after, List<MetadataRecord> records) {
    }

    private final Follower follower;
    private final LeaderListener leader;
    private final LinkedBlockingQueue<Change> changes = new LinkedBlockingQueue<>();
    private volatile Agreed agreed = new Agreed(ClusterImage.EMPTY, 0);
    private volatile Quorum quorum;
    private volatile IllegalStateException unreadable;
    /** Guarded by the monitor, as are the fields below. */
    private final Set<Uuid> deleted = new HashSet<>();
    private boolean queueing;
    private long followed;
    private boolean closed;

    /** @param listener notified of changes after {@link #startPublishing} */
    AgreedImages(Follower follower, LeaderListener leader) {
        this.follower = follower;
        this.leader = leader;
    }

    /** Sets the quorum to which changes are proposed. Must be called before the first change. */
    void changeBy(Quorum by) {
        quorum = by;
    }

    /** Ends the startup replay. Later changes are queued for {@link #startPublishing}. */
    synchronized Replayed endReplay() {
        queueing = true;
        return new Replayed(agreed, Set.copyOf(deleted));
    }

    /** Starts notifying the listener of the changes after the image of {@link #endReplay}, which it already has. */
    void follow(Agreed known) {
        followed(known.version);
        Thread.ofVirtual().name("metadata").start(() -> {
            try {
                Agreed told = known;
                Agreed missed = null;
                while (true) {
                    Change change = missed == null ? changes.take() : changes.poll(AGAIN_MILLIS, TimeUnit.MILLISECONDS);
                    if (change == null) {
                        missed = follows(new Change(missed, told, null), false) ? null : missed;
                    } else if (change.after.version > known.version) {
                        told = change.after;
                        if (!follows(change, missed == null) && missed == null) {
                            missed = change.before;
                        }
                        followed(told.version);
                    }
                }
            } catch (InterruptedException stopped) {
                Thread.currentThread().interrupt();
            }
        });
    }

    /** Returns false if the listener failed and must be notified again, for example because the disk is full. */
    private boolean follows(Change change, boolean isFirst) {
        try {
            follower.changed(change.before.image, change.after.image, change.records);
            return true;
        } catch (RuntimeException failed) {
            if (isFirst) {
                LOG.error("cannot apply a metadata change on this node, will retry: {}", failed.getMessage(), failed);
            }
            return false;
        }
    }

    private synchronized void followed(long version) {
        followed = Math.max(followed, version);
        notifyAll();
    }

    private synchronized void awaitFollowed(long version) throws InterruptedException {
        while (followed < version && !closed) {
            wait();
        }
    }

    Agreed agreed() {
        return agreed;
    }

    @Override
    public ClusterImage image() {
        return agreed.image;
    }

    @Override
    public void commit(ClusterImage decidedBy, List<MetadataRecord> records) {
        Agreed now = agreed;
        if (now.image != decidedBy) {
            throw new ImageChangedException();
        }
        try {
            if (!propose(now, records).get()) {
                throw new ImageChangedException();
            }
            awaitFollowed(agreed.version);
        } catch (ExecutionException failed) {
            throw new TimeoutException("the metadata quorum did not commit the change within " + LONGEST.toSeconds()
                    + " s, but may still do so; a majority of the voters must be running", failed.getCause());
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            throw new InterruptException("the node is shutting down", stopped);
        }
    }

    /** Proposes the records. The future yields true once they are applied, or false if the image had changed. */
    CompletableFuture<Boolean> propose(Agreed decidedBy, List<MetadataRecord> records) {
        return quorum.propose(MetadataBytes.of(decidedBy.version, PartitionInvariants.enforce(decidedBy.image, records)), LONGEST);
    }

    @Override
    public boolean apply(long index, byte[] entry) {
        Agreed now = agreed;
        if (MetadataBytes.version(entry) != now.version) {
            return false;
        }
        List<MetadataRecord> records = decode(entry);
        Agreed next;
        try {
            next = new Agreed(now.image.with(records), index);
        } catch (IllegalStateException wrong) {
            // Every node skips this change, so all keep the same image.
            LOG.error("skipping an invalid metadata change: {}", wrong.getMessage(), wrong);
            return false;
        }
        publish(new Change(now, next, records));
        return true;
    }

    /**
     * Other nodes may be able to read a record that this one cannot, so skipping it would make the images diverge. The
     * exception makes this node leave the quorum instead.
     */
    private List<MetadataRecord> decode(byte[] bytes) {
        try {
            return MetadataBytes.records(bytes);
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
    private synchronized void publish(Change change) {
        agreed = change.after;
        if (queueing) {
            changes.add(change);
        } else if (change.records == null) {
            change.before.image.topics().stream().map(TopicImage::id).filter(id -> change.after.image.topic(id).isEmpty()).forEach(deleted::add);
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
        return MetadataBytes.of(agreed.version, agreed.image);
    }

    @Override
    public void restore(long index, byte[] snapshot) {
        Agreed now = agreed;
        Agreed next = new Agreed(ClusterImage.EMPTY.with(decode(snapshot)), MetadataBytes.version(snapshot));
        publish(new Change(now, next, null));
    }

    @Override
    public void onLeaderChange(OptionalInt node, long term, boolean leading) {
        leader.led(node, term, leading);
    }

    @Override
    public synchronized void close() {
        closed = true;
        notifyAll();
    }
}
