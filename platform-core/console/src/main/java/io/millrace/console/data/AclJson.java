package io.millrace.console.data;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.admin.AclNames;
import io.millrace.api.http.HttpError;
import io.millrace.caller.Json;
import java.util.List;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/**
 * An ACL as JSON, with the field names of Confluent's REST API. Every field is required, so that a request never
 * becomes a filter that matches many ACLs.
 */
final class AclJson {

    private AclJson() {}

    static ObjectNode of(AclBinding acl) {
        return Json.object()
                .put("principal", acl.entry().principal())
                .put("host", acl.entry().host())
                .put("permission", acl.entry().permissionType().name())
                .put("operation", acl.entry().operation().name())
                .put("resource_type", acl.pattern().resourceType().name())
                .put("pattern_type", acl.pattern().patternType().name())
                .put("resource_name", acl.pattern().name());
    }

    /** Parses any ACL that a broker may have stored. */
    static AclBinding parse(JsonNode json) {
        Fields.rejectUnknown(
                json, "principal", "host", "permission", "operation", "resource_type", "pattern_type", "resource_name");
        return new AclBinding(
                new ResourcePattern(
                        constant(json, "resource_type", ResourceType.values()),
                        Json.text(json, "resource_name"),
                        constant(json, "pattern_type", PatternType.values())),
                new AccessControlEntry(
                        Json.text(json, "principal"),
                        Json.text(json, "host"),
                        constant(json, "operation", AclOperation.values()),
                        constant(json, "permission", AclPermissionType.values())));
    }

    /** As {@link #parse}, but rejects an ACL that a broker would accept although it can never match a topic. */
    static AclBinding parseNew(JsonNode json) {
        AclBinding acl = parse(json);
        ResourcePattern pattern = acl.pattern();
        boolean isWildcard = pattern.patternType() == PatternType.LITERAL
                && pattern.name().equals(ResourcePattern.WILDCARD_RESOURCE);
        if (pattern.resourceType() == ResourceType.TOPIC && !isWildcard && !AclNames.isTopic(pattern.name())) {
            throw new HttpError(
                    422,
                    "no topic can match '" + pattern.name()
                            + "': use a topic name, a prefix without * with the pattern type Prefixed,"
                            + " or * with the pattern type Literal for all topics");
        }
        return acl;
    }

    private static <T extends Enum<T>> T constant(JsonNode json, String field, T[] constants) {
        String name = Json.text(json, field);
        List<T> valid = AclNames.concrete(constants);
        return valid.stream()
                .filter(constant -> constant.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new HttpError(422, field + " must be one of " + valid + ", not " + name));
    }
}
