package io.millrace.broker.access;

import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.MetadataRecord;
import io.millrace.broker.metadata.MetadataRecord.ValueSet;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclPermissionType;

/** Revokes the ALLOW ACLs of a removed user. DENY ACLs stay, so that the removal grants no permission. */
public final class Revocation {

    /** A principal type that no client can authenticate as. */
    private static final String REMOVED = "Removed:";

    private Revocation() {}

    /** @param authorizer empty if ACLs are not enforced at the moment */
    public static List<MetadataRecord> of(String user, ClusterImage image, Optional<Authorizer> authorizer) {
        // With allow.everyone.if.no.acl.found, a resource that loses its last ACL would be open to all users.
        boolean needsPlaceholder = authorizer.filter(Authorizer::allowsIfNoAcl).isPresent();
        List<MetadataRecord> records = new ArrayList<>();
        for (String text : image.values().of(Authorizer.KIND).keySet()) {
            AclBinding acl = AclCodec.decode(text);
            AccessControlEntry entry = acl.entry();
            if (entry.permissionType() != AclPermissionType.ALLOW
                    || !entry.principal().equals("User:" + user)) {
                continue;
            }
            records.add(new ValueSet(Authorizer.KIND, text, null));
            if (needsPlaceholder) {
                AclBinding placeholder = new AclBinding(
                        acl.pattern(),
                        new AccessControlEntry(
                                REMOVED + user, entry.host(), entry.operation(), entry.permissionType()));
                records.add(new ValueSet(Authorizer.KIND, AclCodec.encode(placeholder), new byte[0]));
            }
        }
        return records;
    }
}
