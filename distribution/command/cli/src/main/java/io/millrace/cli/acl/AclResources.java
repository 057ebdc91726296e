package io.millrace.cli.acl;

import io.millrace.admin.AclNames;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourcePatternFilter;
import org.apache.kafka.common.resource.ResourceType;
import picocli.CommandLine.Option;

/** The resource options of {@code kafka-acls}. Methods throw {@link IllegalArgumentException} for invalid usage. */
public final class AclResources {

    static final ResourcePattern CLUSTER =
            new ResourcePattern(ResourceType.CLUSTER, Resource.CLUSTER_NAME, PatternType.LITERAL);

    @Option(
            names = "--topic",
            paramLabel = "TOPIC",
            description =
                    "A topic, or a comma-separated list. For all resource types, NAME* is a prefix and * matches all."
                            + " Repeatable.")
    private List<String> topics = List.of();

    @Option(names = "--group", paramLabel = "GROUP", description = "A consumer group. Repeatable.")
    private List<String> groups = List.of();

    @Option(names = "--transactional-id", paramLabel = "ID", description = "A transactional id. Repeatable.")
    private List<String> transactionalIds = List.of();

    @Option(names = "--cluster", description = "The cluster.")
    private boolean cluster;

    @Option(names = "--delegation-token", paramLabel = "ID", description = "A delegation token. Repeatable.")
    private List<String> tokens = List.of();

    @Option(
            names = "--user-principal",
            paramLabel = "PRINCIPAL",
            description = "A user, as the owner of delegation tokens. Repeatable.")
    private List<String> users = List.of();

    @Option(
            names = "--resource-pattern-type",
            paramLabel = "TYPE",
            description =
                    "literal or prefixed, instead of a trailing *. list also accepts any and match (its default: all"
                            + " ACLs that apply to the name).")
    private String patternType;

    /** Returns the resource patterns for new ACLs. */
    List<ResourcePattern> toGrant() {
        return patterns(AclNames.topics(topics));
    }

    /** Returns the resource patterns for existing ACLs, whose topic names may be invalid. */
    List<ResourcePattern> toRevoke() {
        return patterns(AclNames.split(topics));
    }

    private List<ResourcePattern> patterns(List<String> topicNames) {
        PatternType type = patternType();
        if (type != null && !type.isSpecific()) {
            throw new IllegalArgumentException(
                    "--resource-pattern-type " + patternType + " is for list only; use literal or prefixed");
        }
        return patterns(topicNames, type);
    }

    /** Returns the filters for listing. Without a resource option, the single filter matches everything. */
    public List<ResourcePatternFilter> filters() {
        PatternType requested = patternType();
        List<ResourcePattern> resources =
                patterns(AclNames.split(topics), requested == null ? null : PatternType.LITERAL);
        if (resources.isEmpty()) {
            return List.of(
                    new ResourcePatternFilter(ResourceType.ANY, null, requested == null ? PatternType.ANY : requested));
        }
        return resources.stream()
                .map(each -> new ResourcePatternFilter(
                        each.resourceType(),
                        each.name(),
                        requested != null
                                ? requested
                                : each.patternType() == PatternType.PREFIXED
                                        ? PatternType.PREFIXED
                                        : PatternType.MATCH))
                .toList();
    }

    private List<ResourcePattern> patterns(List<String> topicNames, PatternType type) {
        List<ResourcePattern> patterns = new ArrayList<>();
        topicNames.forEach(name -> patterns.add(AclNames.resource(ResourceType.TOPIC, name, type)));
        groups.forEach(name -> patterns.add(AclNames.resource(ResourceType.GROUP, name, type)));
        transactionalIds.forEach(name -> patterns.add(AclNames.resource(ResourceType.TRANSACTIONAL_ID, name, type)));
        tokens.forEach(name -> patterns.add(AclNames.resource(ResourceType.DELEGATION_TOKEN, name, type)));
        users.forEach(name -> patterns.add(
                AclNames.resource(ResourceType.USER, name.equals("*") ? name : AclNames.principal(name), type)));
        if (cluster) {
            patterns.add(CLUSTER);
        }
        return patterns;
    }

    private PatternType patternType() {
        PatternType type = patternType == null ? null : PatternType.fromString(patternType.toUpperCase(Locale.ROOT));
        if (type == PatternType.UNKNOWN) {
            throw new IllegalArgumentException(
                    "'" + patternType + "' is not a pattern type; use literal, prefixed, any or match");
        }
        return type;
    }
}
