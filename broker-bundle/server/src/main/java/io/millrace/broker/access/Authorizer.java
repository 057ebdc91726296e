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

    private static final Set<AclOperation> WORKER_CLUSTER_OPERATIONS = EnumSet.of(
            AclOperation.CREATE, AclOperation.DESCRIBE, AclOperation.DESCRIBE_CONFIGS, AclOperation.IDEMPOTENT_WRITE);
    /** Principal type of the platform's own clients, such as those that store connector state. */
    private static final String PLATFORM = "Platform";

    private record Cached(ClusterImage image, Set<String> encoded, AclIndex acls) {}

    private final Supplier<ClusterImage> image;
    private final Set<String> superUsers;
    private final boolean allowsIfNoAcl;
    private volatile Cached cached = new Cached(null, Set.of(), AclIndex.NONE);

    /**
     * @param superUsers principals that may do everything, such as {@code User:admin}
     * @param allowsIfNoAcl {@code allow.everyone.if.no.acl.found}
     */
    public Authorizer(Supplier<ClusterImage> image, Set<String> superUsers, boolean allowsIfNoAcl) {
        this.image = image;
        this.superUsers = Set.copyOf(superUsers);
        this.allowsIfNoAcl = allowsIfNoAcl;
    }

    /** Returns the current ACLs. */
    public AclIndex acls() {
        ClusterImage current = image.get();
        Cached last = cached;
        if (last.image != current) {
            Set<String> encoded = current.values().of(KIND).keySet();
            last = new Cached(
                    current,
                    encoded,
                    encoded.equals(last.encoded)
                            ? last.acls
                            : new AclIndex(
                                    encoded.stream().map(AclCodec::decode).toList()));
            cached = last;
        }
        return last.acls;
    }

    boolean allows(Caller caller, AclOperation operation, ResourceType type, String name) {
        if (isSuperUser(caller)) {
            return true;
        }
        boolean allowed = allowsByAcls(caller, operation, type, name);
        if (!allowed || !PlatformTopicPermissions.protects(type, name) || isWorkerDefault(caller, operation, type)) {
            return allowed;
        }
        return acls().allowsByResource(caller.name(), caller.host(), operation, type, name)
                || allowsByAcls(
                        caller,
                        PlatformTopicPermissions.requiredClusterOperation(operation, name),
                        ResourceType.CLUSTER,
                        Caller.CLUSTER);
    }

    /**
     * Whether an ACL grants the operation to exactly this principal. Defaults, {@code User:*} and super users do not
     * count.
     */
    public boolean grantsByName(String principal, String host, AclOperation operation, ResourceType type, String name) {
        AclIndex acls = acls();
        return acls.allowsByPrincipal(principal, host, operation, type, name)
                && acls.decide(principal, host, operation, type, name) == AclIndex.Verdict.ALLOWED;
    }

    /** {@code allow.everyone.if.no.acl.found}. */
    boolean allowsIfNoAcl() {
        return allowsIfNoAcl;
    }

    private boolean allowsByAcls(Caller caller, AclOperation operation, ResourceType type, String name) {
        return switch (acls().decide(caller.name(), caller.host(), operation, type, name)) {
            case ALLOWED -> true;
            case DENIED -> false;
            case NO_MATCH -> isWorkerDefault(caller, operation, type);
            case NO_ACLS -> allowsIfNoAcl || isWorkerDefault(caller, operation, type);
        };
    }

    boolean allowsAny(Caller caller, AclOperation operation, ResourceType type) {
        return allows(caller, operation, type, "any")
                || acls().allowsAny(caller.name(), caller.host(), operation, type);
    }

    private boolean isSuperUser(Caller caller) {
        return caller.principal().getPrincipalType().equals(PLATFORM) || superUsers.contains(caller.name());
    }

    private static boolean isWorkerDefault(Caller caller, AclOperation operation, ResourceType type) {
        return WORKERS.contains(caller.principal().getPrincipalType())
                && (type == ResourceType.CLUSTER
                        ? WORKER_CLUSTER_OPERATIONS.contains(operation)
                        : type == ResourceType.TOPIC
                                || type == ResourceType.GROUP
                                || type == ResourceType.TRANSACTIONAL_ID);
    }
}
