package io.millrace.cli.acl;

import static org.apache.kafka.common.acl.AclOperation.ALL;
import static org.apache.kafka.common.acl.AclOperation.ALTER;
import static org.apache.kafka.common.acl.AclOperation.ALTER_CONFIGS;
import static org.apache.kafka.common.acl.AclOperation.CLUSTER_ACTION;
import static org.apache.kafka.common.acl.AclOperation.CREATE;
import static org.apache.kafka.common.acl.AclOperation.CREATE_TOKENS;
import static org.apache.kafka.common.acl.AclOperation.DELETE;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE_CONFIGS;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE_TOKENS;
import static org.apache.kafka.common.acl.AclOperation.IDEMPOTENT_WRITE;
import static org.apache.kafka.common.acl.AclOperation.READ;
import static org.apache.kafka.common.acl.AclOperation.TWO_PHASE_COMMIT;
import static org.apache.kafka.common.acl.AclOperation.WRITE;

import io.millrace.admin.AclNames;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The ACLs specified for {@code acl grant} and {@code acl revoke}. The options have the same meaning as in
 * {@code kafka-acls}. Methods throw {@link IllegalArgumentException} for invalid usage.
 */
public final class AclChange {

    private static final Map<ResourceType, List<AclOperation>> OPERATIONS = Map.of(
            ResourceType.TOPIC,
                    List.of(READ, WRITE, CREATE, DESCRIBE, DELETE, ALTER, DESCRIBE_CONFIGS, ALTER_CONFIGS, ALL),
            ResourceType.GROUP, List.of(READ, DESCRIBE, DELETE, DESCRIBE_CONFIGS, ALTER_CONFIGS, ALL),
            ResourceType.CLUSTER,
                    List.of(
                            CREATE,
                            CLUSTER_ACTION,
                            DESCRIBE_CONFIGS,
                            ALTER_CONFIGS,
                            IDEMPOTENT_WRITE,
                            ALTER,
                            DESCRIBE,
                            ALL),
            ResourceType.TRANSACTIONAL_ID, List.of(DESCRIBE, WRITE, TWO_PHASE_COMMIT, ALL),
            ResourceType.DELEGATION_TOKEN, List.of(DESCRIBE, ALL),
            ResourceType.USER, List.of(CREATE_TOKENS, DESCRIBE_TOKENS, ALL));
    private static final Map<ResourceType, List<AclOperation>> PRODUCER = Map.of(
            ResourceType.TOPIC,
            List.of(WRITE, DESCRIBE, CREATE),
            ResourceType.TRANSACTIONAL_ID,
            List.of(WRITE, DESCRIBE));
    private static final Map<ResourceType, List<AclOperation>> CONSUMER =
            Map.of(ResourceType.TOPIC, List.of(READ, DESCRIBE), ResourceType.GROUP, List.of(READ));

    @Parameters(
            paramLabel = "PRINCIPAL",
            arity = "0..*",
            description = "A user name, or TYPE:NAME such as Connector:orders.")
    private List<String> principals = List.of();

    @Mixin
    private AclResources resources;

    @Option(
            names = "--operation",
            paramLabel = "OPERATION",
            description = "read, write, create, delete, alter, describe, describe-configs, alter-configs, all and "
                    + "Kafka's other operations, comma-separated. Repeatable.")
    private List<String> operations = List.of();

    @Option(
            names = "--producer",
            description = "The operations of a producer: write, describe and create on topics, write and describe on"
                    + " transactional ids.")
    private boolean producer;

    @Option(
            names = "--consumer",
            description = "The operations of a consumer: read and describe on topics, read on groups.")
    private boolean consumer;

    @Option(
            names = "--idempotent",
            description = "With --producer: idempotent-write on the cluster, which only Kafka before 2.8 needs.")
    private boolean idempotent;

    @Option(
            names = {"--allow-principal", "--principal"},
            paramLabel = "PRINCIPAL",
            description = "Alternative to the positional parameter. Repeatable.")
    private List<String> allowed = List.of();

    @Option(
            names = "--deny-principal",
            paramLabel = "PRINCIPAL",
            description = "A principal to deny. DENY takes precedence over ALLOW. Repeatable.")
    private List<String> denied = List.of();

    @Option(
            names = "--allow-host",
            paramLabel = "IP",
            description = "Allow only from this address (default: any). Repeatable.")
    private List<String> allowedHosts = List.of();

    @Option(
            names = "--deny-host",
            paramLabel = "IP",
            description = "Deny only from this address (default: any). Repeatable.")
    private List<String> deniedHosts = List.of();

    /** Returns the ACLs to create. */
    public Set<AclBinding> toGrant() {
        if (allowedPrincipals().isEmpty() && denied.isEmpty()) {
            throw new IllegalArgumentException(
                    "the principal is missing; specify a user name, --allow-principal or --deny-principal");
        }
        List<ResourcePattern> patterns = resources.toGrant();
        if (!hasOperations()) {
            throw new IllegalArgumentException(
                    "the operation is missing; specify --operation, --producer or --consumer");
        }
        if (consumer && patterns.stream().noneMatch(resource -> resource.resourceType() == ResourceType.GROUP)) {
            throw new IllegalArgumentException("--consumer requires --group; use '*' for all groups");
        }
        Map<ResourcePattern, Set<AclOperation>> requested = operationsOn(patterns);
        requested.forEach((resource, all) -> all.forEach(operation -> {
            List<AclOperation> valid = OPERATIONS.get(resource.resourceType());
            if (!valid.contains(operation)) {
                throw new IllegalArgumentException(
                        "--" + AclNames.format(resource.resourceType()) + " has no operation "
                                + AclNames.format(operation) + "; valid operations are " + AclNames.format(valid));
            }
        }));
        Set<AclBinding> bindings = new LinkedHashSet<>();
        add(
                bindings,
                requested,
                allowedPrincipals(),
                hosts(allowedHosts).stream().map(AclNames::host).toList(),
                AclPermissionType.ALLOW);
        add(
                bindings,
                requested,
                deniedPrincipals(),
                hosts(deniedHosts).stream().map(AclNames::host).toList(),
                AclPermissionType.DENY);
        return bindings;
    }

    /**
     * Returns the existing ACLs to delete. A principal is required. An omitted operation, resource or host matches any.
     *
     * @param all whether the user confirmed with {@code --all} that every resource is meant
     */
    public List<AclBinding> toRevoke(Collection<AclBinding> existing, boolean all) {
        List<String> allowedNames = allowedPrincipals();
        List<String> deniedNames = deniedPrincipals();
        List<ResourcePattern> patterns = resources.toRevoke();
        if (allowedNames.isEmpty() && deniedNames.isEmpty()) {
            throw new IllegalArgumentException(
                    "the principal is missing; specify a user name, --allow-principal or --deny-principal");
        }
        if (all ? !patterns.isEmpty() || hasOperations() : patterns.isEmpty()) {
            throw new IllegalArgumentException(
                    "specify either a resource such as --topic, or --all for every ACL of the principal");
        }
        Map<ResourcePattern, Set<AclOperation>> requested = hasOperations() ? operationsOn(patterns) : Map.of();
        requirePrincipalsForHosts();
        return existing.stream()
                .filter(acl -> {
                    boolean isAllow = acl.entry().permissionType() == AclPermissionType.ALLOW;
                    List<String> hosts = isAllow ? allowedHosts : deniedHosts;
                    return (isAllow ? allowedNames : deniedNames)
                                    .contains(acl.entry().principal())
                            && (hosts.isEmpty()
                                    || hosts.contains(acl.entry().host())
                                    || hosts.stream()
                                            .anyMatch(host -> isSameAddress(
                                                    host, acl.entry().host())))
                            && (hasOperations()
                                    ? requested
                                            .getOrDefault(acl.pattern(), Set.of())
                                            .contains(acl.entry().operation())
                                    : all || patterns.contains(acl.pattern()));
                })
                .toList();
    }

    private static boolean isSameAddress(String input, String stored) {
        try {
            return AclNames.host(input).equals(stored);
        } catch (IllegalArgumentException _) {
            return false;
        }
    }

    private boolean hasOperations() {
        return producer || consumer || idempotent || !operations.isEmpty();
    }

    private Map<ResourcePattern, Set<AclOperation>> operationsOn(List<ResourcePattern> patterns) {
        if (patterns.isEmpty()) {
            throw new IllegalArgumentException(
                    "the resource is missing; specify --topic, --group, --transactional-id or --cluster");
        }
        if ((producer || consumer) && !operations.isEmpty()) {
            throw new IllegalArgumentException("--operation cannot be combined with --producer or --consumer");
        }
        if ((producer || consumer)
                && patterns.stream().noneMatch(resource -> resource.resourceType() == ResourceType.TOPIC)) {
            throw new IllegalArgumentException("--producer and --consumer require --topic");
        }
        if (idempotent && !producer) {
            throw new IllegalArgumentException("--idempotent requires --producer");
        }
        Map<ResourcePattern, Set<AclOperation>> requested = new LinkedHashMap<>();
        for (ResourcePattern resource : patterns) {
            Set<AclOperation> resourceOperations = new LinkedHashSet<>(
                    AclNames.split(operations).stream().map(AclNames::operation).toList());
            resourceOperations.addAll(producer ? PRODUCER.getOrDefault(resource.resourceType(), List.of()) : List.of());
            resourceOperations.addAll(consumer ? CONSUMER.getOrDefault(resource.resourceType(), List.of()) : List.of());
            if (resourceOperations.isEmpty() && !(idempotent && resource.equals(AclResources.CLUSTER))) {
                throw new IllegalArgumentException((producer ? "--producer" : "--consumer") + " does not apply to --"
                        + AclNames.format(resource.resourceType()) + "; use --operation for it");
            }
            requested.put(resource, resourceOperations);
        }
        if (idempotent) {
            requested.put(AclResources.CLUSTER, Set.of(IDEMPOTENT_WRITE));
        }
        requirePrincipalsForHosts();
        return requested;
    }

    private void requirePrincipalsForHosts() {
        if (!allowedHosts.isEmpty() && allowedPrincipals().isEmpty() || !deniedHosts.isEmpty() && denied.isEmpty()) {
            throw new IllegalArgumentException(
                    "--allow-host requires an allowed principal, and --deny-host requires --deny-principal");
        }
    }

    private List<String> allowedPrincipals() {
        return Stream.concat(principals.stream(), allowed.stream())
                .map(AclNames::principal)
                .toList();
    }

    private List<String> deniedPrincipals() {
        return denied.stream().map(AclNames::principal).toList();
    }

    private static List<String> hosts(List<String> hosts) {
        return hosts.isEmpty() ? List.of("*") : hosts;
    }

    private static void add(
            Set<AclBinding> bindings,
            Map<ResourcePattern, Set<AclOperation>> requested,
            List<String> principals,
            List<String> hosts,
            AclPermissionType permission) {
        requested.forEach((resource, operations) -> {
            for (String principal : principals) {
                for (String host : hosts) {
                    operations.forEach(operation -> bindings.add(
                            new AclBinding(resource, new AccessControlEntry(principal, host, operation, permission))));
                }
            }
        });
    }
}
