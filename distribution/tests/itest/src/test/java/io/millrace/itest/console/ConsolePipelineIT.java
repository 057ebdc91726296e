package io.millrace.itest.console;

import static io.millrace.itest.support.SecuredNode.ADMIN;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.millrace.itest.support.Browser;
import io.millrace.itest.support.ClientSettings;
import io.millrace.itest.support.KafkaPeer;
import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.SecuredNode;
import io.millrace.itest.support.SeveralNodes;
import io.millrace.postgres.EmbeddedPostgres;
import io.millrace.testing.Suite;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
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

    @Test
    void onThreeSecuredNodesAStoppedNodeIsNamed() throws Exception {
        try (SecuredNode first = SecuredNode.start(directory, Map.of());
                SecuredNode second = first.join("second");
                Browser browser = open(second.url())) {
            PipelineTour tour = new PipelineTour(browser, "secured", true);
            try (SecuredNode _ = first.join("third")) {
                browser.type("Name", ADMIN);
                browser.type("Password", first.password(ADMIN));
                browser.click("Log in");
                browser.awaitText("Log out");
                Map<String, Object> client = new HashMap<>();
                first.clientSettings().forEach((name, value) -> client.put(name.toString(), value));
                SamplePipeline sample = new SamplePipeline(browser, postgres, "secured");
                sample.create(directory, client);
                sample.mirror(kafka.bootstrap());
                tour.visitEveryPage(directory);
                tour.open("access", ADMIN, "Create ACL");
                tour.assertNoErrors();
            }
            browser.click("Flow");
            browser.await("/node 3/.test(document.querySelector('.findings')?.innerText)");
            browser.inspectLayouts("secured-stopped-node");
        }
    }

    @Test
    void onApacheKafkaARejectedRowStopsTheSink() throws Exception {
        try (Millrace node = Millrace.start(directory.resolve("data"), "--kafka", kafka.bootstrap());
                Browser browser = open(node.url())) {
            SamplePipeline sample = new SamplePipeline(browser, postgres, "kafka");
            sample.create(directory, ClientSettings.of(kafka.bootstrap()));
            PipelineTour tour = new PipelineTour(browser, "kafka", false);
            tour.visitEveryPage(directory);

            sample.reports().run("ALTER TABLE revenue ADD CONSTRAINT small CHECK (total < 100)");
            sample.shop().run("INSERT INTO orders VALUES (9, 'west', 220)");
            tour.findStuckSteps("violates check constraint", "report");
            tour.assertNoErrors();
        }
    }

    private Browser open(String url) throws IOException {
        return Browser.open(Browser.executable().orElseThrow(), directory, url + "/");
    }
}
