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
final class FormerMember {

    private static final Logger LOG = LoggerFactory.getLogger(FormerMember.class);
    private static final int LIMIT_SECONDS = 10;

    private FormerMember() {}

    /** Returns member ids left by an earlier process of this node. The group would wait for their session timeout. */
    static List<String> of(Admin admin, String group, String clientId) {
        try {
            return describe(admin, group).members().stream().filter(member -> member.clientId().equals(clientId)).map(MemberDescription::consumerId).toList();
        } catch (ExecutionException | TimeoutException e) {
            LOG.debug("cannot list the members of group {}", group, e);
            return List.of();
        }
    }

    /** Returns an error message that names the members of a group that uses another protocol. */
    static String strangers(Admin admin, String group) {
        String who = "";
        try {
            ClassicGroupDescription found = describe(admin, group);
            who = ": " + found.members().stream().map(member -> member.clientId() + " at " + member.host().replaceFirst("^/", "")).sorted().collect(Collectors.joining(", "));
            if (!found.protocol().equals(Coordinator.TYPE)) {
                return "group " + group + " is in use by consumers" + who + "; give this node another group.id";
            }
        } catch (ExecutionException | TimeoutException e) {
            LOG.debug("cannot list the members of group {}", group, e);
        }
        return "a Kafka Connect worker runs in group " + group + who + "; stop it, or give this node another group.id";
    }

    private static ClassicGroupDescription describe(Admin admin, String group) throws ExecutionException, TimeoutException {
        try {
            return admin.describeClassicGroups(List.of(group)).describedGroups().get(group).get(LIMIT_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new TimeoutException("interrupted");
        }
    }
}
