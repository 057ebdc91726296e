package io.millrace.remote.group;

import com.fasterxml.jackson.core.type.TypeReference;
import io.millrace.remote.settings.ClusterSettings;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.ApiVersions;
import org.apache.kafka.clients.ClientUtils;
import org.apache.kafka.clients.GroupRebalanceConfig;
import org.apache.kafka.clients.Metadata;
import org.apache.kafka.clients.NetworkClient;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.consumer.CloseOptions.GroupMembershipOperation;
import org.apache.kafka.clients.consumer.internals.AbstractCoordinator;
import org.apache.kafka.clients.consumer.internals.ConsumerNetworkClient;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.internals.ClusterResourceListeners;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocol;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocolCollection;
import org.apache.kafka.common.message.JoinGroupResponseData.JoinGroupResponseMember;
import org.apache.kafka.common.message.LeaveGroupRequestData.MemberIdentity;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.requests.LeaveGroupRequest;
import org.apache.kafka.common.utils.LogContext;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.Timer;

/**
 * Group membership over Kafka's classic group protocol. The protocol type is that of Kafka Connect's workers but the
 * protocol name differs, so the broker never admits a worker and a Millrace node to the same group. Not thread-safe,
 * except for {@link #wakeup} and rejoin requests.
 */
final class Coordinator extends AbstractCoordinator {

    static final String TYPE = "connect";
    private static final String PROTOCOL = "millrace-1";
    private static final int REQUEST_TIMEOUT_MS = 40_000;
    private static final long LEAVE_TIMEOUT_MS = 1_000;
    private static final long RETRY_BACKOFF_MS = 100;
    private static final long MAX_RETRY_BACKOFF_MS = 1_000;

    /** The member's rebalance callbacks. They run on the polling thread. */
    interface RebalanceListener {

        Member metadata();

        Assignment.Result assign(String self, Map<String, Member> members);

        void onJoined(int generation, Assignment assignment);

        /** The member may have been removed from the group, and its parts may have been reassigned. */
        void onLost();
    }

    private final ConsumerNetworkClient network;
    private final Metrics metrics;
    private final RebalanceListener listener;
    private final String group;
    private final int sessionMs;
    private long lastContactMs;

    private Coordinator(
            ClusterSettings cluster, ConsumerNetworkClient network, Metrics metrics, RebalanceListener listener) {
        super(
                new GroupRebalanceConfig(
                        cluster.sessionMs(),
                        cluster.rebalanceMs(),
                        cluster.heartbeatMs(),
                        cluster.group(),
                        Optional.empty(),
                        null,
                        RETRY_BACKOFF_MS,
                        MAX_RETRY_BACKOFF_MS),
                new LogContext("[group " + cluster.group() + "] "),
                network,
                metrics,
                "millrace",
                Time.SYSTEM);
        this.network = network;
        this.metrics = metrics;
        this.listener = listener;
        this.group = cluster.group();
        this.sessionMs = cluster.sessionMs();
    }

    /** @param clientId distinguishes this node's members from those of other nodes */
    static Coordinator open(ClusterSettings cluster, String clientId, RebalanceListener listener) {
        AdminClientConfig config = new AdminClientConfig(cluster.client(clientId));
        LogContext log = new LogContext("[group " + cluster.group() + "] ");
        Metadata metadata = new Metadata(
                RETRY_BACKOFF_MS,
                MAX_RETRY_BACKOFF_MS,
                config.getLong("metadata.max.age.ms"),
                log,
                new ClusterResourceListeners());
        metadata.bootstrap(ClientUtils.parseAndValidateAddresses(config));
        Metrics metrics = new Metrics();
        NetworkClient client = ClientUtils.createNetworkClient(
                config, metrics, "millrace", log, new ApiVersions(), Time.SYSTEM, 100, metadata, null, null);
        return new Coordinator(
                cluster,
                new ConsumerNetworkClient(
                        log, client, metadata, Time.SYSTEM, RETRY_BACKOFF_MS, REQUEST_TIMEOUT_MS, Integer.MAX_VALUE),
                metrics,
                listener);
    }

    /**
     * Joins the group if necessary, then sends heartbeats for the given time. Returns early on {@link #wakeup}.
     *
     * @return whether the group coordinator was reachable
     */
    boolean poll(long timeoutMs) {
        long end = Time.SYSTEM.milliseconds() + timeoutMs;
        do {
            if (coordinatorUnknown()) {
                ensureCoordinatorReady(Time.SYSTEM.timer(timeoutMs));
                if (coordinatorUnknown()) {
                    return false;
                }
            }
            lastContactMs = Time.SYSTEM.milliseconds();
            if (rejoinNeededOrPending()) {
                ensureActiveGroup();
            }
            long now = Time.SYSTEM.milliseconds();
            pollHeartbeat(now);
            network.poll(Time.SYSTEM.timer(Math.max(0, Math.min(end - now, timeToNextHeartbeat(now)))));
        } while (Time.SYSTEM.milliseconds() < end);
        return true;
    }

    /** Whether the coordinator has been unreachable for so long that this member's parts may have been reassigned. */
    boolean isSessionExpired() {
        return Time.SYSTEM.milliseconds() - lastContactMs > sessionMs;
    }

    void wakeup() {
        network.wakeup();
    }

    /** Removes a member that is known to be dead, so that the group does not wait for its session timeout. */
    void remove(String member) {
        Node coordinator = checkAndGetCoordinator();
        if (coordinator != null) {
            network.send(
                    coordinator,
                    new LeaveGroupRequest.Builder(group, List.of(new MemberIdentity().setMemberId(member))));
        }
    }

    @Override
    protected String protocolType() {
        return TYPE;
    }

    @Override
    protected JoinGroupRequestProtocolCollection metadata() {
        return new JoinGroupRequestProtocolCollection(List.of(new JoinGroupRequestProtocol()
                        .setName(PROTOCOL)
                        .setMetadata(GroupCodec.encode(listener.metadata()).array()))
                .iterator());
    }

    @Override
    protected boolean onJoinPrepare(Timer timer, int generation, String memberId) {
        if (generation == Generation.NO_GENERATION.generationId) {
            listener.onLost();
        }
        return true;
    }

    @Override
    protected Map<String, ByteBuffer> onLeaderElected(
            String leaderId, String protocol, List<JoinGroupResponseMember> members, boolean skipAssignment) {
        Map<String, Member> metadataByMember = new HashMap<>();
        members.forEach(member -> metadataByMember.put(
                member.memberId(), GroupCodec.decode(member.metadata(), new TypeReference<Member>() {})));
        Map<String, ByteBuffer> assignments = new HashMap<>();
        listener.assign(leaderId, metadataByMember)
                .assignments()
                .forEach((member, assignment) -> assignments.put(member, GroupCodec.encode(assignment)));
        return assignments;
    }

    @Override
    protected void onJoinComplete(int generation, String memberId, String protocol, ByteBuffer assignment) {
        listener.onJoined(generation, GroupCodec.decode(assignment, new TypeReference<Assignment>() {}));
    }

    /** Leaves the group, so that the other members rebalance immediately. */
    void leave() {
        try {
            close(Time.SYSTEM.timer(LEAVE_TIMEOUT_MS), GroupMembershipOperation.LEAVE_GROUP);
            network.close();
        } catch (IOException | KafkaException e) {
            // The session expires anyway.
        } finally {
            metrics.close();
        }
    }
}
