package io.millrace.broker.access;

import io.millrace.broker.metadata.ClusterImage;
import java.util.EnumSet;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;

/** Authorizes operations by the ACLs in the cluster metadata and the node's settings. Thread-safe; never blocks. */
public final class Authorizer {

    /** The kind of metadata value that holds ACLs. Each ACL is encoded in the name and has an empty value. */
    public static final String KIND = "access-rule";
    /** Principal types of connectors and jobs. They may work with records unless an ACL denies it. */
    private static final Set<String> WORKERS = Set.of("Connector", "Job");
    private static final Set<AclOperation> OF_WORKERS_IN_CLUSTER = EnumSet.of(AclOperation.CREATE, AclOperation.DESCRIBE, AclOperation.DESCRIBE_CONFIGS,
            AclOperation.IDEMPOTENT_WRITE);
    /** Principal type of the platform's own clients, such as those that store connector state. */
    private static final String PLATFORM = "Platform";

    private record Known(ClusterImage image, Set<String> texts, AccessRules rules) {
    }

    private final Supplier<ClusterImage> image;
    private final Set<String> superUsers;
    private final boolean allowsWithoutRules;
    private volatile Known known = new Known(null, Set.of(), AccessRules.NONE);

    /**
     * @param superUsers principals that may do everything, such as {@code User:admin}
     * @param allowsWithoutRules {@code allow.everyone.if.no.acl.found}
     */
    public Authorizer(Supplier<ClusterImage> image, Set<String> superUsers, boolean allowsWithoutRules) {
        this.image = image;
        this.superUsers = Set.copyOf(superUsers);
        this.allowsWithoutRules = allowsWithoutRules;
    }

    /** Returns the current ACLs. */
    public AccessRules rules() {
        ClusterImage now = image.get();
        Known last = known;
        if (last.image != now) {
            Set<String> texts = now.values().of(KIND).keySet();
            last = new Known(now, texts, texts.equals(last.texts) ? last.rules : new AccessRules(texts.stream().map(RuleText::read).toList()));
            known = last;
        }
        return last.rules;
    }

    boolean allows(Caller caller, AclOperation wish, ResourceType type, String name) {
        if (isFree(caller)) {
            return true;
        }
        boolean allowed = allowsByRules(caller, wish, type, name);
        if (!allowed || !PlatformTopicRights.protects(type, name) || isWork(caller, wish, type)) {
            return allowed;
        }
        return rules().allowsByResource(caller.name(), caller.host(), wish, type, name)
                || allowsByRules(caller, PlatformTopicRights.onCluster(wish, name), ResourceType.CLUSTER, Caller.CLUSTER);
    }

    /**
     * Whether an ACL grants the operation to exactly this principal. Defaults, {@code User:*} and super users do not
     * count.
     */
    public boolean grantsByName(String principal, String host, AclOperation wish, ResourceType type, String name) {
        AccessRules rules = rules();
        return rules.allowsByPrincipal(principal, host, wish, type, name)
                && rules.decide(principal, host, wish, type, name) == AccessRules.Verdict.ALLOWED;
    }

    /** {@code allow.everyone.if.no.acl.found}. */
    boolean allowsWithoutRules() {
        return allowsWithoutRules;
    }

    private boolean allowsByRules(Caller caller, AclOperation wish, ResourceType type, String name) {
        return switch (rules().decide(caller.name(), caller.host(), wish, type, name)) {
            case ALLOWED -> true;
            case DENIED -> false;
            case UNMENTIONED -> isWork(caller, wish, type);
            case NO_RULES -> allowsWithoutRules || isWork(caller, wish, type);
        };
    }

    boolean allowsAny(Caller caller, AclOperation wish, ResourceType type) {
        return allows(caller, wish, type, "any") || rules().allowsAny(caller.name(), caller.host(), wish, type);
    }

    private boolean isFree(Caller caller) {
        return caller.principal().getPrincipalType().equals(PLATFORM) || superUsers.contains(caller.name());
    }

    private static boolean isWork(Caller caller, AclOperation wish, ResourceType type) {
        return WORKERS.contains(caller.principal().getPrincipalType()) && (type == ResourceType.CLUSTER ? OF_WORKERS_IN_CLUSTER.contains(wish)
                : type == ResourceType.TOPIC || type == ResourceType.GROUP || type == ResourceType.TRANSACTIONAL_ID);
    }
}
