package io.millrace.broker.group;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.utils.Utils;

/**
 * Members of groups that are in the node's process: they have their partitions from the beginning, and neither join, sync nor send heartbeats. No
 * log tells of them, so they are still there when a shard reads its own again. Thread-safe; a group's are changed under the lock of its shard.
 */
final class LocalMembers {

    private static final String PROTOCOL = "local";

    private final Map<String, List<Member>> byGroup = new ConcurrentHashMap<>();

    /** @param partitions how many of which topics */
    static Member reading(Member.Identity identity, Map<String, Integer> partitions) {
        List<TopicPartition> all = new ArrayList<>();
        partitions.forEach((topic, count) -> IntStream.range(0, count).forEach(index -> all.add(new TopicPartition(topic, index))));
        ByteBuffer subscription = ConsumerProtocol.serializeSubscription(new ConsumerPartitionAssignor.Subscription(List.copyOf(partitions.keySet())));
        Member member = new Member(identity, Map.of(PROTOCOL, Utils.toArray(subscription)));
        member.assign(Utils.toArray(ConsumerProtocol.serializeAssignment(new ConsumerPartitionAssignor.Assignment(all))));
        return member;
    }

    /** As a consumer says it. */
    static byte[] subscription(Member member) {
        return member.metadata(PROTOCOL);
    }

    List<Member> of(String group) {
        return byGroup.getOrDefault(group, List.of());
    }

    /** What those of a group read. */
    Subscription subscription(String group) {
        return Subscription.of(of(group), PROTOCOL);
    }

    void add(String group, Member member) {
        byGroup.merge(group, List.of(member), (earlier, added) -> {
            List<Member> both = new ArrayList<>(earlier);
            both.addAll(added);
            return List.copyOf(both);
        });
    }

    /** @return whether it was there */
    boolean remove(String group, Member member) {
        boolean was = of(group).contains(member);
        byGroup.computeIfPresent(group, (_, all) -> {
            List<Member> rest = all.stream().filter(other -> other != member).toList();
            return rest.isEmpty() ? null : rest;
        });
        return was;
    }
}
