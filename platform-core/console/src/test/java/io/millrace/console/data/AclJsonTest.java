package io.millrace.console.data;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.ObjectNode;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Test;

class AclJsonTest {

    private static final AclBinding ACL = new AclBinding(
            new ResourcePattern(ResourceType.TOPIC, "orders", PatternType.PREFIXED),
            new AccessControlEntry("User:CN=ann,O=Shop", "*", AclOperation.DESCRIBE_CONFIGS, AclPermissionType.DENY));

    @Test
    void aListedAclIsAFilterThatMatchesOnlyItself() {
        AclBinding parsed = AclJson.parse(AclJson.of(ACL));
        assertThat(parsed).isEqualTo(ACL);
        assertThat(parsed.toFilter().matchesAtMostOne()).isTrue();
    }

    @Test
    void wildcardFiltersAreRejectedByFieldName() {
        AclJson.of(ACL).fieldNames().forEachRemaining(field -> {
            ObjectNode without = AclJson.of(ACL).without(field);
            assertThatThrownBy(() -> AclJson.parse(without)).hasMessageContaining(field);
        });
        assertThatThrownBy(() -> AclJson.parse(AclJson.of(ACL).put("operation", "ANY")))
                .hasMessageContaining("operation must be one of");
        assertThatThrownBy(() -> AclJson.parse(AclJson.of(ACL).put("pattern_type", "MATCH")))
                .hasMessageContaining("pattern_type must be one of");
        assertThatThrownBy(() -> AclJson.parse(AclJson.of(ACL).put("hosts", "a")))
                .hasMessageContaining("unknown field hosts");
    }

    @Test
    void anAclThatNoTopicCanMatchIsNotCreatedButCanBeDeleted() {
        for (String name : new String[] {"orders*", "a,b", "*"}) {
            ObjectNode json = AclJson.of(ACL).put("resource_name", name);
            assertThatThrownBy(() -> AclJson.parseNew(json)).hasMessageContaining("no topic can match");
            assertThat(AclJson.parse(json).pattern().name()).isEqualTo(name);
        }
        assertThat(AclJson.parseNew(AclJson.of(ACL).put("resource_name", "*").put("pattern_type", "LITERAL"))
                        .pattern()
                        .name())
                .isEqualTo("*");
    }
}
