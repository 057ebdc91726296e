package io.millrace.connect.herder;

import java.util.List;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.MemberToRemove;
import org.apache.kafka.clients.admin.RemoveMembersFromConsumerGroupOptions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A sink task is a static member of its group. If it stops while it joins, it has no member id to leave with, and would
 * block changes of the offsets until its session ends.
 */
final class AbandonedMembers {

    private static final Logger LOG = LoggerFactory.getLogger(AbandonedMembers.class);

    private AbandonedMembers() {}

    /** Removes the members of a stopped connector's tasks that have no partitions. Any other member still blocks. */
    static void remove(Admin admin, String group) throws InterruptedException {
        try {
            List<MemberToRemove> abandoned =
                    admin.describeConsumerGroups(List.of(group)).all().get().get(group).members().stream()
                            .filter(member ->
                                    member.assignment().topicPartitions().isEmpty())
                            .flatMap(member -> member.groupInstanceId().stream())
                            .filter(instance -> instance.startsWith("connect-"))
                            .map(MemberToRemove::new)
                            .toList();
            if (!abandoned.isEmpty()) {
                admin.removeMembersFromConsumerGroup(group, new RemoveMembersFromConsumerGroupOptions(abandoned))
                        .all()
                        .get();
            }
        } catch (ExecutionException e) {
            // The group may not exist. If members remain, the change of the offsets reports that.
            LOG.debug("cannot remove the abandoned members of group {}", group, e);
        }
    }
}
