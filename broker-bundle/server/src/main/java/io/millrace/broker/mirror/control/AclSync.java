package io.millrace.broker.mirror.control;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.millrace.broker.access.AclCodec;
import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.MetadataRecord.ValueSet;
import io.millrace.broker.mirror.MirrorTopic.Phase;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;

/** Copies ACLs. Each is recorded in the metadata for longer than it exists, so that no revocation is missed. */
record AclSync(Target target, Site local) {

    private static final String KIND = "mirror-acl";

    void sync(List<AclBinding> source, Findings findings) {
        Set<AclBinding> copied = recorded(target.metadata().image(), target.name()).stream()
                .map(name -> AclCodec.decode(name.substring(name.indexOf('/') + 1)))
                .collect(Collectors.toSet());
        try {
            Set<AclBinding> existing = Set.copyOf(
                    Site.await(local.admin().describeAcls(AclBindingFilter.ANY).values()));
            AclPlanner.Plan plan = new AclPlanner(
                            target.config(), target.topics(Target.FOLLOWING), target.topics(Phase.PROMOTED))
                    .plan(source, existing, copied, findings);
            if (!plan.remove().isEmpty()) {
                Site.await(local.admin()
                        .deleteAcls(
                                plan.remove().stream().map(AclBinding::toFilter).toList())
                        .all());
                store(plan.remove(), null);
            }
            if (!plan.add().isEmpty()) {
                store(
                        plan.add().stream().filter(acl -> !copied.contains(acl)).collect(Collectors.toSet()),
                        "version=1".getBytes(US_ASCII));
                Site.await(local.admin().createAcls(plan.add()).all());
            }
        } catch (KafkaException e) {
            findings.problems().add("cannot copy the source's ACLs: " + SourceReader.reason(e));
        }
    }

    private void store(Set<AclBinding> acls, byte[] value) {
        target.metadata().decide(image -> {
            String prefix = target.mirror(image).name() + "/";
            return acls.stream()
                    .map(acl -> new ValueSet(KIND, prefix + AclCodec.encode(acl), value))
                    .toList();
        });
    }

    private static List<String> recorded(ClusterImage image, String mirror) {
        return image.values().of(KIND).keySet().stream()
                .filter(name -> name.startsWith(mirror + "/"))
                .toList();
    }

    /** Returns the records that turn a mirror's ACLs into ordinary ones. */
    static List<ValueSet> forget(ClusterImage image, String mirror) {
        return recorded(image, mirror).stream()
                .map(name -> new ValueSet(KIND, name, null))
                .toList();
    }
}
