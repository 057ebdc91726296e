package io.millrace.cli.acl;

import io.millrace.admin.AclNames;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/** Formats ACLs as table rows or as a one-line summary, in a stable order. */
public final class AclFormatter {

    private static final Comparator<AclBinding> ORDER = Comparator.comparing(
                    (AclBinding acl) -> acl.entry().principal())
            .thenComparing(acl -> acl.entry().permissionType())
            .thenComparing(acl -> acl.pattern().resourceType())
            .thenComparing(acl -> acl.pattern().name())
            .thenComparing(acl -> acl.pattern().patternType())
            .thenComparing(acl -> acl.entry().host())
            .thenComparing(acl -> acl.entry().operation());

    private AclFormatter() {}

    /** Returns one row per ACL, with the constant names of Kafka's admin API as values. */
    public static List<Map<String, Object>> rows(Collection<AclBinding> acls) {
        return acls.stream().sorted(ORDER).map(AclFormatter::row).toList();
    }

    private static Map<String, Object> row(AclBinding acl) {
        Map<String, Object> row = new LinkedHashMap<>();
        row.put("principal", acl.entry().principal());
        row.put("permission", acl.entry().permissionType().name());
        row.put("operation", acl.entry().operation().name());
        row.put("resource", acl.pattern().resourceType().name());
        row.put("name", acl.pattern().name());
        row.put("pattern", acl.pattern().patternType().name());
        row.put("host", acl.entry().host());
        return row;
    }

    /** Returns a summary such as {@code topic orders: write, create; group *: read}. */
    public static String summary(Collection<AclBinding> acls) {
        Map<String, List<String>> operations = new LinkedHashMap<>();
        acls.stream()
                .sorted(ORDER)
                .forEach(acl -> operations
                        .computeIfAbsent(subject(acl), _ -> new ArrayList<>())
                        .add(AclNames.format(acl.entry().operation())));
        return operations.entrySet().stream()
                .map(each -> each.getKey() + ": " + String.join(", ", each.getValue()))
                .collect(Collectors.joining("; "));
    }

    private static String subject(AclBinding acl) {
        ResourcePattern resource = acl.pattern();
        return (acl.entry().permissionType() == AclPermissionType.DENY ? "DENY " : "")
                + AclNames.format(resource.resourceType())
                + (resource.resourceType() == ResourceType.CLUSTER
                        ? ""
                        : " " + resource.name() + (resource.patternType() == PatternType.PREFIXED ? "*" : ""))
                + (acl.entry().host().equals("*") ? "" : " from " + acl.entry().host());
    }
}
