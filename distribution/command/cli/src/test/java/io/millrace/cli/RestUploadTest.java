package io.millrace.cli;

import static org.assertj.core.api.Assertions.assertThatIOException;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RestUploadTest {

    @Test
    void anAbortedUploadSaysWhatToCheck(@TempDir Path directory) throws IOException {
        // More than the socket buffers hold.
        Path plugin = Files.write(directory.resolve("plugin.jar"), new byte[32 << 20]);
        HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0, "/", HttpExchange::close);
        server.start();
        try {
            Rest rest = new Rest("127.0.0.1:" + server.getAddress().getPort(), new RestCredentials("", null, false));
            assertThatIOException()
                    .isThrownBy(() -> rest.send("POST", "/plugins", plugin))
                    .withMessageContainingAll("closed the connection during the upload", "plugin.max.bytes");
        } finally {
            server.stop(0);
        }
    }
}
