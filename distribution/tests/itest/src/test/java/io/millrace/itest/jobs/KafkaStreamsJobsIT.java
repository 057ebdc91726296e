package io.millrace.itest.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.itest.programs.Greetings;
import io.millrace.itest.programs.OrderEnrichment;
import io.millrace.itest.programs.PageViewsByRegion;
import io.millrace.itest.programs.Program;
import io.millrace.itest.programs.Sales;
import io.millrace.itest.programs.TemperatureAlarms;
import io.millrace.itest.programs.WordCount;
import io.millrace.itest.support.ClientSettings;
import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.PipelineObjects;
import io.millrace.itest.support.PluginFile;
import io.millrace.itest.support.TopicTail;
import io.millrace.testing.Suite;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.GroupState;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Ordinary programs for Kafka Streams, as jobs, on either engine. One node for all of it. */
@Order(2)
class KafkaStreamsJobsIT {

    private static final Duration LIMIT = Duration.ofSeconds(90);

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private static Path folder;
    private static final List<String> JOBS = List.of("words", "regions", "alarms", "orders", "greetings", "sales");

    private Path data;
    private String engine;

    private static Path plugin(String release, String greeting) {
        PluginFile file = PluginFile.of(WordCount.class, PageViewsByRegion.class, TemperatureAlarms.class, OrderEnrichment.class, Greetings.class,
                Sales.class, Program.class);
        if (greeting != null) {
            file.text("greeting.txt", greeting);
        }
        return file.writeTo(folder.resolve("programs-" + release + ".jar"));
    }

    private void start(Millrace millrace, String name, String program, String config) throws IOException, InterruptedException {
        millrace.send("POST", "/jobs", "{\"name\": \"%s\", \"job\": \"%s\", \"config\": {\"engine\": \"%s\"%s}}".formatted(name, program, engine, config));
    }

    private void startAll(Millrace millrace) throws IOException, InterruptedException {
        start(millrace, "words", "WordCount", "");
        start(millrace, "regions", "io.millrace.itest.programs.PageViewsByRegion", ", \"region.unknown\": \"nowhere\"");
        start(millrace, "alarms", "TemperatureAlarms", ", \"num.stream.threads\": \"2\"");
        start(millrace, "orders", "OrderEnrichment", "");
        start(millrace, "greetings", "Greetings", "");
        // Kafka Streams looks for new topics every five minutes otherwise.
        start(millrace, "sales", "Sales", ", \"metadata.max.age.ms\": \"1000\"");
    }

    /** Every job goes on with its state and from its positions. */
    private void change(Millrace millrace, String toEngine) throws Exception {
        engine = toEngine;
        for (String job : JOBS) {
            millrace.send("DELETE", "/jobs/" + job, null);
        }
        startAll(millrace);
        for (String job : JOBS) {
            awaitJob(millrace, job, "RUNNING");
            assertThat(millrace.get("/jobs/" + job).path("engine").asText()).isEqualTo(toEngine);
        }
        JsonNode words = PipelineObjects.of(millrace).awaitFresh("job words");
        List<String> topics = Stream.of("inputs", "outputs", "parts").flatMap(field -> PipelineObjects.refs(words, field).stream())
                .filter(ref -> ref.startsWith("topic ") && !ref.contains("job.checkpoint")).map(ref -> ref.substring("topic ".length())).toList();
        assertThat(topics).hasSize(4).isSubsetOf(millrace.get("/topics").valueStream().map(JsonNode::asText).toList());
    }

    private String update(String release, String greeting) throws IOException, InterruptedException {
        return Millrace.command(LIMIT, "plugin", "update", "programs", plugin(release, greeting).toString(), "--data", data.toString()).output();
    }

    private static String job(Millrace millrace, String name) {
        try {
            JsonNode job = millrace.get("/jobs/" + name);
            return job.path("state").asText() + " " + job.path("detail").asText();
        } catch (IOException | InterruptedException e) {
            return e.toString();
        }
    }

    private static void awaitJob(Millrace millrace, String name, String state) {
        millrace.await(name + " to be " + state, LIMIT, () -> job(millrace, name).strip().equals(state));
    }

    private static boolean hasGivenUp(Admin admin, String topic) {
        ConsumerGroupDescription group = admin.describeConsumerGroups(List.of("sales")).all().toCompletionStage().toCompletableFuture().join().get("sales");
        return group.groupState() == GroupState.STABLE && group.members().stream().flatMap(member -> member.assignment().topicPartitions().stream())
                .noneMatch(partition -> partition.topic().equals(topic));
    }

    @Test
    @Tag(Suite.E2E)
    @Tag(Suite.FAULTS)
    void programsGiveExactResultsAcrossAKillASwapAndAChangeOfEngine() throws Exception {
        killSwapAndChangeEngine("millrace", "kafka-streams");
    }

    @Test
    @Tag(Suite.FAULTS)
    void programsThatBeginOnKafkaStreamsDoSoToo() throws Exception {
        killSwapAndChangeEngine("kafka-streams", "millrace");
    }

    private void killSwapAndChangeEngine(String from, String to) throws Exception {
        data = folder.resolve("data-" + from);
        engine = from;
        Millrace first = Millrace.start(data);
        StreamsWorkload workload = new StreamsWorkload(first.bootstrap());
        try (first) {
            first.sendFile("POST", "/plugins?filename=programs-1.0.0.jar", plugin("1.0.0", "hello"));
            startAll(first);
            awaitJob(first, "regions", "WAITING waits for the topics [page-views, user-regions] to exist");
            assertThat(Millrace.command(LIMIT, "status", "--data", data.toString()).output()).contains("waits for the topics [page-views, user-regions] to exist");
            assertThat(PipelineObjects.of(first).awaitCause("job regions", "waits for the topics").at("/problem/fix").asText()).startsWith("create the topics");
            start(first, "elsewhere", "WordCount", ", \"bootstrap.servers\": \"kafka:9092\", \"producer.application.id\": \"x\"");
            assertThat(job(first, "elsewhere")).startsWith("FAILED ").contains("bootstrap.servers").contains("producer.application.id");
            first.send("DELETE", "/jobs/elsewhere", null);

            try (Admin admin = Admin.create(ClientSettings.of(first.bootstrap()))) {
                admin.createTopics(List.of(new NewTopic("page-views", 2, (short) 1), new NewTopic("user-regions", 1, (short) 1))).all().get();
                awaitJob(first, "regions", "WAITING waits for its joined topics to have the same number of partitions; they have {page-views=2, user-regions=1}");
                admin.createPartitions(Map.of("user-regions", NewPartitions.increaseTo(2))).all().get();
                admin.createTopics(StreamsWorkload.topics()).all().get();
            }
            for (String job : JOBS) {
                awaitJob(first, job, "RUNNING");
            }
            workload.send(400);
            first.kill();
        }
        try (Millrace again = Millrace.startOn(first.kafkaPort(), data)) {
            workload.sellIn("north", "south");
            workload.send(400);
            awaitJob(again, "greetings", "RUNNING");
            try (var _ = workload.names(); TopicTail greetings = new TopicTail(again.bootstrap(), "greetings")) {
                again.await("greetings", LIMIT, () -> greetings.last().startsWith("hello "));
                assertThat(update("1.1.0", "good day")).contains("updated");
                again.await("greetings of the new release", LIMIT, () -> greetings.last().startsWith("good day "));
                assertThat(update("1.2.0", null)).contains("greeting.txt is missing");
                assertThat(update("1.2.0", "")).contains("nothing to say to ");
                int before = greetings.size();
                again.await("greetings of the release before", LIMIT, () -> greetings.size() > before);
                assertThat(greetings.last()).startsWith("good day ");
            }
            workload.send(400);
            workload.awaitSales(again);
            try (Admin admin = Admin.create(ClientSettings.of(again.bootstrap()))) {
                admin.deleteTopics(List.of("sales-south")).all().get();
                // Kafka Streams blocks in a commit that includes an offset of a deleted topic.
                again.await("the job to give up the deleted topic", LIMIT, () -> !from.equals("kafka-streams") || hasGivenUp(admin, "sales-south"));
            }
            workload.sellIn("north");
            workload.send(40);
            change(again, to);
            workload.send(400);
            workload.end();
            workload.assertExact(again);
            assertThat(again.get("/jobs/words/stores/counts?key=stream").path("value").asText()).isEqualTo(workload.count("stream"));
            assertThat(again.get("/jobs/alarms/stores/hottest?key=last").path("windows")).singleElement()
                    .satisfies(window -> assertThat(window.path("value").asInt()).isZero());
            assertThat(Millrace.command(LIMIT, "job", "plan", "orders", "--data", data.toString()).output()).contains("topics: [customers]").contains("topic: orders-enriched");
            assertThat(Millrace.command(LIMIT, "job", "plan", "sales", "--data", data.toString()).output()).contains("Engine: " + to).contains("topics: sales-\\w+");
            assertThat(Millrace.command(LIMIT, "plugin", "leaks", "--data", data.toString()).output()).contains("0 of 3 class loaders");
        }
    }
}
