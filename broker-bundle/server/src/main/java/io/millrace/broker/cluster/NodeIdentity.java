package io.millrace.broker.cluster;

import io.millrace.broker.metadata.MetadataVersion;
import io.millrace.broker.metadata.NodeImage.Address;
import io.millrace.broker.peer.PeerAuthenticator;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;

/**
 * This node's identity, addresses and storage.
 *
 * @param quorumDirectory the directory of its copy of the metadata log
 * @param clientAddresses its client addresses, one per listener
 * @param peerAddress the {@code host:port} at which other nodes reach it
 * @param logDirs the ids of its log directories, available once the log store is open
 * @param storage the evidence of how much data has survived since its last run
 * @param authenticator how nodes authenticate each other
 * @param rack its {@code broker.rack}; null if it has none
 */
public record NodeIdentity(
        String clusterId,
        int node,
        Path quorumDirectory,
        List<Address> clientAddresses,
        String peerAddress,
        Supplier<List<Uuid>> logDirs,
        StorageEvidence storage,
        PeerAuthenticator authenticator,
        String rack) {

    /** The highest level of each feature that this release supports. */
    static final Map<String, Short> FEATURES = Map.of(MetadataVersion.FEATURE, MetadataVersion.LATEST);

    public NodeIdentity {
        clientAddresses = List.copyOf(clientAddresses);
    }
}
