package io.millrace.broker.replica.simulation;

import io.millrace.broker.control.IsrChangeRequest;
import io.millrace.broker.control.Registration;
import io.millrace.broker.control.StorageReport;
import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.ClusterNodes;
import io.millrace.broker.metadata.MetadataRecord;
import io.millrace.broker.metadata.MetadataVersion;
import io.millrace.broker.metadata.NodeImage;
import io.millrace.broker.metadata.PartitionState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.Uuid;

/** Rewrites requests and records to inject a {@link Defect}, as if a validation were missing. */
final class DefectInjection {

    private DefectInjection() {}

    static IsrChangeRequest withPartitionEpoch(IsrChangeRequest request, ClusterImage image) {
        PartitionState state = image.partition(image.topic(request.topic()).orElseThrow(), request.index());
        return new IsrChangeRequest(
                request.topic(),
                request.index(),
                request.leader(),
                request.leaderBrokerEpoch(),
                request.leaderEpoch(),
                state.partitionEpoch(),
                request.isr());
    }

    static IsrChangeRequest withNodeEpochs(IsrChangeRequest request, ClusterImage image) {
        Map<Integer, Long> epochs = new HashMap<>();
        request.isr()
                .forEach((node, epoch) -> epochs.put(
                        node, image.nodes().node(node).map(NodeImage::epoch).orElse(epoch)));
        return new IsrChangeRequest(
                request.topic(),
                request.index(),
                request.leader(),
                epochs.get(request.leader()),
                request.leaderEpoch(),
                request.partitionEpoch(),
                epochs);
    }

    /** Returns the nodes as if a node kept its epoch across registrations. */
    static ClusterNodes withoutEpochs(ClusterNodes nodes) {
        List<MetadataRecord> records = new ArrayList<>();
        for (NodeImage node : nodes.all()) {
            records.add(new MetadataRecord.NodeRegistered(
                    node.id(), 0, node.incarnation(), node.addresses(), node.rack(), node.logDirs(), node.features()));
            records.add(new MetadataRecord.NodeFenced(node.id(), node.fenced()));
        }
        return ClusterImage.EMPTY.with(records).nodes();
    }

    /** Returns the registration as seen by a controller that trusts any node that reports no loss. */
    static Registration trusted(Registration registration, ClusterImage image, Defect defect) {
        if (defect != Defect.CRASHED_LOG_TRUSTED && defect != Defect.RESTORE_NOT_NOTICED) {
            return registration;
        }
        Set<Uuid> incarnations = new HashSet<>(registration.storage().incarnations());
        if (defect == Defect.RESTORE_NOT_NOTICED) {
            image.nodes().node(registration.node()).ifPresent(before -> incarnations.add(before.incarnation()));
        }
        return new Registration(
                registration.node(),
                registration.incarnation(),
                registration.addresses(),
                registration.rack(),
                registration.logDirs(),
                registration.features(),
                registration.previousEpoch(),
                defect == Defect.CRASHED_LOG_TRUSTED ? Registration.LogCondition.CLEAN : registration.logCondition(),
                new StorageReport(
                        incarnations,
                        registration.storage().present(),
                        registration.storage().lost()));
    }

    static List<MetadataRecord> upgrade(ClusterImage image, Defect defect) {
        boolean early = defect == Defect.VERSION_RAISED_EARLY
                && image.nodes().metadataVersion() < MetadataVersion.LATEST
                && image.nodes().all().stream()
                        .anyMatch(node -> MetadataVersion.supportedBy(node.features()) == MetadataVersion.LATEST);
        return early
                ? List.of(new MetadataRecord.MetadataVersionSet(MetadataVersion.LATEST))
                : MetadataVersion.upgrade(image);
    }

    static List<MetadataRecord> unregistered(List<MetadataRecord> records, int node, Defect defect) {
        if (defect != Defect.UNREGISTER_DROPS_REPLICA) {
            return records;
        }
        return records.stream()
                .map(record ->
                        record instanceof MetadataRecord.PartitionSet(Uuid topic, int index, PartitionState state)
                                ? new MetadataRecord.PartitionSet(
                                        topic,
                                        index,
                                        state.withReplicas(
                                                state.replicas().stream()
                                                        .filter(other -> other != node)
                                                        .toList(),
                                                List.of(),
                                                List.of()))
                                : record)
                .toList();
    }
}
