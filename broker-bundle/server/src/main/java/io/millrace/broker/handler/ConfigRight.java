package io.millrace.broker.handler;

import io.millrace.broker.request.Call;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.resource.ResourceType;

/** Who may see and change configuration: topics and groups have rules of their own, the rest is the cluster's. */
final class ConfigRight {

    private ConfigRight() {
    }

    /** @throws org.apache.kafka.common.errors.ApiException unless the client may do that */
    static void check(Call call, AclOperation wish, byte type, String name) {
        switch (ConfigResource.Type.forId(type)) {
            case TOPIC -> call.check(wish, ResourceType.TOPIC, name);
            case GROUP -> call.check(wish, ResourceType.GROUP, name);
            case BROKER, BROKER_LOGGER, CLIENT_METRICS, UNKNOWN -> call.checkCluster(wish);
        }
    }
}
