package io.millrace.itest.console;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.millrace.itest.support.Browser;
import io.millrace.itest.support.ClientSettings;
import io.millrace.itest.support.KafkaPeer;
import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.SeveralNodes;
import io.millrace.postgres.EmbeddedPostgres;
import io.millrace.testing.Suite;
import java.io.IOException;
import java.nio.file.Path;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Visits every page of the console with one object of each kind, and then finds a different fault on each deployment. */
@Tag(Suite.E2E)
@SeveralNodes
@Timeout(900)
class ConsolePipelineIT {

    private static EmbeddedPostgres postgres;

    /** The source of the mirrors, and the cluster of the node that runs with {@code --kafka}. */
    private static KafkaPeer kafka;

    @TempDir
    private Path directory;

    @BeforeAll
    static void startServers(@TempDir Path shared) throws Exception {
        assumeTrue(
                Browser.executable().isPresent(), "chromium is not on the PATH; install the Debian package chromium");
        postgres = EmbeddedPostgres.start(shared.resolve("postgres"));
        kafka = KafkaPeer.format(shared.resolve("kafka"));
        kafka.start();
        try (var producer = new KafkaProducer<>(
                ClientSettings.of(kafka.bootstrap()), new StringSerializer(), new StringSerializer())) {
            producer.send(new ProducerRecord<>("payments", "paid")).get();
        }
    }

    @AfterAll
    static void stopServers() throws Exception {
        try (EmbeddedPostgres _ = postgres;
                KafkaPeer _ = kafka) {
            // Closes both.
        }
    }

    @Test
    void onOneNodeARetypedColumnStopsTheViewsAndTheSinkWaits() throws Exception {
        try (Millrace node = Millrace.start(directory.resolve("data"));
                Browser browser = open(node.url())) {
            SamplePipeline sample = new SamplePipeline(browser, postgres, "single");
            sample.create(directory, ClientSettings.of(node.bootstrap()));
            sample.mirror(kafka.bootstrap());
            PipelineTour tour = new PipelineTour(browser, "single", true);
            tour.visitEveryPage(directory);

            sample.shop()
                    .run("ALTER TABLE orders ALTER amount TYPE text", "INSERT INTO orders VALUES (9, 'west', 'much')");
            tour.findStuckSteps("column amount of shop.orders is now text", SamplePipeline.ODD_VIEW, "revenue");
            browser.awaitTexts(".box.source em, .box.sink em", "running", "waiting");
            tour.open("objects/sink/report", "The view revenue is stuck", "Fix");
            tour.assertNoErrors();
        }
    }

    private Browser open(String url) throws IOException {
        return Browser.open(Browser.executable().orElseThrow(), directory, url + "/");
    }
}
