package io.millrace.broker.share;

import io.millrace.broker.request.Call;
import io.millrace.broker.request.Disconnect;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.ShareSessionNotFoundException;
import org.apache.kafka.common.requests.ShareRequestMetadata;
import org.apache.kafka.common.resource.ResourceType;

/** The share sessions of this node, and their groups. Thread-safe. */
final class ShareSessions {

    private static final int MAX_MEMBER_ID_LENGTH = 36;

    private final ShareContext context;
    private final Map<String, ActiveGroup> groups = new ConcurrentHashMap<>();
    private final Map<String, Map<String, ShareSession>> sessions = new ConcurrentHashMap<>();
    private int count;
    private boolean closed;

    ShareSessions(ShareContext context) {
        this.context = context;
    }

    /** Checks what fetches and acknowledgements have in common. */
    void admit(Call call, String group, String member) {
        if (group == null) {
            throw new InvalidRequestException("the request has no group id");
        }
        call.check(AclOperation.READ, ResourceType.GROUP, group);
        if (member == null || member.isEmpty() || member.length() > MAX_MEMBER_ID_LENGTH) {
            throw new InvalidRequestException("the member id must have 1 to " + MAX_MEMBER_ID_LENGTH + " characters");
        }
    }

    /** Opens a session that lasts until it is closed or its connection ends. Returns null if there are too many. */
    synchronized ShareSession open(String groupId, String member, Disconnect disconnect) {
        ShareSession session = find(groupId, member);
        if (session == null) {
            if (closed || count >= context.metadata().settings().number("group.share.max.share.sessions")) {
                return null;
            }
            ActiveGroup group = groups.computeIfAbsent(groupId, id -> {
                ActiveGroup started = new ActiveGroup(id, context);
                started.start(this::retireIfUnused);
                return started;
            });
            session = new ShareSession(group, member, context);
            sessions.computeIfAbsent(groupId, _ -> new ConcurrentHashMap<>()).put(member, session);
            count++;
        }
        ShareSession opened = session;
        opened.restart(disconnect, () -> close(opened));
        return opened;
    }

    /** Returns the session of a request with a later epoch than 0. */
    ShareSession resume(String group, String member, int epoch) {
        ShareSession session = find(group, member);
        if (session == null) {
            throw new ShareSessionNotFoundException(
                    "member " + member + " of group " + group + " has no share session on this node");
        }
        if (epoch != ShareRequestMetadata.FINAL_EPOCH) {
            session.advance(epoch);
        }
        return session;
    }

    /** Whether the member holds records of this node, including those that a fetch is acquiring right now. */
    boolean holdsRecords(String group, String member) {
        ShareSession session = find(group, member);
        return session != null && session.isolation.exclusively(session::holdsRecords);
    }

    private ShareSession find(String group, String member) {
        return sessions.getOrDefault(group, Map.of()).get(member);
    }

    synchronized void close(ShareSession session) {
        // First, so that a new session of the same member does not lose what it acquires.
        session.close();
        Map<String, ShareSession> members = sessions.get(session.group.id);
        if (members != null && members.remove(session.member, session)) {
            count--;
            if (members.isEmpty()) {
                sessions.remove(session.group.id);
            }
        }
    }

    private synchronized void retireIfUnused(ActiveGroup group) {
        if (!sessions.containsKey(group.id) && group.partitions().isEmpty()) {
            groups.remove(group.id, group);
            group.close();
        }
    }

    synchronized int count() {
        return count;
    }

    Collection<ActiveGroup> groups() {
        return groups.values();
    }

    synchronized void close() {
        closed = true;
        groups.values().forEach(ActiveGroup::close);
    }
}
