package io.millrace.broker.handler;

import io.millrace.broker.request.Call;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.resource.ResourceType;

/** Authorizes access to configurations. Topics and groups have their own ACLs; the rest needs cluster permissions. */
final class ConfigRight {

    private ConfigRight() {
    }

    /** @throws org.apache.kafka.common.errors.ApiException if the operation is denied */
    static void check(Call call, AclOperation wish, byte type, String name) {
        switch (ConfigResource.Type.forId(type)) {
            case TOPIC -> call.check(wish, ResourceType.TOPIC, name);
            case GROUP -> call.check(wish, ResourceType.GROUP, name);
            case BROKER, BROKER_LOGGER, CLIENT_METRICS, UNKNOWN -> call.checkCluster(wish);
        }
    }
}
