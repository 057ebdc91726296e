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
public final class AccessRules {

    /** The result of matching the ACLs against one operation. */
    public enum Verdict {
        ALLOWED,
        /** A DENY ACL matches. It overrides any ALLOW ACL. */
        DENIED,
        /** The resource has ACLs, but none matches. */
        UNMENTIONED,
        /** The resource has no ACLs. */
        NO_RULES
    }

    public static final AccessRules NONE = new AccessRules(List.of());
    private static final String ANY = "*";
    private static final String ANYBODY = "User:*";
    private static final Set<AclOperation> LET_DESCRIBE = EnumSet.of(AclOperation.DESCRIBE, AclOperation.READ, AclOperation.WRITE, AclOperation.DELETE,
            AclOperation.ALTER);
    private static final Set<AclOperation> LET_DESCRIBE_CONFIGS = EnumSet.of(AclOperation.DESCRIBE_CONFIGS, AclOperation.ALTER_CONFIGS);

    /** The ACLs of one resource type, by literal name and by prefix. */
    private record OfType(Map<String, List<AccessControlEntry>> literal, Map<String, List<AccessControlEntry>> prefixed, TreeSet<Integer> prefixLengths) {

        OfType() {
            this(new HashMap<>(), new HashMap<>(), new TreeSet<>());
        }

        void add(AclBinding rule) {
            boolean isPrefix = rule.pattern().patternType() == PatternType.PREFIXED;
            (isPrefix ? prefixed : literal).computeIfAbsent(rule.pattern().name(), _ -> new ArrayList<>()).add(rule.entry());
            if (isPrefix) {
                prefixLengths.add(rule.pattern().name().length());
            }
        }

        List<List<AccessControlEntry>> about(String name) {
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
    private final Map<ResourceType, OfType> byType = new EnumMap<>(ResourceType.class);
    private final Set<String> limitedByHost = new HashSet<>();

    public AccessRules(Collection<AclBinding> rules) {
        this.all = List.copyOf(rules);
        all.forEach(rule -> byType.computeIfAbsent(rule.pattern().resourceType(), _ -> new OfType()).add(rule));
        all.stream().map(AclBinding::entry).filter(rule -> !rule.host().equals(HostPatterns.ANY))
                .forEach(rule -> limitedByHost.add(rule.principal()));
    }

    public List<AclBinding> all() {
        return all;
    }

    /**
     * @param who the principal, such as {@code User:ann}
     * @param host the client's address
     */
    public Verdict decide(String who, String host, AclOperation wish, ResourceType type, String name) {
        OfType rules = byType.get(type);
        if (rules == null) {
            return Verdict.NO_RULES;
        }
        Verdict verdict = Verdict.NO_RULES;
        for (List<AccessControlEntry> some : rules.about(name)) {
            for (AccessControlEntry rule : some) {
                boolean isMeant = isAbout(rule, who, host) && covers(rule, wish);
                if (isMeant && rule.permissionType() == AclPermissionType.DENY) {
                    return Verdict.DENIED;
                }
                verdict = isMeant || verdict == Verdict.ALLOWED ? Verdict.ALLOWED : Verdict.UNMENTIONED;
            }
        }
        return verdict;
    }

    private static boolean isAbout(AccessControlEntry rule, String who, String host) {
        return (rule.principal().equals(who) || rule.principal().equals(ANYBODY)) && HostPatterns.matches(rule.host(), host);
    }

    /** Whether an ACL that names the principal itself, not {@code User:*}, allows the operation. Ignores DENY ACLs. */
    boolean allowsByPrincipal(String who, String host, AclOperation wish, ResourceType type, String name) {
        OfType rules = byType.get(type);
        return rules != null && rules.about(name).stream().flatMap(List::stream)
                .anyMatch(rule -> rule.principal().equals(who) && allows(rule, who, host, wish));
    }

    /**
     * Whether an ACL that names the resource itself, not a prefix or {@code *}, allows the operation. Ignores DENY
     * ACLs.
     */
    boolean allowsByResource(String who, String host, AclOperation wish, ResourceType type, String name) {
        OfType rules = byType.get(type);
        return rules != null
                && rules.literal.getOrDefault(name, List.of()).stream().anyMatch(rule -> allows(rule, who, host, wish));
    }

    private static boolean allows(AccessControlEntry rule, String who, String host, AclOperation wish) {
        return rule.permissionType() == AclPermissionType.ALLOW && isAbout(rule, who, host) && covers(rule, wish);
    }

    /** Whether an ACL that applies to the principal names a host. */
    public boolean dependOnHost(String who) {
        return limitedByHost.contains(who) || limitedByHost.contains(ANYBODY);
    }

    /** An ALLOW ACL implies DESCRIBE or DESCRIBE_CONFIGS as in Kafka. A DENY ACL implies nothing. */
    private static boolean covers(AccessControlEntry rule, AclOperation wish) {
        if (rule.operation() == AclOperation.ALL || rule.operation() == wish) {
            return true;
        }
        return rule.permissionType() == AclPermissionType.ALLOW && (wish == AclOperation.DESCRIBE && LET_DESCRIBE.contains(rule.operation())
                || wish == AclOperation.DESCRIBE_CONFIGS && LET_DESCRIBE_CONFIGS.contains(rule.operation()));
    }

    /**
     * Whether the operation may be allowed on some resource of the type: an ALLOW ACL exists that no DENY ACL fully
     * covers.
     */
    public boolean allowsAny(String who, String host, AclOperation wish, ResourceType type) {
        Set<ResourcePattern> allowed = new HashSet<>();
        Set<ResourcePattern> denied = new HashSet<>();
        for (AclBinding rule : all) {
            boolean isMeant = rule.pattern().resourceType() == type && isAbout(rule.entry(), who, host)
                    && (rule.entry().operation() == wish || rule.entry().operation() == AclOperation.ALL);
            if (isMeant) {
                (rule.entry().permissionType() == AclPermissionType.DENY ? denied : allowed).add(rule.pattern());
            }
        }
        if (denied.contains(new ResourcePattern(type, ANY, PatternType.LITERAL))) {
            return false;
        }
        return allowed.stream().anyMatch(pattern -> pattern.patternType() == PatternType.LITERAL && pattern.name().equals(ANY) || !isDenied(pattern, denied));
    }

    private static boolean isDenied(ResourcePattern allowed, Set<ResourcePattern> denied) {
        return allowed.patternType() == PatternType.LITERAL && denied.contains(allowed) || denied.stream()
                .anyMatch(pattern -> pattern.patternType() == PatternType.PREFIXED && allowed.name().startsWith(pattern.name()));
    }
}
