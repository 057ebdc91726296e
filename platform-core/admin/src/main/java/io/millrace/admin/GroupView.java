package io.millrace.admin;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.admin.MemberDescription;
import org.apache.kafka.clients.admin.ShareGroupDescription;
import org.apache.kafka.clients.admin.ShareMemberDescription;
import org.apache.kafka.clients.admin.StreamsGroupDescription;
import org.apache.kafka.clients.admin.StreamsGroupMemberDescription;
import org.apache.kafka.clients.admin.StreamsGroupSubtopologyDescription;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;

/** The state and members of a group of any type, from the descriptions that the Admin API has for each. */
public record GroupView(GroupType type, GroupState state, String assignor, List<Member> members) {

    /**
     * @param instanceId null unless it is a static member of a classic or consumer group
     * @param partitions for a streams group, the input partitions of its active tasks
     */
    public record Member(String id, String instanceId, String clientId, String host, Set<TopicPartition> partitions) {

        static Member of(MemberDescription member) {
            return new Member(
                    member.consumerId(),
                    member.groupInstanceId().orElse(null),
                    member.clientId(),
                    member.host(),
                    member.assignment().topicPartitions());
        }

        static Member of(ShareMemberDescription member) {
            return new Member(
                    member.consumerId(),
                    null,
                    member.clientId(),
                    member.host(),
                    member.assignment().topicPartitions());
        }

        static Member of(StreamsGroupMemberDescription member, StreamsGroupDescription group) {
            Set<TopicPartition> partitions = new HashSet<>();
            for (StreamsGroupSubtopologyDescription subtopology : group.subtopologies()) {
                List<String> topics = new ArrayList<>(subtopology.sourceTopics());
                topics.addAll(subtopology.repartitionSourceTopics().keySet());
                member.assignment().activeTasks().stream()
                        .filter(tasks -> tasks.subtopologyId().equals(subtopology.subtopologyId()))
                        .flatMap(tasks -> tasks.partitions().stream())
                        .forEach(index -> topics.forEach(topic -> partitions.add(new TopicPartition(topic, index))));
            }
            return new Member(member.memberId(), null, member.clientId(), member.clientHost(), partitions);
        }
    }

    public static GroupView of(ConsumerGroupDescription group) {
        return new GroupView(
                group.type(),
                group.groupState(),
                group.partitionAssignor(),
                group.members().stream().map(Member::of).toList());
    }

    static GroupView of(ShareGroupDescription group) {
        return new GroupView(
                GroupType.SHARE,
                group.groupState(),
                "",
                group.members().stream().map(Member::of).toList());
    }

    static GroupView of(StreamsGroupDescription group) {
        return new GroupView(
                GroupType.STREAMS,
                group.groupState(),
                "",
                group.members().stream().map(member -> Member.of(member, group)).toList());
    }

    /** Returns the members that each partition is assigned to. Only a share group has more than one. */
    public Map<TopicPartition, List<Member>> owners() {
        Map<TopicPartition, List<Member>> owners = new HashMap<>();
        members.forEach(member -> member.partitions()
                .forEach(partition -> owners.computeIfAbsent(partition, _ -> new ArrayList<>())
                        .add(member)));
        return owners;
    }
}
