package io.millrace.itest.connect;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.PluginFile;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A PATCH of a connector's configuration is atomic, although its validation takes time. */
class ConnectorPatchIT {

    private static final Duration LIMIT = Duration.ofSeconds(90);
    private static final String CONFIG = "/connectors/gated/config";

    @Test
    void aPatchUndoesNeitherAChangeNorADeletion(@TempDir Path directory) throws Exception {
        Path data = directory.resolve("data");
        Path jar = PluginFile.of(GatedSink.class)
                .provides("org.apache.kafka.connect.sink.SinkConnector", GatedSink.class)
                .writeTo(directory.resolve("gated-1.0.0.jar"));
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
                ServerSocket gate = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                Millrace node = Millrace.start(data)) {
            gate.setSoTimeout((int) LIMIT.toMillis());
            assertThat(Millrace.command(LIMIT, "plugin", "install", jar.toString(), "--data", data.toString())
                            .exitCode())
                    .isZero();
            node.send("PUT", CONFIG, "{\"connector.class\": \"GatedSink\", \"topics\": \"first\"}");
            String slow = "{\"gate\": \"" + gate.getLocalPort() + "\"}";

            Future<JsonNode> patch = threads.submit(() -> node.send("PATCH", CONFIG, slow));
            try (Socket _ = gate.accept()) {
                node.send("PATCH", CONFIG, "{\"topics\": \"second\"}");
            }
            gate.accept().close();
            patch.get();
            assertThat(node.get(CONFIG).path("topics").asText()).isEqualTo("second");
            assertThat(node.get(CONFIG).path("gate").asInt()).isEqualTo(gate.getLocalPort());

            Future<JsonNode> late = threads.submit(() -> node.send("PATCH", CONFIG, slow));
            try (Socket _ = gate.accept()) {
                node.send("DELETE", "/connectors/gated", null);
            }
            assertThatThrownBy(late::get).hasMessageContaining("404");
            assertThat(node.get("/connectors")).isEmpty();
        }
    }
}
