package io.millrace.broker.cluster;

import io.millrace.broker.metadata.MetadataVersion;
import io.millrace.broker.metadata.NodeImage.Address;
import io.millrace.broker.peer.Recognition;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;

/**
 * Who and where this node is.
 *
 * @param quorum  folder of its copy of the quorum's log
 * @param clients where clients reach it, by listener
 * @param peers   {@code host:port} where other nodes do
 * @param logDirs ids of its log folders, which are there when it has a log
 * @param storage what it still has of what it had when it ran last
 * @param recognition by which nodes know each other
 */
public record Place(String clusterId, int node, Path quorum, List<Address> clients, String peers, Supplier<List<Uuid>> logDirs, StorageEvidence storage,
        Recognition recognition) {

    /** Highest level of each feature that this release knows. */
    static final Map<String, Short> FEATURES = Map.of(MetadataVersion.FEATURE, MetadataVersion.LATEST);

    public Place {
        clients = List.copyOf(clients);
    }
}
