package io.millrace.broker.access;

import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/** Encodes an ACL as the string that identifies it in the cluster metadata. Equal ACLs have equal strings. */
public final class AclCodec {

    private static final String SEPARATOR = " ";
    private static final int PARTS = 7;

    private AclCodec() {}

    public static String encode(AclBinding acl) {
        ResourcePattern resource = acl.pattern();
        AccessControlEntry entry = acl.entry();
        // Only the principal and the resource name can contain spaces, so the principal's length precedes them.
        return String.join(
                SEPARATOR,
                resource.resourceType().name(),
                resource.patternType().name(),
                entry.permissionType().name(),
                entry.operation().name(),
                entry.host(),
                Integer.toString(entry.principal().length()),
                entry.principal() + resource.name());
    }

    public static AclBinding decode(String text) {
        String[] parts = text.split(SEPARATOR, PARTS);
        int length = Integer.parseInt(parts[5]);
        return new AclBinding(
                new ResourcePattern(
                        ResourceType.valueOf(parts[0]), parts[6].substring(length), PatternType.valueOf(parts[1])),
                new AccessControlEntry(
                        parts[6].substring(0, length),
                        parts[4],
                        AclOperation.valueOf(parts[3]),
                        AclPermissionType.valueOf(parts[2])));
    }
}
