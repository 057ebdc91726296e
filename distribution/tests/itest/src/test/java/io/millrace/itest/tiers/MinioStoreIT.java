package io.millrace.itest.tiers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.api.objects.ObjectStore;
import io.millrace.api.objects.ObjectStores;
import io.millrace.itest.support.FaultyS3;
import io.millrace.itest.support.FaultyS3.Fault;
import io.millrace.itest.support.S3Server;
import io.millrace.testing.Suite;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Also tests what the client does about faults, which does not depend on the server. */
@Tag(Suite.E2E)
class MinioStoreIT extends S3StoreContract {

    @Override
    S3Server start(Path directory) throws IOException, InterruptedException {
        return S3Server.minio(directory);
    }

    @Test
    void briefFaultsAreRetriedAndLastingOnesFail() throws IOException {
        try (FaultyS3 proxy = new FaultyS3(server);
                ObjectStore faulty = openWith(proxy.port(), "path.style", "true")) {
            for (Fault fault : List.of(Fault.ERROR, Fault.AWAY, Fault.LOST_RESPONSE)) {
                AtomicInteger requests = new AtomicInteger();
                proxy.set(fault, _ -> requests.getAndIncrement() % 2 == 0);
                faulty.put("brief", bytes(fault.name()));
                assertThat(faulty.get("brief").orElseThrow().bytes()).isEqualTo(bytes(fault.name()));
                byte[] large = randomBytes(2_000_000 + fault.ordinal());
                faulty.put("large/ü +%2F", large);
                assertThat(faulty.get("large/ü +%2F").orElseThrow().bytes()).isEqualTo(large);

                proxy.set(fault);
                assertThatThrownBy(() -> faulty.get("missing"))
                        .isExactlyInstanceOf(IOException.class)
                        .hasMessageMatching("cannot read s3://millrace/with/missing at .*; check .*");
            }
        }
    }

    @Test
    void aLateConditionalWriteLosesToANewerOne() throws IOException {
        try (FaultyS3 proxy = new FaultyS3(server);
                ObjectStore faulty = openWith(proxy.port(), "path.style", "true")) {
            String first = faulty.compareAndSet("late", null, bytes("first")).orElseThrow();
            proxy.set(Fault.LATE, request -> request.startsWith("PUT"));
            assertThatThrownBy(() -> faulty.compareAndSet("late", first, bytes("late")))
                    .isInstanceOf(IOException.class);
            proxy.set(Fault.NONE);
            assertThat(faulty.compareAndSet("late", first, bytes("newer"))).isPresent();

            assertThat(proxy.deliverLate()).isPositive();
            assertThat(faulty.get("late").orElseThrow().bytes()).isEqualTo(bytes("newer"));
        }
    }

    @Test
    void bodiesThatStallTimeOut() throws IOException {
        byte[] large = randomBytes(32 << 20);
        try (FaultyS3 proxy = new FaultyS3(server);
                ObjectStore direct = open("with");
                ObjectStore impatient = openWith(proxy.port(), "timeout.ms", "500")) {
            proxy.set(Fault.SLOW);
            assertThatThrownBy(() -> impatient.put("stalled", large)).hasMessageContaining("stalled for 500 ms");

            direct.put("stalled", large);
            proxy.set(Fault.SLOW_RESPONSE);
            assertThatThrownBy(() -> {
                        try (InputStream in = impatient.read("stalled", 0, 100_000)) {
                            in.readAllBytes();
                        }
                    })
                    .hasMessageContainingAll("cannot read s3://millrace/with/stalled", "timed out");
        }
    }

    @Test
    void invalidUrlsAndOptionsAreNamedWithoutTheirValues() {
        Map.of(
                        "endpoint", "http://user:hidden@127.0.0.1",
                        "region", "hidden region",
                        "secret.key", "hidden\n",
                        "path.style", "hidden",
                        "timeout.ms", "0",
                        "secret", "hidden")
                .forEach((option, value) -> assertThatThrownBy(() -> openWith(server.port(), option, value))
                        .isInstanceOf(IllegalArgumentException.class)
                        .hasMessageContaining(option)
                        .hasMessageNotContaining("hidden"));
        for (String url :
                List.of("s3://", "s3:/bucket", "s3://key:hidden@bucket", "s3://bucket/a?hidden", "s3://bucket/../a")) {
            assertThatThrownBy(() -> ObjectStores.open(url, S3Server.options(server.port())))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageNotContaining("hidden");
        }
    }
}
