package io.millrace.itest.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.Result;
import io.millrace.itest.support.SecuredNode;
import io.millrace.itest.support.SeveralNodes;
import io.millrace.itest.workload.SecuredCluster;
import io.millrace.testing.Suite;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The status on any node shows what only another node knows. */
@Timeout(900)
@Tag(Suite.E2E)
@SeveralNodes
class PeerStatusIT {

    private static final String MISSPELLED_SINK = """
        {"connector.class": "FileStreamSink", "topics": "lines", "fil": "lines.txt"}
        """;

    @Test
    void showsTheProblemsAndWarningsOfOtherSecuredNodes(@TempDir Path directory) throws Exception {
        Files.copy(
                Path.of("target/plugins/connect-file.jar"),
                Files.createDirectories(directory.resolve("plugins")).resolve("connect-file.jar"));
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"));
                SecuredNode first = SecuredNode.start(
                        directory,
                        Map.of(),
                        "--plugins",
                        directory.resolve("plugins").toString(),
                        "--set",
                        "sql.listen=127.0.0.1:" + taken.getLocalPort());
                SecuredNode second = first.join("second");
                SecuredNode third = first.join("third")) {
            SecuredCluster.eventually(() -> first.succeed("PUT", "/connectors/lines/config", MISSPELLED_SINK));

            for (SecuredNode node : List.of(second, third)) {
                SecuredCluster.eventually(() -> {
                    String data = node.data().toString();
                    Result status = Millrace.command(SecuredCluster.TIMEOUT, "status", "--data", data);
                    assertThat(status.output())
                            .containsSubsequence("problems on node 1:", "io.millrace.sql", "cannot be bound")
                            .containsOnlyOnce("did you mean file?");
                    assertThat(status.exitCode()).as(status.output()).isZero();
                });
            }
        }
    }
}
