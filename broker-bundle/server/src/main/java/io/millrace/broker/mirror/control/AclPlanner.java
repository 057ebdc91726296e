package io.millrace.broker.mirror.control;

import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Decides which of the source's ACLs this cluster has. It removes only ACLs that the mirror has added. Pure.
 *
 * @param mirrored the topics that follow their source
 * @param promoted those that did
 */
record AclPlanner(MirrorConfig config, Set<String> mirrored, Set<String> promoted) {

    record Plan(Set<AclBinding> add, Set<AclBinding> remove) {}

    /** @param copied the ACLs that the mirror has added */
    Plan plan(Collection<AclBinding> source, Set<AclBinding> local, Set<AclBinding> copied, Findings findings) {
        Set<AclBinding> add = new HashSet<>();
        for (AclBinding acl : source) {
            if (isFollowed(acl, findings) && !local.contains(acl)) {
                add.add(acl);
            }
        }
        Set<AclBinding> remove = new HashSet<>(copied);
        remove.removeAll(new HashSet<>(source));
        // Clients that have moved here must keep their rights when the source is tidied up.
        if (remove.removeIf(acl -> acl.pattern().resourceType() == ResourceType.TOPIC
                ? coversAny(acl.pattern(), promoted)
                : !promoted.isEmpty())) {
            findings.notes().add("ACLs that the source has removed stay here, because promoted topics may need them");
        }
        return new Plan(add, remove);
    }

    private boolean isFollowed(AclBinding acl, Findings findings) {
        ResourcePattern pattern = acl.pattern();
        return switch (pattern.resourceType()) {
            case TOPIC -> coversAny(pattern, mirrored);
            case GROUP -> !isSingle(pattern) || config.selectsGroup(pattern.name());
            case TRANSACTIONAL_ID -> true;
            default -> {
                boolean isForClients = acl.entry().operation() == AclOperation.IDEMPOTENT_WRITE;
                if (!isForClients) {
                    findings.notes()
                            .add("the ACLs of " + acl.entry().principal() + " on the cluster itself are not copied");
                }
                yield isForClients;
            }
        };
    }

    private static boolean isSingle(ResourcePattern pattern) {
        return pattern.patternType() == PatternType.LITERAL
                && !pattern.name().equals(ResourcePattern.WILDCARD_RESOURCE);
    }

    private static boolean coversAny(ResourcePattern pattern, Set<String> topics) {
        return isSingle(pattern)
                ? topics.contains(pattern.name())
                : topics.stream()
                        .anyMatch(topic ->
                                pattern.patternType() == PatternType.LITERAL || topic.startsWith(pattern.name()));
    }
}
