package io.millrace.broker.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.api.port.FreePort;
import io.millrace.broker.BrokerConfig;
import io.millrace.broker.BrokerServer;
import io.millrace.broker.metadata.MetadataRecord;
import io.millrace.broker.metadata.NodeImage.Address;
import io.millrace.broker.metadata.WrittenJournal;
import io.millrace.broker.peer.PeerAuthenticator;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A restarted node serves clients before the controller unfences it, and a new node may contact it in between. */
@Timeout(60)
class ClusterJoinTest {

    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false", "true, true"})
    void findsThePeerAddressWhicheverNodesAreFenced(
            boolean contactedIsFenced, boolean otherIsFenced, @TempDir Path data) throws Exception {
        int port = FreePort.find();
        String peerAddress = "127.0.0.1:" + FreePort.find();
        List<MetadataRecord> records = new ArrayList<>(node(1, port, contactedIsFenced));
        records.addAll(node(2, FreePort.find(), otherIsFenced));
        Files.writeString(data.resolve("meta.properties"), "version=1\ncluster.id=AAAAAAAAAAAAAAAAAAAAAA\nnode.id=1\n");
        WrittenJournal.write(data.resolve("metadata.journal"), records);

        try (BrokerServer contacted = BrokerServer.start(
                BrokerConfig.with(data, Map.of("listen", "127.0.0.1:" + port, "cluster.listen", peerAddress)))) {
            assertThat(ClusterJoin.peerAddress(contacted.advertised(), PeerAuthenticator.NONE))
                    .isEqualTo(peerAddress);
        }
    }

    private static List<MetadataRecord> node(int id, int port, boolean isFenced) {
        List<Address> addresses = List.of(new Address("PLAINTEXT", "127.0.0.1", port));
        return List.of(
                new MetadataRecord.NodeRegistered(
                        id, id, new Uuid(2, id), addresses, null, List.of(new Uuid(3, id)), Map.of()),
                new MetadataRecord.NodeFenced(id, isFenced));
    }
}
