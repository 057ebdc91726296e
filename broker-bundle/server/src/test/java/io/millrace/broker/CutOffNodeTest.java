package io.millrace.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.metadata.MetadataRecord;
import io.millrace.broker.metadata.NodeImage.Address;
import io.millrace.broker.metadata.WrittenJournal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests a node that has lost contact with the metadata quorum, as when its disk is full or its network is down. */
@Timeout(60)
class CutOffNodeTest {

    @TempDir
    private Path directory;

    private static MetadataRecord registered(int id, int port) {
        return new MetadataRecord.NodeRegistered(
                id,
                id,
                new Uuid(2, id),
                List.of(new Address("PLAINTEXT", "127.0.0.1", port)),
                null,
                List.of(new Uuid(3, id)),
                Map.of());
    }

    @Test
    void directsMetadataChangesToAnotherNode() throws Exception {
        // The other node's metadata is independent here. The test only checks that it gets the request.
        try (CoordinatedBroker other =
                new CoordinatedBroker(Files.createDirectory(directory.resolve("other")), 0, Map.of())) {
            Path data = Files.createDirectory(directory.resolve("cut-off"));
            List<MetadataRecord> records = new ArrayList<>();
            int port = other.listener.address().getPort();
            for (int id = 1; id <= 2; id++) {
                records.add(registered(id, port));
                records.add(new MetadataRecord.NodeFenced(id, false));
            }
            WrittenJournal.write(data.resolve("metadata"), records);
            try (CoordinatedBroker cutOff = new CoordinatedBroker(data, 0, Map.of());
                    Admin admin = Admin.create(cutOff.client())) {
                assertThat(cutOff.metadata.controller()).isEqualTo(1);
                cutOff.metadata.leadWhile(() -> false);
                assertThat(cutOff.metadata.controller()).isEqualTo(2);
                admin.createTopics(List.of(new NewTopic("orders", 1, (short) 1)))
                        .all()
                        .get();
                assertThat(other.metadata.image().topic("orders")).isPresent();
                assertThat(cutOff.metadata.image().topic("orders")).isEmpty();
            }
        }
    }
}
