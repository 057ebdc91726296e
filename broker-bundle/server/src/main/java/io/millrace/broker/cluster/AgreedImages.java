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
 * The image that all nodes agree on. Each decides by its own copy; the change names the version that it was decided by, and is refused, everywhere alike, if
 * that is not the newest one. So it does not matter who decides, or whether a change is sent twice.
 */
final class AgreedImages implements Images, StateMachine {

    private static final Logger LOG = LoggerFactory.getLogger(AgreedImages.class);
    private static final Duration LONGEST = Duration.ofSeconds(20);
    private static final long AGAIN_MILLIS = 500;

    /** Hears who leads the quorum. Called by the quorum's thread: quick, does not block. */
    @FunctionalInterface
    interface LeaderListener {
        void led(OptionalInt node, long term, boolean leading);
    }

    /** @param version index of the entry that made the image */
    record Agreed(ClusterImage image, long version) {
    }

    /** @param deleted topics that this node may have had before its start, and that were deleted since */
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
    /** Guarded by the monitor, as are the following. */
    private final Set<Uuid> deleted = new HashSet<>();
    private boolean queueing;
    private long followed;
    private boolean closed;

    /** @param follower is told of changes from {@link #follow} on */
    AgreedImages(Follower follower, LeaderListener leader) {
        this.follower = follower;
        this.leader = leader;
    }

    /** Changes go there. To be called before any. */
    void changeBy(Quorum by) {
        quorum = by;
    }

    /** Ends the replay of the start: later changes are queued for {@link #follow}. */
    synchronized Replayed endReplay() {
        queueing = true;
        return new Replayed(agreed, Set.copyOf(deleted));
    }

    /** Has the follower told of changes, beginning after the image of {@link #endReplay}, which it knows. */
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

    /** @return false if the follower has to be told again, as when its disk is full */
    private boolean follows(Change change, boolean isFirst) {
        try {
            follower.changed(change.before.image, change.after.image, change.records);
            return true;
        } catch (RuntimeException failed) {
            if (isFirst) {
                LOG.error("this node does not follow a change of the metadata, and tries on: {}", failed.getMessage(), failed);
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
            throw new TimeoutException("the nodes did not agree on a change of the metadata within " + LONGEST.toSeconds()
                    + " s: more than half of those that vote must be there; it is unknown whether it will be in force", failed.getCause());
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            throw new InterruptException("the node stops", stopped);
        }
    }

    /** @return whether they are in force; false if the image had changed */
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
            // Everywhere alike, so that all go on with the same image.
            LOG.error("a change of the metadata is left out: {}", wrong.getMessage(), wrong);
            return false;
        }
        publish(new Change(now, next, records));
        return true;
    }

    /** Other nodes may be able to read what this one cannot, so skipping it would let the images diverge: the exception ends the quorum here. */
    private List<MetadataRecord> decode(byte[] bytes) {
        try {
            return MetadataBytes.records(bytes);
        } catch (IllegalStateException e) {
            unreadable = e;
            throw e;
        }
    }

    /** @throws IllegalStateException if this node has stopped applying the metadata, because it cannot read a record */
    void requireReadable() {
        IllegalStateException cause = unreadable;
        if (cause != null) {
            throw new IllegalStateException(cause.getMessage(), cause);
        }
    }

    /** During the replay at a start only the newest image is kept, since each holds a copy of the topics' map. */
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
