package io.millrace.broker.handler;

import io.millrace.broker.request.Call;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.resource.ResourceType;

/** Authorizes access to configurations. Topics and groups have their own ACLs; the rest needs cluster permissions. */
final class ConfigAuthorization {

    private ConfigAuthorization() {}

    /** @throws org.apache.kafka.common.errors.ApiException if the operation is denied */
    static void check(Call call, AclOperation operation, byte type, String name) {
        switch (ConfigResource.Type.forId(type)) {
            case TOPIC -> call.check(operation, ResourceType.TOPIC, name);
            case GROUP -> call.check(operation, ResourceType.GROUP, name);
            case BROKER, BROKER_LOGGER, CLIENT_METRICS, UNKNOWN -> call.checkCluster(operation);
        }
    }
}
