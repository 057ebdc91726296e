package io.millrace.remote.group;

import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ClassicGroupDescription;
import org.apache.kafka.clients.admin.MemberDescription;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Looks up the members that are already in the group. */
final class GroupInspector {

    private static final Logger LOG = LoggerFactory.getLogger(GroupInspector.class);
    private static final int TIMEOUT_SECONDS = 10;

    private GroupInspector() {}

    /** Returns member ids left by an earlier process of this node. The group would wait for their session timeout. */
    static List<String> staleMemberIds(Admin admin, String group, String clientId) {
        try {
            return describe(admin, group).members().stream()
                    .filter(member -> member.clientId().equals(clientId))
                    .map(MemberDescription::consumerId)
                    .toList();
        } catch (ExecutionException | TimeoutException e) {
            LOG.debug("cannot list the members of group {}", group, e);
            return List.of();
        }
    }

    /** Returns an error message that names the members of a group that uses another protocol. */
    static String describeConflict(Admin admin, String group) {
        String memberList = "";
        try {
            ClassicGroupDescription description = describe(admin, group);
            memberList = ": "
                    + description.members().stream()
                            .map(member ->
                                    member.clientId() + " at " + member.host().replaceFirst("^/", ""))
                            .sorted()
                            .collect(Collectors.joining(", "));
            if (!description.protocol().equals(Coordinator.TYPE)) {
                return "group " + group + " is in use by consumers" + memberList + "; give this node another group.id";
            }
        } catch (ExecutionException | TimeoutException e) {
            LOG.debug("cannot list the members of group {}", group, e);
        }
        return "a Kafka Connect worker runs in group " + group + memberList
                + "; stop it, or give this node another group.id";
    }

    private static ClassicGroupDescription describe(Admin admin, String group)
            throws ExecutionException, TimeoutException {
        try {
            return admin.describeClassicGroups(List.of(group))
                    .describedGroups()
                    .get(group)
                    .get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new TimeoutException("interrupted");
        }
    }
}
