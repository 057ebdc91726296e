package io.millrace.groups;

import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.ListConfigResourcesOptions;
import org.apache.kafka.clients.admin.RemoveMembersFromConsumerGroupOptions;
import org.apache.kafka.clients.admin.ShareGroupDescription;
import org.apache.kafka.clients.admin.StreamsGroupDescription;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.requests.ShareGroupHeartbeatRequest;
import org.apache.kafka.common.requests.StreamsGroupHeartbeatRequest;

/** Removes what a test has left in a cluster, so that the next test finds it as if new. */
final class Cleanup {

    private static final int LEAVE_EPOCH = -1;

    private final ExternalCluster cluster;
    private final Admin admin;

    private Cleanup(ExternalCluster cluster, Admin admin) {
        this.cluster = cluster;
        this.admin = admin;
    }

    /** @return false if something remains */
    static boolean run(ExternalCluster cluster) {
        try (Admin admin =
                Admin.create(Map.of("bootstrap.servers", cluster.bootstrapServers(), "retry.backoff.ms", "20"))) {
            Cleanup cleanup = new Cleanup(cluster, admin);
            cleanup.deleteGroups();
            cleanup.resetGroupSettings();
            cleanup.deleteTopics();
            return true;
        } catch (ExecutionException | InterruptedException | RuntimeException e) {
            System.err.println("the cluster is not reused: " + e);
            return false;
        }
    }

    private void deleteGroups() throws ExecutionException, InterruptedException {
        for (GroupListing group : admin.listGroups().all().get()) {
            if (group.groupState().orElse(null) != org.apache.kafka.common.GroupState.EMPTY) {
                removeMembers(group.groupId(), group.type().orElseThrow());
            }
            admin.deleteConsumerGroups(List.of(group.groupId())).all().get();
        }
    }

    private void removeMembers(String id, GroupType type) throws ExecutionException, InterruptedException {
        switch (type) {
            case SHARE -> {
                ShareGroupDescription group =
                        admin.describeShareGroups(List.of(id)).all().get().get(id);
                group.members()
                        .forEach(member -> ExternalCluster.call(
                                group.coordinator().port(),
                                new ShareGroupHeartbeatRequest.Builder(new ShareGroupHeartbeatRequestData()
                                                .setGroupId(id)
                                                .setMemberId(member.consumerId())
                                                .setMemberEpoch(LEAVE_EPOCH))
                                        .build()));
            }
            case STREAMS -> {
                StreamsGroupDescription group =
                        admin.describeStreamsGroups(List.of(id)).all().get().get(id);
                group.members()
                        .forEach(member -> ExternalCluster.call(
                                group.coordinator().port(),
                                new StreamsGroupHeartbeatRequest.Builder(new StreamsGroupHeartbeatRequestData()
                                                .setGroupId(id)
                                                .setMemberId(member.memberId())
                                                .setMemberEpoch(LEAVE_EPOCH))
                                        .build()));
            }
            default ->
                admin.removeMembersFromConsumerGroup(id, new RemoveMembersFromConsumerGroupOptions())
                        .all()
                        .get();
        }
    }

    private void resetGroupSettings() throws ExecutionException, InterruptedException {
        Collection<ConfigResource> groups = admin.listConfigResources(
                        Set.of(ConfigResource.Type.GROUP), new ListConfigResourcesOptions())
                .all()
                .get();
        for (Map.Entry<ConfigResource, Config> group :
                admin.describeConfigs(groups).all().get().entrySet()) {
            List<AlterConfigOp> deletions = group.getValue().entries().stream()
                    .filter(entry -> entry.source() == ConfigEntry.ConfigSource.DYNAMIC_GROUP_CONFIG)
                    .map(entry -> new AlterConfigOp(entry, AlterConfigOp.OpType.DELETE))
                    .toList();
            admin.incrementalAlterConfigs(Map.of(group.getKey(), deletions))
                    .all()
                    .get();
        }
    }

    private void deleteTopics() throws ExecutionException, InterruptedException {
        Set<String> topics = new HashSet<>(admin.listTopics().names().get());
        topics.removeAll(cluster.initialTopics());
        admin.deleteTopics(topics).all().get();
        for (NodeProcess node : cluster.nodes()) {
            for (int attempt = 0;
                    ExternalCluster.metadata(node).topics().stream().anyMatch(topic -> topics.contains(topic.name()));
                    attempt++) {
                if (attempt == 100) {
                    throw new IllegalStateException("node " + node.id() + " still has one of " + topics);
                }
                Thread.sleep(Duration.ofMillis(50));
            }
        }
    }
}
