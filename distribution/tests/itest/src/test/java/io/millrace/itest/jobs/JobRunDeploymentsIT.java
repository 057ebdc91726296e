package io.millrace.itest.jobs;

import static io.millrace.itest.jobs.CountingAppJob.TIMEOUT;
import static io.millrace.itest.jobs.CountingAppJob.await;
import static io.millrace.itest.jobs.CountingAppJob.call;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.itest.programs.AtLeastOnceApp;
import io.millrace.itest.programs.CountingApp;
import io.millrace.itest.support.ClientSettings;
import io.millrace.itest.support.KafkaPeer;
import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.PluginFile;
import io.millrace.itest.support.SecuredNode;
import io.millrace.testing.Suite;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.FutureTask;
import java.util.jar.JarFile;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code millrace job run} over a restart, on a secured node, in a cluster and on Apache Kafka. */
@Tag(Suite.FAULTS)
class JobRunDeploymentsIT {

    private static final List<String> KEYS = List.of("ant", "bee", "cat", "cow", "dog", "eel", "fox");

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    private final int port = Millrace.freePort();

    private Millrace startNode(String name, int programPort, String... options) {
        String inherited = System.getenv().getOrDefault("MILLRACE_OPTS", "");
        Millrace node = Millrace.startWith(
                Map.of("MILLRACE_OPTS", inherited + " -Dport=" + programPort), directory.resolve(name), options);
        node.await("the job runtime", TIMEOUT, () -> node.answers("/jobs"));
        return node;
    }

    @Test
    @Tag(Suite.E2E)
    void theProgramRunsAgainAfterTheNodeIsKilledAndItsHooksRunWhenTheNodeStops() throws Exception {
        CountingAppJob job = new CountingAppJob(directory, "restart");
        try (Millrace node = startNode("data", port)) {
            job.start(List.of("--url", node.url()));
            job.produce(ClientSettings.of(node.bootstrap()), "fox 1", "fox 2");
            job.awaitCount(node, "fox", 2);
            node.kill();
        }
        try (Millrace node = startNode("data", port)) {
            job.produce(ClientSettings.of(node.bootstrap()), "fox 3");
            job.awaitCount(node, "fox", 3);
            assertThat(node.terminate(TIMEOUT)).isZero();
        }
        assertThat(job.events(port)).contains("NOT_RUNNING", "closed: true");
    }

    @Test
    void onASecuredNodeTheProgramHasTheJobsRights() throws Exception {
        CountingAppJob job = new CountingAppJob(directory, "secure");
        try (SecuredNode node = SecuredNode.start(directory, Map.of());
                Admin admin = node.admin()) {
            job.start(List.of("--data", node.file("data").toString(), "-Dport=" + port));
            node.succeed("POST", "/topics/secure", "{\"records\": [{\"key\": 1, \"value\": 1}]}");
            await(
                    () -> node.send(SecuredNode.ADMIN, "GET", "/jobs/secure/stores/counts/count", "")
                            .body(),
                    body -> body.contains("\"count\":1"));

            // The rule names the job, although the engine runs the application secure-app.
            admin.createAcls(List.of(new AclBinding(
                            new ResourcePattern(ResourceType.TOPIC, "secure-app-", PatternType.PREFIXED),
                            new AccessControlEntry("Job:secure", "*", AclOperation.WRITE, AclPermissionType.DENY))))
                    .all()
                    .get();
            node.succeed("POST", "/topics/secure", "{\"records\": [{\"key\": 2, \"value\": 2}]}");
            await(() -> node.succeed("GET", "/jobs/secure", ""), status -> status.contains("Job:secure may not write"));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"millrace", "kafka-streams"})
    void everyNodeOfAClusterRunsAnInstanceAndAnswersForAllOfThem(String engine) throws Exception {
        CountingAppJob job = new CountingAppJob(directory, "spread");
        int otherPort = Millrace.freePort();
        try (Millrace first = startNode("first", port);
                Millrace second = startNode("second", otherPort, "--join", first.bootstrap())) {
            spreadAndQuery(job, engine, first.bootstrap(), first, second, otherPort);

            job.produce(ClientSettings.of(first.bootstrap()), "fox 9 throw SHUTDOWN_APPLICATION");
            for (int instance : List.of(port, otherPort)) {
                await(() -> job.events(instance), events -> events.contains("ERROR"));
            }
        }
    }

    @Test
    void variablesAndStallsReachEveryNodeAndVariablesOutliveARestart() throws Exception {
        // Only the manifest of the program's own jar can choose among the main classes.
        Path jars = Files.createDirectory(directory.resolve("vars"));
        PluginFile.of(AtLeastOnceApp.class, CountingApp.class)
                .text(JarFile.MANIFEST_NAME, "Main-Class: " + AtLeastOnceApp.class.getName() + "\n")
                .writeTo(jars.resolve("program.jar"));
        PluginFile.of().text(JarFile.MANIFEST_NAME, "Main-Class: a.Tool\n").writeTo(jars.resolve("library.jar"));
        Path repaired = directory.resolve("repaired");
        CountingAppJob input = new CountingAppJob(directory, "vars");
        try (Millrace node = startNode("first", port)) {
            input.produce(ClientSettings.of(node.bootstrap()), "key 1 COLOUR");
            Millrace.command(
                    TIMEOUT,
                    "job",
                    "run",
                    "--url",
                    node.url(),
                    jars.toString(),
                    "stall.timeout.ms=3000",
                    "--env",
                    "TOPIC=vars",
                    "--env",
                    "COLOUR=red",
                    "--env",
                    "REPAIRED=" + repaired);
            assertThat(CommittedValues.await(node.bootstrap(), "vars-out", 1)).containsExactly("red");
        }
        try (Millrace first = startNode("first", port);
                Millrace second = startNode("second", port, "--join", first.bootstrap())) {
            // Without its variables, main() fails before it has an application id.
            await(
                    () -> second.get("/jobs/vars").path("nodes"),
                    nodes -> nodes.size() == 2
                            && nodes.valueStream()
                                    .allMatch(
                                            node -> node.path("state").asText().matches("RUNNING|ELSEWHERE")));
            input.produce(ClientSettings.of(first.bootstrap()), "key 1 block");

            // One node has the only partition.
            for (Millrace node : List.of(first, second)) {
                await(
                        () -> node.get("/status").path("health").toString(),
                        health -> health.contains("a step is stuck"));
            }
            // The request waits for the step if the first node has the partition.
            FutureTask<JsonNode> restart = new FutureTask<>(() -> first.send("POST", "/jobs/vars/restart", null));
            Thread.startVirtualThread(restart);
            await(
                    () -> List.of(
                                    first.get("/status").path("health"),
                                    second.get("/status").path("health"))
                            .toString(),
                    health -> health.contains("it is being stopped"));
            Files.createFile(repaired);
            restart.get();
            for (Millrace node : List.of(first, second)) {
                await(() -> node.get("/status").path("health").toString(), health -> !health.contains("no progress"));
            }
        }
    }

    @Test
    void nodesOnApacheKafkaDoTheSame() throws Exception {
        int otherPort = Millrace.freePort();
        try (KafkaPeer kafka = KafkaPeer.format(directory.resolve("kafka"))) {
            kafka.start();
            try (Millrace first = startNode("first", port, "--kafka", kafka.bootstrap());
                    Millrace second = startNode("second", otherPort, "--kafka", kafka.bootstrap())) {
                spreadAndQuery(
                        new CountingAppJob(directory, "remote"), "auto", kafka.bootstrap(), first, second, otherPort);
            }
        }
    }

    private void spreadAndQuery(
            CountingAppJob job, String engine, String bootstrap, Millrace first, Millrace second, int otherPort)
            throws Exception {
        try (Admin admin = Admin.create(ClientSettings.of(bootstrap))) {
            admin.createTopics(List.of(new NewTopic(job.name(), 6, (short) -1)))
                    .all()
                    .get();
        }
        job.start(List.of("--url", first.url(), "engine=" + engine));
        await(
                () -> first.get("/jobs/" + job.name()).path("nodes"),
                nodes -> nodes.size() == 2
                        && nodes.valueStream()
                                .allMatch(node -> node.path("tasks").asInt() == 3));
        job.produce(
                ClientSettings.of(bootstrap),
                KEYS.stream().map(key -> key + " 1").toArray(String[]::new));

        for (Millrace node : List.of(first, second)) {
            String store = "/jobs/" + job.name() + "/stores/counts";
            await(
                    () -> node.get(store + "/count"),
                    result -> result.path("count").asInt() == KEYS.size());
            assertThat(await(() -> keys(node, store + "/entries?limit=2"), _ -> true))
                    .isEqualTo(KEYS);
        }

        // Both instances name the same owner, and only the owner has the count.
        Set<Integer> owners = new HashSet<>();
        for (String key : KEYS) {
            List<String> answers = await(
                    () -> List.of(call(port, "/owner/" + key), call(otherPort, "/owner/" + key)),
                    both -> both.equals(List.of(port + " 1", port + " null"))
                            || both.equals(List.of(otherPort + " null", otherPort + " 1")));
            owners.add(Integer.valueOf(answers.getFirst().split(" ")[0]));
        }
        assertThat(owners).hasSize(2);
    }

    private static List<String> keys(Millrace node, String query) throws Exception {
        List<String> keys = new ArrayList<>();
        JsonNode page = null;
        while (page == null || !page.path("next").isNull()) {
            page = node.get(
                    page == null ? query : query + "&after=" + page.path("next").asText());
            page.path("entries").forEach(entry -> keys.add(entry.path("key").asText()));
        }
        return keys;
    }
}
