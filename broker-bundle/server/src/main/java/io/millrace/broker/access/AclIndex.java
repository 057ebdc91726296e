package io.millrace.broker.access;

import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/** ACLs indexed by resource, with the semantics of Kafka's StandardAuthorizer. Immutable. */
public final class AclIndex {

    /** The result of matching the ACLs against one operation. */
    public enum Verdict {
        ALLOWED,
        /** A DENY ACL matches. It overrides any ALLOW ACL. */
        DENIED,
        /** The resource has ACLs, but none matches. */
        NO_MATCH,
        /** The resource has no ACLs. */
        NO_ACLS
    }

    public static final AclIndex NONE = new AclIndex(List.of());
    private static final String ANY = "*";
    private static final String WILDCARD_PRINCIPAL = "User:*";
    private static final Set<AclOperation> IMPLIES_DESCRIBE = EnumSet.of(
            AclOperation.DESCRIBE, AclOperation.READ, AclOperation.WRITE, AclOperation.DELETE, AclOperation.ALTER);
    private static final Set<AclOperation> IMPLIES_DESCRIBE_CONFIGS =
            EnumSet.of(AclOperation.DESCRIBE_CONFIGS, AclOperation.ALTER_CONFIGS);

    /** The ACLs of one resource type, by literal name and by prefix. */
    private record TypeIndex(
            Map<String, List<AccessControlEntry>> literal,
            Map<String, List<AccessControlEntry>> prefixed,
            TreeSet<Integer> prefixLengths) {

        TypeIndex() {
            this(new HashMap<>(), new HashMap<>(), new TreeSet<>());
        }

        void add(AclBinding acl) {
            boolean isPrefix = acl.pattern().patternType() == PatternType.PREFIXED;
            (isPrefix ? prefixed : literal)
                    .computeIfAbsent(acl.pattern().name(), _ -> new ArrayList<>())
                    .add(acl.entry());
            if (isPrefix) {
                prefixLengths.add(acl.pattern().name().length());
            }
        }

        List<List<AccessControlEntry>> matching(String name) {
            List<List<AccessControlEntry>> found = new ArrayList<>();
            found.add(literal.getOrDefault(name, List.of()));
            if (!name.equals(ANY)) {
                found.add(literal.getOrDefault(ANY, List.of()));
            }
            for (int length : prefixLengths.headSet(name.length(), true)) {
                found.add(prefixed.getOrDefault(name.substring(0, length), List.of()));
            }
            return found;
        }
    }

    private final List<AclBinding> all;
    private final Map<ResourceType, TypeIndex> byType = new EnumMap<>(ResourceType.class);
    private final Set<String> limitedByHost = new HashSet<>();

    public AclIndex(Collection<AclBinding> acls) {
        this.all = List.copyOf(acls);
        all.forEach(acl -> byType.computeIfAbsent(acl.pattern().resourceType(), _ -> new TypeIndex())
                .add(acl));
        all.stream()
                .map(AclBinding::entry)
                .filter(acl -> !acl.host().equals(HostPatterns.ANY))
                .forEach(acl -> limitedByHost.add(acl.principal()));
    }

    public List<AclBinding> all() {
        return all;
    }

    /**
     * @param principal the principal, such as {@code User:ann}
     * @param host the client's address
     */
    public Verdict decide(String principal, String host, AclOperation operation, ResourceType type, String name) {
        TypeIndex acls = byType.get(type);
        if (acls == null) {
            return Verdict.NO_ACLS;
        }
        Verdict verdict = Verdict.NO_ACLS;
        for (List<AccessControlEntry> entries : acls.matching(name)) {
            for (AccessControlEntry acl : entries) {
                boolean matches = appliesTo(acl, principal, host) && covers(acl, operation);
                if (matches && acl.permissionType() == AclPermissionType.DENY) {
                    return Verdict.DENIED;
                }
                verdict = matches || verdict == Verdict.ALLOWED ? Verdict.ALLOWED : Verdict.NO_MATCH;
            }
        }
        return verdict;
    }

    private static boolean appliesTo(AccessControlEntry acl, String principal, String host) {
        return (acl.principal().equals(principal) || acl.principal().equals(WILDCARD_PRINCIPAL))
                && HostPatterns.matches(acl.host(), host);
    }

    /** Whether an ACL that names the principal itself, not {@code User:*}, allows the operation. Ignores DENY ACLs. */
    boolean allowsByPrincipal(String principal, String host, AclOperation operation, ResourceType type, String name) {
        TypeIndex acls = byType.get(type);
        return acls != null
                && acls.matching(name).stream()
                        .flatMap(List::stream)
                        .anyMatch(acl -> acl.principal().equals(principal) && allows(acl, principal, host, operation));
    }

    /**
     * Whether an ACL that names the resource itself, not a prefix or {@code *}, allows the operation. Ignores DENY
     * ACLs.
     */
    boolean allowsByResource(String principal, String host, AclOperation operation, ResourceType type, String name) {
        TypeIndex acls = byType.get(type);
        return acls != null
                && acls.literal.getOrDefault(name, List.of()).stream()
                        .anyMatch(acl -> allows(acl, principal, host, operation));
    }

    private static boolean allows(AccessControlEntry acl, String principal, String host, AclOperation operation) {
        return acl.permissionType() == AclPermissionType.ALLOW
                && appliesTo(acl, principal, host)
                && covers(acl, operation);
    }

    /** Whether an ACL that applies to the principal names a host. */
    public boolean dependsOnHost(String principal) {
        return limitedByHost.contains(principal) || limitedByHost.contains(WILDCARD_PRINCIPAL);
    }

    /** An ALLOW ACL implies DESCRIBE or DESCRIBE_CONFIGS as in Kafka. A DENY ACL implies nothing. */
    private static boolean covers(AccessControlEntry acl, AclOperation operation) {
        if (acl.operation() == AclOperation.ALL || acl.operation() == operation) {
            return true;
        }
        return acl.permissionType() == AclPermissionType.ALLOW
                && (operation == AclOperation.DESCRIBE && IMPLIES_DESCRIBE.contains(acl.operation())
                        || operation == AclOperation.DESCRIBE_CONFIGS
                                && IMPLIES_DESCRIBE_CONFIGS.contains(acl.operation()));
    }

    /**
     * Whether the operation may be allowed on some resource of the type: an ALLOW ACL exists that no DENY ACL fully
     * covers.
     */
    public boolean allowsAny(String principal, String host, AclOperation operation, ResourceType type) {
        Set<ResourcePattern> allowed = new HashSet<>();
        Set<ResourcePattern> denied = new HashSet<>();
        for (AclBinding acl : all) {
            boolean matches = acl.pattern().resourceType() == type
                    && appliesTo(acl.entry(), principal, host)
                    && (acl.entry().operation() == operation || acl.entry().operation() == AclOperation.ALL);
            if (matches) {
                (acl.entry().permissionType() == AclPermissionType.DENY ? denied : allowed).add(acl.pattern());
            }
        }
        if (denied.contains(new ResourcePattern(type, ANY, PatternType.LITERAL))) {
            return false;
        }
        return allowed.stream()
                .anyMatch(pattern -> pattern.patternType() == PatternType.LITERAL
                                && pattern.name().equals(ANY)
                        || !isDenied(pattern, denied));
    }

    private static boolean isDenied(ResourcePattern allowed, Set<ResourcePattern> denied) {
        return allowed.patternType() == PatternType.LITERAL && denied.contains(allowed)
                || denied.stream()
                        .anyMatch(pattern -> pattern.patternType() == PatternType.PREFIXED
                                && allowed.name().startsWith(pattern.name()));
    }
}
