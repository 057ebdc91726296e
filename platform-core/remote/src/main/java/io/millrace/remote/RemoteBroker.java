package io.millrace.remote;

import io.millrace.api.broker.Broker;
import io.millrace.api.broker.GroupMember;
import io.millrace.api.broker.PlatformTopics;
import io.millrace.remote.group.Group;
import io.millrace.remote.settings.ClusterSettings;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/** Presents the external Kafka cluster as the platform's broker. */
record RemoteBroker(ClusterSettings cluster, String clusterId, Group group, Set<String> platformTopics)
        implements Broker, PlatformTopics {

    @Override
    public String bootstrapServers() {
        return cluster.bootstrap();
    }

    @Override
    public Map<String, String> clientSettings(String principal) {
        Map<String, String> settings = new HashMap<>(cluster.clients());
        settings.put("bootstrap.servers", bootstrapServers());
        return settings;
    }

    @Override
    public boolean isForeign() {
        return true;
    }

    @Override
    public String advertised() {
        return cluster.bootstrap();
    }

    @Override
    public int nodeId() {
        return group.self();
    }

    /** Does nothing: membership on an external cluster needs a session, so the group looks empty between commits. */
    @Override
    public GroupMember join(String job, String clientId, Map<String, Integer> partitions) {
        return () -> {};
    }
}
