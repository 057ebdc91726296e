package io.millrace.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class ClusterMembershipTest {

    private static final String ANY_PORT = "127.0.0.1:0";

    @TempDir
    private Path directory;

    private BrokerServer start(String name, Map<String, String> settings) {
        return BrokerServer.start(BrokerConfig.with(directory.resolve(name), settings));
    }

    @Test
    void aMemberWithoutItsQuorumDirectoryDoesNotServeAlone() throws IOException {
        try (BrokerServer first = start("first", Map.of("listen", ANY_PORT));
                BrokerServer second = start("second", Map.of("listen", ANY_PORT, "cluster.join", first.advertised()))) {
            assertThat(second.clusterId()).isEqualTo(first.clusterId());
        }
        for (String name : new String[] {"first", "second"}) {
            Files.move(directory.resolve(name).resolve("quorum"), directory.resolve(name + "-quorum"));
            assertThatThrownBy(() -> start(name, Map.of("listen", ANY_PORT)).close())
                    .hasMessageContainingAll("is a member of cluster", "quorum", "empty data directory and --join");
        }
    }

    @Test
    void aRejectedJoinCanBeRetried() {
        try (BrokerServer first = start("first", Map.of("listen", ANY_PORT))) {
            String seed = first.advertised();
            assertThatThrownBy(() -> start(
                                    "second",
                                    Map.of("listen", ANY_PORT, "cluster.join", seed, "advertised.listen", seed))
                            .close())
                    .hasMessageContaining("give each node its own");
            try (BrokerServer second = start("second", Map.of("listen", ANY_PORT, "cluster.join", seed))) {
                assertThat(second.shared().nodes()).hasSize(2);
            }
        }
    }
}
