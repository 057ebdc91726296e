package io.millrace.itest.jobs;

import static io.millrace.itest.jobs.CountingAppJob.TIMEOUT;
import static io.millrace.itest.jobs.CountingAppJob.await;
import static io.millrace.itest.jobs.CountingAppJob.call;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.itest.programs.AtLeastOnceApp;
import io.millrace.itest.programs.SmallApps;
import io.millrace.itest.support.ClientSettings;
import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.PluginFile;
import io.millrace.itest.support.Result;
import io.millrace.testing.Suite;
import java.net.ConnectException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.TransactionDescription;
import org.apache.kafka.clients.admin.TransactionListing;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Programs that have only a {@code main()}, run with {@code millrace job run} on one node. */
class JobRunIT {

    private static final String[] ANIMALS = {
        "fox 1", "ant 2", "bee 3", "cat 4", "cow 5", "dog 6", "fox 20", "eel 61", "fox 70", "cat 130"
    };

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private static Path directory;

    private static Millrace node;

    private final int port = Millrace.freePort();

    @BeforeAll
    static void startNode() {
        node = Millrace.start(directory.resolve("data"));
        node.await("the job runtime", TIMEOUT, () -> node.answers("/jobs"));
    }

    @AfterAll
    static void stopNode() {
        node.close();
    }

    private List<String> options(String engine) {
        return List.of("--url", node.url(), "-Dport=" + port, "engine=" + engine);
    }

    private CountingAppJob start(String name, String engine) throws Exception {
        CountingAppJob job = new CountingAppJob(directory, name + "-" + engine);
        job.start(options(engine));
        return job;
    }

    private static Map<String, Object> client() {
        return ClientSettings.of(node.bootstrap());
    }

    private static Result command(String... words) throws Exception {
        List<String> line = new ArrayList<>(List.of(words));
        line.addAll(2, List.of("--url", node.url()));
        return Millrace.command(TIMEOUT, line.toArray(String[]::new));
    }

    @Test
    void aProgramRunsOnMillracesEngineAndEndsAsOnSigterm() throws Exception {
        CountingAppJob job = start("life", "auto");
        job.produce(client(), ANIMALS);
        job.awaitCount(node, "fox", 3);

        JsonNode status = node.get("/jobs/" + job.name());
        assertThat(status.path("engine").asText()).isEqualTo("millrace");
        assertThat(status.path("application_ids")).hasToString("[\"life-auto-app\"]");
        assertThat(call(port, "/owner/fox")).isEqualTo(port + " 3");
        await(
                () -> node.get("/jobs/" + job.name() + "/stores/counts/count"),
                result -> result.path("count").asInt() == 7);

        await(() -> job.events(port), events -> events.contains("RUNNING"));
        node.send("DELETE", "/jobs/" + job.name(), null);
        assertThat(job.events(port))
                .hasSize(5)
                .containsSubsequence("REBALANCING", "RUNNING", "PENDING_SHUTDOWN", "NOT_RUNNING")
                .contains("closed: true");
        assertThatThrownBy(() -> call(port, "/release")).isInstanceOf(ConnectException.class);
    }

    /** Runs {@link AtLeastOnceApp} on a topic of the job's name, which gets these values first. */
    private static Result runAtLeastOnce(String name, List<String> values, String... options) throws Exception {
        new CountingAppJob(directory, name)
                .produce(
                        client(), values.stream().map(value -> "key 1 " + value).toArray(String[]::new));
        Path jar = directory.resolve("at-least-once.jar");
        if (!Files.exists(jar)) {
            PluginFile.of(AtLeastOnceApp.class).writeTo(jar);
        }
        Path env = Files.write(
                directory.resolve("env"), List.of("DB_PASS=s3cret-1", "REPAIRED=" + directory.resolve("repaired")));
        return command(Stream.concat(
                        Stream.of(
                                "job",
                                "run",
                                jar.toString(),
                                "--name",
                                name,
                                "--env-file",
                                env.toString(),
                                "--env",
                                "TOPIC=" + name),
                        Stream.of(options))
                .toArray(String[]::new));
    }

    @ParameterizedTest
    @ValueSource(strings = {"engine=millrace", "acks=1"})
    void aProgramForAtLeastOnceKeepsItsTimeItsHandlerAndItsVariables(String setting) throws Exception {
        String name = setting.replace('=', '-');
        runAtLeastOnce(name, List.of("DB_PASS", "large", "COLOUR", "reflect"), setting, "--env", "COLOUR=red");

        assertThat(CommittedValues.await(node.bootstrap(), name + "-out", 3))
                .containsExactly("s3cret-1", "red", "[" + name + "] " + name + " 7");
        assertThat(node.get("/jobs").toString())
                .contains("\"COLOUR\":\"red\"", "\"DB_PASS\":\"[hidden]\"")
                .doesNotContain("s3cret");
        try (Admin admin = Admin.create(client())) {
            List<String> ids = admin.listTransactions().all().get().stream()
                    .map(TransactionListing::transactionalId)
                    .filter(id -> id.startsWith(name))
                    .toList();
            // The default max.poll.interval.ms, and the commit interval.
            assertThat(admin.describeTransactions(ids).all().get().values())
                    .extracting(TransactionDescription::transactionTimeoutMs)
                    .containsOnly(300_100L);
        }
        node.send("DELETE", "/jobs/" + name, null);
    }

    @Test
    void anEmptyTopologyFailsTheConstructor() throws Exception {
        Result result = runAtLeastOnce("empty", List.of(), "--env", "MISWIRED=");

        assertThat(result.exitCode()).isEqualTo(1);
        assertThat(result.output()).contains("TopologyException", "must subscribe to at least one source topic");
        node.send("DELETE", "/jobs/empty", null);
    }

    @Test
    void aJobWithoutProgressIsAFindingUntilItRecoversAndAnIdleJobIsNot() throws Exception {
        List<String> jobs = new ArrayList<>();
        for (String value : List.of("untimed", "block", "throw")) {
            for (String engine : List.of("kafka-streams", "millrace")) {
                jobs.add(value + "-" + engine);
                runAtLeastOnce(jobs.getLast(), List.of("first", value), "engine=" + engine, "stall.timeout.ms=5000");
            }
        }

        for (String job : jobs.subList(2, jobs.size())) {
            String cause = job.startsWith("block")
                    ? "a step is stuck in .*" + AtLeastOnceApp.class.getName() + ".process:.*"
                    : "it keeps failing .*cannot log in with \\[hidden].*";
            await(
                    () -> node.get("/jobs/" + job).path("detail").asText(),
                    detail -> detail.matches("no progress for more than 5 s: " + cause));
        }
        await(() -> findings(jobs), List.of("OK", "OK", "DEGRADED", "DEGRADED", "DEGRADED", "DEGRADED")::equals);
        Result status = Millrace.command(TIMEOUT, "status", "--url", node.url());
        assertThat(status.exitCode()).isEqualTo(3);
        assertThat(status.output()).contains("block-millrace", "a step is stuck");

        Files.createFile(directory.resolve("repaired"));
        await(() -> findings(jobs), states -> states.stream().allMatch("OK"::equals));
        for (String job : jobs) {
            node.send("DELETE", "/jobs/" + job, null);
        }
    }

    private static List<String> findings(List<String> jobs) throws Exception {
        Map<String, String> states = new HashMap<>();
        node.get("/status")
                .path("health")
                .forEach(finding -> states.put(
                        finding.path("name").asText(), finding.path("state").asText()));
        return jobs.stream().map(states::get).toList();
    }

    @Tag(Suite.COMPAT)
    @ParameterizedTest
    @ValueSource(strings = {"millrace", "kafka-streams"})
    void queriesThroughKafkaStreamsGiveWhatKafkaStreamsGives(String engine) throws Exception {
        CountingAppJob job = start("queries", engine);
        job.produce(client(), ANIMALS);

        int plainPort = Millrace.freePort();
        Process plain = job.startWithoutMillrace(node.bootstrap(), plainPort);
        try {
            await(
                    () -> List.of(
                            call(plainPort, "/queries").replace("port=" + plainPort, "port=" + port),
                            call(port, "/queries")),
                    both -> both.getFirst().startsWith("3 null <3,70000>")
                            && both.getFirst().contains("KeyValue(cat, 2)")
                            && both.getFirst().equals(both.getLast()));
        } finally {
            plain.destroyForcibly().waitFor();
        }

        assertThat(call(port, "/pause")).isEqualTo("paused: true");
        assertThat(call(port, "/resume")).isEqualTo("paused: false");
        job.produce(client(), "fox 131");
        job.awaitCount(node, "fox", 4);
        node.send("DELETE", "/jobs/" + job.name(), null);
    }

    @Tag(Suite.COMPAT)
    @ParameterizedTest
    @ValueSource(strings = {"millrace", "kafka-streams"})
    void storesAreScannedInKeyOrderOverRestAndTheCommandLine(String engine) throws Exception {
        CountingAppJob job = start("scans", engine);
        job.produce(client(), ANIMALS);
        String stores = "/jobs/" + job.name() + "/stores";
        await(
                () -> node.get(stores + "/visits/count"),
                result -> result.path("count").asInt() == 9);

        assertThat(node.get(stores)).hasToString("[\"counts\",\"minutes\",\"visits\"]");
        assertThat(pages(stores + "/counts/entries?limit=4"))
                .containsExactly(List.of("ant=1", "bee=1", "cat=2", "cow=1"), List.of("dog=1", "eel=1", "fox=3"));
        assertThat(pages(stores + "/counts/entries?limit=2&from=bee&to=dog"))
                .containsExactly(List.of("bee=1", "cat=2"), List.of("cow=1", "dog=1"));
        assertThat(pages(stores + "/minutes/entries?limit=1&key=fox"))
                .containsExactly(List.of("fox=2@0-60000"), List.of("fox=1@60000-120000"));
        assertThat(pages(stores + "/minutes/entries?time_from=1970-01-01T00:01:00Z&time_to=60000"))
                .containsExactly(List.of("eel=1@60000-120000", "fox=1@60000-120000"));
        assertThat(pages(stores + "/visits/entries?from=eel&time_from=20000&time_to=61000"))
                .containsExactly(List.of("eel=1@61000-61000", "fox=2@1000-20000"));
        assertThatThrownBy(() -> node.get(stores + "/counts/entries?time_from=0"))
                .hasMessageContaining("has no windows");
        assertThatThrownBy(() -> node.get(stores + "/counts/entries?after=x")).hasMessageContaining("400");
        assertThatThrownBy(() -> node.get(stores + "/absent/count")).hasMessageContaining("404");

        assertThat(command("job", "store", job.name(), "counts", "--from", "d").output())
                .isEqualTo("dog\t1\neel\t1\nfox\t3\n");
        assertThat(command("job", "store", job.name(), "counts", "--to", "cat", "--count")
                        .output())
                .isEqualTo("3\n");
        assertThat(command("job", "store", job.name(), "minutes", "eel").output())
                .isEqualTo("eel\t1970-01-01T00:01:00Z\t1970-01-01T00:02:00Z\t1\n");
        node.send("DELETE", "/jobs/" + job.name(), null);
    }

    private static List<List<String>> pages(String query) throws Exception {
        List<List<String>> pages = new ArrayList<>();
        JsonNode page = null;
        while (page == null || !page.path("next").isNull()) {
            page = node.get(
                    page == null ? query : query + "&after=" + page.path("next").asText());
            pages.add(page.path("entries")
                    .valueStream()
                    .map(entry -> entry.path("key").asText() + "=" + entry.path("value")
                            + (entry.has("start") ? "@" + entry.path("start") + "-" + entry.path("end") : ""))
                    .toList());
        }
        return pages;
    }

    @Tag(Suite.FAULTS)
    @ParameterizedTest
    @ValueSource(strings = {"millrace", "kafka-streams"})
    void anUpdateKeepsStateAndPortAndAFaultyOneIsRolledBack(String engine) throws Exception {
        CountingAppJob job = start("swap", engine);
        job.produce(client(), "fox 1");
        job.awaitCount(node, "fox", 1);

        assertThat(job.run("second", "2.0.0", options(engine)).output()).contains("updated", "is RUNNING");
        assertThat(call(port, "/release")).isEqualTo("second");

        Result crashing = job.run("crashing", "3.0.0", options(engine));
        assertThat(crashing.exitCode()).isEqualTo(1);
        assertThat(crashing.output()).contains("this release cannot start");
        job.awaitState(node, "RUNNING");
        Result renamed = job.run("renamed", "4.0.0", options(engine));
        assertThat(renamed.exitCode()).isEqualTo(1);
        assertThat(renamed.output()).contains("its state is incompatible");

        job.produce(client(), "fox 2");
        job.awaitCount(node, "fox", 2);
        assertThat(call(port, "/release")).isEqualTo("second");
        assertThat(command("plugin", "rollback", job.name()).exitCode()).isZero();
        assertThat(call(port, "/release")).isEqualTo("first");
        job.awaitCount(node, "fox", 2);

        node.send("DELETE", "/jobs/" + job.name(), null);
        await(
                () -> node.send("POST", "/plugins/leaks", null),
                leaks -> leaks.path("unreclaimed").isEmpty());
    }

    @Tag(Suite.FAULTS)
    @ParameterizedTest
    @ValueSource(strings = {"millrace", "kafka-streams"})
    void theExceptionHandlerDecidesWhatFollowsAFailure(String engine) throws Exception {
        CountingAppJob job = start("handler", engine);
        job.produce(client(), "fox 1", "fox 2 throw REPLACE_THREAD");
        job.awaitCount(node, "fox", 2);
        assertThat(job.events(port))
                .containsOnlyOnce("handler: java.lang.IllegalArgumentException: REPLACE_THREAD")
                .doesNotContain("ERROR", "closed: true");

        // The program throws once in each run, so it is now restarted again and again.
        await(
                () -> node.get("/jobs/" + job.name()),
                status -> status.path("lag").asInt(1) == 0);
        node.send("POST", "/jobs/" + job.name() + "/restart", null);
        job.produce(client(), "fox 3 throw SHUTDOWN_CLIENT");
        await(
                () -> job.events(port),
                events -> events.stream().filter("ERROR"::equals).count() >= 2);
        assertThat(job.events(port)).containsSequence("PENDING_ERROR", "ERROR", "closed: true", "REBALANCING");
        node.send("DELETE", "/jobs/" + job.name(), null);

        CountingAppJob stopped = start("shutdown", engine);
        stopped.produce(client(), "fox 1 throw SHUTDOWN_APPLICATION");
        assertThat(stopped.awaitState(node, "FAILED").path("detail").asText()).contains("SHUTDOWN_APPLICATION");
        assertThat(stopped.events(port)).containsOnlyOnce("ERROR");
        node.send("DELETE", "/jobs/" + stopped.name(), null);
    }

    @Tag(Suite.FAULTS)
    @ParameterizedTest
    @ValueSource(strings = {"millrace", "kafka-streams"})
    void exitInAProcessorRunsTheHooksAndLeavesTheNodeRunning(String engine) throws Exception {
        CountingAppJob job = start("exit", engine);
        job.produce(client(), "fox 1 exit 0");

        assertThat(job.awaitState(node, "STOPPED").path("detail").asText()).contains("exited with status 0");
        assertThat(job.events(port))
                .contains("NOT_RUNNING", "closed: true")
                .noneMatch(line -> line.contains("handler"));
        assertThatThrownBy(() -> call(port, "/release")).isInstanceOf(ConnectException.class);
        node.send("DELETE", "/jobs/" + job.name(), null);
    }

    private static Result runSmall(String name, String... options) throws Exception {
        Path jar = directory.resolve("small.jar");
        if (!jar.toFile().exists()) {
            PluginFile.of(SmallApps.class).writeTo(jar);
        }
        return command(Stream.concat(Stream.of("job", "run", jar.toString(), "--name", name), Stream.of(options))
                .toArray(String[]::new));
    }

    @Tag(Suite.COMPAT)
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        batch          | STOPPED    | exited with status 0
        status         | RESTARTING | exited with status 7
        usage          | FAILED     | ended without starting KafkaStreams
        time-zone      | FAILED     | TimeZone.setDefault would affect the whole node
        second-cluster | FAILED     | set external.bootstrap.servers
        """)
    void theJobsStatusSaysHowTheProgramEnded(String program, String state, String detail) throws Exception {
        runSmall(program, "--", program, "id-" + program);

        await(
                () -> node.get("/jobs/" + program),
                job -> job.path("state").asText().equals(state)
                        && job.path("detail").asText().contains(detail));
        node.send("DELETE", "/jobs/" + program, null);
    }

    @Tag(Suite.COMPAT)
    @Test
    void severalKafkaStreamsObjectsRunSideBySideButNeverShareAnId() throws Exception {
        new CountingAppJob(directory, "prices").produce(client(), "tea 1 three");
        assertThat(runSmall("pair", "--", "two", "prices").exitCode()).isZero();

        await(() -> node.get("/jobs/pair/stores"), stores -> stores.size() == 2);
        for (String store : List.of("prices-a:latest", "prices-b:latest")) {
            await(
                    () -> node.get("/jobs/pair/stores/" + store + "/entries")
                            .path("entries")
                            .toString(),
                    "[{\"key\":\"tea\",\"value\":\"three\"}]"::equals);
        }
        assertThat(node.get("/jobs/pair").path("engine").asText()).isEqualTo("kafka-streams, millrace");

        Result clash = runSmall("clash", "--", "one", "prices-a");
        assertThat(clash.exitCode()).isEqualTo(1);
        assertThat(clash.output()).contains("job pair already uses the application.id prices-a");
        assertThat(runSmall("clash", "application.id=prices-c", "--", "one", "prices")
                        .output())
                .contains("clash is RUNNING");
        assertThat(runSmall("clash", "--", "one", "prices").output()).contains("already exists with different config");
        node.send("POST", "/jobs/pair/restart", null);
        await(() -> node.get("/jobs/pair").path("application_ids"), ids -> ids.size() == 2);
        node.send("DELETE", "/jobs/pair", null);
        try (Admin admin = Admin.create(client())) {
            // Only a group without members can be deleted or reset.
            admin.deleteConsumerGroups(List.of("prices-a")).all().get();
        }
        node.send("DELETE", "/jobs/clash", null);
    }

    @Tag(Suite.COMPAT)
    @Test
    void aPatternSubscriptionRunsOnKafkaStreams() throws Exception {
        runSmall("matching", "--", "pattern", "match");
        new CountingAppJob(directory, "match-in-1").produce(client(), "tea 1", "tea 2");

        await(
                () -> node.get("/jobs/matching/stores/latest/entries")
                        .path("entries")
                        .toString(),
                "[{\"key\":\"tea\",\"value\":2}]"::equals);
        node.send("DELETE", "/jobs/matching", null);
    }

    @Tag(Suite.COMPAT)
    @Test
    void everyRunOfAProgramMaySetTheFactoryOfUrlHandlers() throws Exception {
        for (int run = 0; run < 2; run++) {
            runSmall("factory", "--", "url-factory", "factory");

            JsonNode job = await(
                    () -> node.get("/jobs/factory"),
                    status -> status.path("state").asText().matches("STOPPED|RESTARTING|FAILED"));
            assertThat(job.path("detail").asText()).contains("exited with status 0");
        }
        node.send("DELETE", "/jobs/factory", null);
    }

    @Tag(Suite.COMPAT)
    @Test
    void theDefaultClientSupplierProvidesTheClients() throws Exception {
        new CountingAppJob(directory, "supplied").produce(client(), "tea 1 green");
        new CountingAppJob(directory, "supplied-out").produce(client(), "tea 0 none");
        runSmall("supplied", "--", "supplier", "supplied");

        await(
                () -> node.get("/jobs/supplied/stores/latest/entries")
                        .path("entries")
                        .toString(),
                "[{\"key\":\"tea\",\"value\":\"GREEN\"}]"::equals);
        assertThat(node.get("/jobs/supplied").path("engine").asText()).isEqualTo("kafka-streams");
        node.send("DELETE", "/jobs/supplied", null);
    }

    @Tag(Suite.COMPAT)
    @Test
    void secretsAreHiddenAndStillTellOneCommandLineFromAnother() throws Exception {
        String[] line = {"db.password=s3cret-1", "-Dapi.key=s3cret-2", "--", "one", "vault", "--token", "s3cret-3"};
        assertThat(runSmall("vault", line).exitCode()).isZero();

        assertThat(node.get("/jobs") + command("job", "plan", "vault").output())
                .contains("[\"one\",\"vault\",\"--token\",\"[hidden]\"]")
                .doesNotContain("s3cret");
        assertThat(runSmall("vault", line).exitCode()).isZero();
        line[line.length - 1] = "another";
        assertThat(runSmall("vault", line).output()).contains("already exists with different args;");
        node.send("DELETE", "/jobs/vault", null);
    }

    @Tag(Suite.COMPAT)
    @Test
    void whatCannotBeHonouredIsRejectedByName() throws Exception {
        assertThat(runSmall("wrong", "--main", "NoSuchClass").output()).contains("has no class NoSuchClass");
        assertThat(runSmall("wrong", "-Djavax.net.ssl.trustStore=x").output())
                .contains("[javax.net.ssl.trustStore] apply to the whole JVM");
        assertThat(runSmall("wrong", "bootstrap.servers=unused.invalid:1").output())
                .contains("Millrace manages", "bootstrap.servers");
        assertThat(runSmall("wrong", "--env", "TZ=Pacific/Chatham").output()).contains("[TZ] apply to the whole JVM");
        assertThat(runSmall("wrong", "stall.timeout.ms=soon").output()).contains("stall.timeout.ms is \"soon\"");
        assertThat(runSmall("wrong", "stray").output()).contains("put the program's arguments after --");
        assertThatThrownBy(() -> node.send("POST", "/jobs", "{\"name\": \"other\", \"plugin\": \"small\"}"))
                .hasMessageContaining("POST /jobs/other/run");
        node.send("DELETE", "/jobs/wrong", null);
    }
}
