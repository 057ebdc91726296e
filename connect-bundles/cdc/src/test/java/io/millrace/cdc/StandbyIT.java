package io.millrace.cdc;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.postgres.EmbeddedPostgres;
import io.millrace.testing.Suite;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** CDC from a read-only standby. The objects that the connector needs are created on the primary. */
@ExtendWith(Server.class)
@Tag(Suite.FAULTS)
class StandbyIT {

    @TempDir
    private Path directory;

    @Test
    void deletesDuringAnInterruptedInitialSnapshotAreCaptured() throws Exception {
        Server.run("CREATE TABLE followed (id int PRIMARY KEY)", "INSERT INTO followed SELECT generate_series(1, 20)");
        try (EmbeddedPostgres standby = Server.standby(directory)) {
            Map<String, String> settings = Map.of(
                    CaptureConfig.TABLES,
                    "public.followed",
                    CaptureConfig.URL,
                    Server.url("postgres", standby.port()),
                    "publication.name",
                    "followed_pub",
                    "max.batch.size",
                    "1",
                    "max.queue.size",
                    "2");
            assertThat(new Capture("followed", settings).problems())
                    .contains("this server is a standby; on its primary run CREATE PUBLICATION followed_pub FOR TABLE"
                            + " ONLY public.followed");
            Server.run("CREATE PUBLICATION followed_pub FOR TABLE followed");
            try (Capture capture = new Capture("followed", settings)) {
                start(capture);
                CopiedKeys copy = new CopiedKeys(capture, "followed.public.followed");
                copy.await(1);
                capture.stop();
                Server.run("DELETE FROM followed WHERE id = 1", "INSERT INTO followed VALUES (21)");
                start(capture);
                copy.await(IntStream.rangeClosed(2, 21).toArray());
            }
        }
    }

    /** A standby can create a slot only after its primary has logged the running transactions. */
    private static void start(Capture capture) throws Exception {
        Thread starter = Thread.ofPlatform().start(capture::start);
        do {
            Server.run("SELECT pg_log_standby_snapshot()");
        } while (!starter.join(Duration.ofMillis(200)));
    }
}
