package io.millrace.broker.share;

import io.millrace.broker.metadata.LedPartition;
import io.millrace.broker.request.Disconnect;
import io.millrace.broker.share.state.PartitionId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.InvalidShareSessionEpochException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ShareRequestMetadata;

/** One member's session with this node: the partitions that it fetches, and those in which it may hold records. Thread-safe. */
final class ShareSession {

    /** Bounds the memory that a client can claim with partitions that do not exist. */
    private static final int MAX_PARTITIONS = 20_000;

    /** @param version must be durable before the member gets records: it shows that the state was not reset meanwhile */
    record Attachment(ActivePartition partition, long version) {}

    final ActiveGroup group;
    final String member;
    final Isolation isolation;

    /** With the error that the member was last told. */
    private final Map<PartitionId, Errors> fetched = new LinkedHashMap<>();

    private final Map<PartitionId, Attachment> attachments = new ConcurrentHashMap<>();
    private int nextEpoch;
    private Runnable unbind = () -> {};
    private volatile boolean closed;

    ShareSession(ActiveGroup group, String member, ShareContext context) {
        this.group = group;
        this.member = member;
        this.isolation = new Isolation(this, context);
    }

    /** Starts at epoch 0 again, possibly on another connection. The member keeps its records. */
    synchronized void restart(Disconnect disconnect, Runnable onDisconnect) {
        unbind.run();
        disconnect.add(onDisconnect);
        unbind = () -> disconnect.remove(onDisconnect);
        fetched.clear();
        // The group may have been empty and reset in between.
        attachments.replaceAll((_, old) -> new Attachment(old.partition, old.partition.touch()));
        nextEpoch = 1;
    }

    synchronized void advance(int epoch) {
        if (epoch != nextEpoch) {
            throw new InvalidShareSessionEpochException(
                    "the share session expects epoch " + nextEpoch + ", not " + epoch);
        }
        nextEpoch = ShareRequestMetadata.nextEpoch(epoch);
    }

    /** Changes the partitions to fetch, and returns them all. */
    synchronized List<PartitionId> update(Collection<PartitionId> added, Collection<PartitionId> forgotten) {
        if (added.stream().filter(id -> !fetched.containsKey(id)).count() + fetched.size() > MAX_PARTITIONS) {
            throw new InvalidRequestException("a share session has at most " + MAX_PARTITIONS + " partitions");
        }
        added.forEach(id -> fetched.putIfAbsent(id, Errors.NONE));
        forgotten.forEach(fetched::remove);
        return new ArrayList<>(fetched.keySet());
    }

    /** Records a partition's error, and returns whether it differs from the one before. */
    synchronized boolean report(PartitionId id, Errors error) {
        return fetched.replace(id, error) != error;
    }

    /** Returns null if the session is not attached to the partition under that leadership. */
    Attachment attachment(PartitionId id, LedPartition led) {
        Attachment attachment = attachments.get(id);
        return attachment != null && !attachment.partition.isClosed() && attachment.partition.led.equals(led)
                ? attachment
                : null;
    }

    synchronized void attach(ActivePartition partition) {
        if (!closed) {
            partition.sessions.add(this);
            attachments.put(partition.id, new Attachment(partition, partition.touch()));
        }
    }

    boolean holdsRecords() {
        return attachments.values().stream()
                .map(Attachment::partition)
                .anyMatch(partition -> !partition.isClosed() && partition.query(state -> state.holdsRecords(member)));
    }

    boolean isClosed() {
        return closed;
    }

    /** Releases the member's records. */
    synchronized void close() {
        closed = true;
        unbind.run();
        for (Attachment attachment : attachments.values()) {
            attachment.partition.releaseAll(member);
            attachment.partition.sessions.remove(this);
        }
        attachments.clear();
    }
}
