package io.millrace.broker.mirror.control;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Test;

class AclPlannerTest {

    private static final MirrorConfig CONFIG = new MirrorConfig(Map.of("exclude.groups", "test"), "_schemas");
    private static final AclBinding ORDERS = acl(ResourceType.TOPIC, "orders", PatternType.LITERAL);
    private static final AclBinding PREFIX = acl(ResourceType.TOPIC, "pay", PatternType.PREFIXED);
    private static final AclBinding GROUP = acl(ResourceType.GROUP, "billing", PatternType.LITERAL);

    private final Findings findings = new Findings();

    private static AclBinding acl(ResourceType type, String name, PatternType pattern) {
        return new AclBinding(
                new ResourcePattern(type, name, pattern),
                new AccessControlEntry("User:ann", "*", AclOperation.ALL, AclPermissionType.ALLOW));
    }

    @Test
    void onlyTheAclsOfWhatIsMirroredFollow() {
        List<AclBinding> source = List.of(
                ORDERS,
                PREFIX,
                GROUP,
                acl(ResourceType.TOPIC, "other", PatternType.PREFIXED),
                acl(ResourceType.GROUP, "test", PatternType.LITERAL),
                acl(ResourceType.CLUSTER, "kafka-cluster", PatternType.LITERAL));
        assertThat(new AclPlanner(CONFIG, Set.of("orders", "payments"), Set.of())
                        .plan(source, Set.of(GROUP), Set.of(), findings))
                .isEqualTo(new AclPlanner.Plan(Set.of(ORDERS, PREFIX), Set.of()));
        assertThat(findings.notes()).containsExactly("the ACLs of User:ann on the cluster itself are not copied");
    }

    @Test
    void aRevocationRemovesOnlyCopiesThatNoPromotedTopicMayNeed() {
        Set<AclBinding> all = Set.of(ORDERS, PREFIX, GROUP);
        assertThat(new AclPlanner(CONFIG, Set.of("orders", "payments"), Set.of())
                        .plan(List.of(), all, Set.of(PREFIX, GROUP), findings)
                        .remove())
                .containsExactlyInAnyOrder(PREFIX, GROUP);
        assertThat(new AclPlanner(CONFIG, Set.of("orders"), Set.of("payments"))
                        .plan(List.of(), all, all, findings)
                        .remove())
                .containsExactly(ORDERS);
    }
}
