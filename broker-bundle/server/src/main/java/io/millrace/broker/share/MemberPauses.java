package io.millrace.broker.share;

import io.millrace.broker.metadata.ClusterMetadata;
import io.millrace.broker.metadata.NodeImage;
import io.millrace.broker.request.Brokers;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.apache.kafka.common.requests.ShareAcknowledgeRequest;
import org.apache.kafka.common.requests.ShareAcknowledgeResponse;
import org.apache.kafka.common.requests.ShareRequestMetadata;

/**
 * The leases with which one node keeps the others from delivering records to a member, for its {@link Isolation}.
 * Thread-safe.
 *
 * <p>The request is a ShareAcknowledge with a tagged field. It fails with {@code INVALID_RECORD_STATE} while the member
 * still holds records. It has the session epoch 0, which earlier releases reject without any effect.
 */
final class MemberPauses {

    static final int LEASE_MS = 5_000;
    static final int NOBODY = Integer.MAX_VALUE;

    private static final int TAG = 10_000;
    private static final int FIELD_BYTES = Integer.BYTES + Long.BYTES + Integer.BYTES;
    private static final short VERSION = 2;

    /** @param serial keeps the late end of one pause from ending the node's next one */
    record Pause(String group, String member, int node, long serial) {}

    private final ClusterMetadata metadata;
    private final Brokers brokers;
    private final AtomicLong serials = new AtomicLong();
    /** The other nodes' pauses, with their ends in {@link System#nanoTime}. */
    private final Map<Pause, Long> granted = new ConcurrentHashMap<>();

    MemberPauses(ClusterMetadata metadata, Brokers brokers) {
        this.metadata = metadata;
        this.brokers = brokers;
    }

    List<Integer> otherNodes() {
        return metadata.image().nodes().all().stream()
                .filter(node -> !node.fenced() && node.id() != metadata.self().id())
                .map(NodeImage::id)
                .toList();
    }

    Pause newPause(String group, String member) {
        return new Pause(group, member, metadata.self().id(), serials.incrementAndGet());
    }

    /**
     * Starts or renews the pause on all other nodes, or ends it if {@code millis} is 0.
     *
     * @return whether they all confirm that the member holds none of their records
     */
    boolean request(Pause pause, int millis) {
        var data = new ShareAcknowledgeRequestData()
                .setGroupId(pause.group)
                .setMemberId(pause.member)
                .setShareSessionEpoch(ShareRequestMetadata.INITIAL_EPOCH);
        ByteBuffer field = ByteBuffer.allocate(FIELD_BYTES)
                .putInt(pause.node)
                .putLong(pause.serial)
                .putInt(millis);
        data.unknownTaggedFields().add(new RawTaggedField(TAG, field.array()));
        boolean drained = true;
        for (int node : otherNodes()) {
            try {
                Errors error = ((ShareAcknowledgeResponse)
                                brokers.send(node, new ShareAcknowledgeRequest(data, VERSION)))
                        .error();
                drained &= error == Errors.NONE || error == Errors.INVALID_SHARE_SESSION_EPOCH;
            } catch (IOException | KafkaException _) {
                // The node answers a later request, or is fenced.
                drained = false;
            }
        }
        return drained;
    }

    static boolean isPause(ShareAcknowledgeRequestData request) {
        return request.unknownTaggedFields().size() == 1
                && request.unknownTaggedFields().getFirst().tag() == TAG
                && request.unknownTaggedFields().getFirst().size() == FIELD_BYTES;
    }

    /** @param request one that {@link #isPause} */
    void grant(ShareAcknowledgeRequestData request) {
        ByteBuffer field =
                ByteBuffer.wrap(request.unknownTaggedFields().getFirst().data());
        Pause pause = new Pause(request.groupId(), request.memberId(), field.getInt(), field.getLong());
        granted.put(pause, System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(Math.min(field.getInt(), LEASE_MS)));
        expire();
    }

    /** Returns the lowest id of the nodes that have paused the member, or {@link #NOBODY}. */
    int pausedBy(String group, String member) {
        if (granted.isEmpty()) {
            return NOBODY;
        }
        expire();
        return granted.keySet().stream()
                .filter(pause -> pause.member.equals(member) && pause.group.equals(group))
                .mapToInt(Pause::node)
                .min()
                .orElse(NOBODY);
    }

    private void expire() {
        long now = System.nanoTime();
        granted.values().removeIf(end -> end - now <= 0);
    }
}
