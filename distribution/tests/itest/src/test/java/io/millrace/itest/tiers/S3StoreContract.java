package io.millrace.itest.tiers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.api.objects.ObjectStore;
import io.millrace.api.objects.ObjectStores;
import io.millrace.itest.support.S3Server;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** What a bucket promises beyond a directory. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class S3StoreContract extends ObjectStoreContract {

    S3Server server;

    abstract S3Server start(Path directory) throws IOException, InterruptedException;

    @BeforeAll
    void startServer(@TempDir Path directory) throws Exception {
        server = start(directory);
    }

    @AfterAll
    void stopServer() {
        if (server != null) {
            server.close();
        }
    }

    @Override
    ObjectStore open(String prefix) throws IOException {
        return server.open(prefix);
    }

    @Override
    ObjectStore openMissing() throws IOException {
        return ObjectStores.open("s3://missing/prefix", S3Server.options(server.port()));
    }

    @Test
    void theServerRejectsBytesThatChangedAfterTheirChecksum() throws IOException {
        AtomicInteger opened = new AtomicInteger();

        assertThatThrownBy(() ->
                        store.put("key", 1, () -> new ByteArrayInputStream(bytes("" + opened.getAndIncrement()))))
                .hasMessageContaining("responded 400");
        assertThat(store.get("key")).isEmpty();
    }

    @Test
    void aWrongKeyIsNamedButNotShown() throws IOException {
        for (String option : new String[] {"access.key", "secret.key"}) {
            try (ObjectStore wrong = openWith(server.port(), option, "not-the-key")) {
                assertThatThrownBy(() -> wrong.get("key"))
                        .hasMessageStartingWith("cannot read s3://millrace/with/key at http://127.0.0.1:")
                        .hasMessageEndingWith("; check the access key and the secret key")
                        .hasMessageNotContainingAny("not-the-key", S3Server.SECRET_KEY, "\n");
                assertThatThrownBy(() -> wrong.put("key", new byte[2_000_000]))
                        .hasMessageEndingWith("; check the access key and the secret key");
            }
        }
    }

    static ObjectStore openWith(int port, String option, String value) throws IOException {
        Map<String, String> options = new HashMap<>(S3Server.options(port));
        options.put(option, value);
        return ObjectStores.open(S3Server.url("with"), options);
    }
}
