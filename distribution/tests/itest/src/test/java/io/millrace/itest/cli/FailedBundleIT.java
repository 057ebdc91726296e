package io.millrace.itest.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.Result;
import io.millrace.itest.support.SecuredNode;
import io.millrace.testing.Suite;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A node keeps running without an optional bundle, but is not healthy then. */
@Timeout(600)
@Tag(Suite.E2E)
class FailedBundleIT {

    private static final int DEGRADED = 3;

    @Test
    void theStatusNamesTheBundleAndTheCause(@TempDir Path directory) throws Exception {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"))) {
            String setting = "sql.listen=127.0.0.1:" + taken.getLocalPort();
            try (SecuredNode node = SecuredNode.start(directory, Map.of(), "--set", setting)) {
                node.await(
                        "the finding", () -> node.succeed("GET", "/status", "").contains("failed to start"));

                Result status = Millrace.command(
                        Duration.ofSeconds(120), "status", "--data", node.data().toString());

                assertThat(status.output())
                        .contains("state: DEGRADED", "io.millrace.sql", setting + " cannot be bound");
                assertThat(status.exitCode()).isEqualTo(DEGRADED);
            }
        }
    }
}
