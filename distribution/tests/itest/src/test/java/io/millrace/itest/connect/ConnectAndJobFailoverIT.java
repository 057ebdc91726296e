package io.millrace.itest.connect;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.itest.programs.Measured;
import io.millrace.itest.programs.WordCount;
import io.millrace.itest.support.ClientSettings;
import io.millrace.itest.support.DiaryConnectors;
import io.millrace.itest.support.JobSource;
import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.Pause;
import io.millrace.itest.support.PluginFile;
import io.millrace.itest.support.SpreadEvents;
import io.millrace.itest.support.TopicTail;
import io.millrace.testing.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three nodes run connectors and jobs. Under load, every partition gets a new leader, and the node that runs the
 * connectors and part of the jobs is killed. Processing must continue exactly once. {@code -Dmillrace.duties.kills=N}
 * sets the number of kills.
 */
@Timeout(480)
@Tag(Suite.FAULTS)
class ConnectAndJobFailoverIT {

    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final int NODES = 3;
    private static final int KILLS = Integer.getInteger("millrace.duties.kills", 1);
    /** Programs with several partitions: one on the platform's own engine, one on Kafka Streams itself. */
    private static final String SPREAD = "count";

    private static final String HOSTED = "tumbling";
    private static final String DIGITS = """
        import io.millrace.streams.*;
        import java.util.Map;
        import org.apache.kafka.common.serialization.Serdes;

        public final class Digits implements StreamJob {
            @Override public String name() { return "last-digits"; }

            @Override public void define(StreamsBuilder builder, Map<String, String> config) {
                builder.stream("lines", Consumed.with(Serdes.String(), Serdes.String()))
                        .groupBy((key, line) -> line.substring(line.length() - 1), Grouped.with("digits", Serdes.String(), Serdes.String()))
                        .count(Materialized.with("counts", Serdes.String(), Serdes.Long()))
                        .toStream().map((digit, count) -> KeyValue.pair(digit, digit + " " + count))
                        .to("digits", Produced.with(Serdes.String(), Serdes.String()));
            }
        }
        """;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    private final List<Millrace> nodes = new ArrayList<>();

    @Test
    void connectorsAndJobsFailOverExactlyOnce() throws Exception {
        DiaryConnectors connectors = new DiaryConnectors(directory);
        Path plugins = Files.createDirectories(directory.resolve("plugins"));
        for (Path plugin : List.of(connectors.jar("diary"), JobSource.compile(directory, "Digits", DIGITS))) {
            Files.move(plugin, plugins.resolve(plugin.getFileName()));
        }
        PluginFile.of(WordCount.class).writeTo(plugins.resolve("words-1.0.0.jar"));
        PluginFile.of(Measured.class).writeTo(plugins.resolve("measured-1.0.0.jar"));
        try {
            for (int node = 0; node < NODES; node++) {
                nodes.add(start(
                        node,
                        node == 0
                                ? List.of()
                                : List.of("--join", nodes.getFirst().bootstrap())));
            }
            String bootstrap = nodes.stream().map(Millrace::bootstrap).collect(Collectors.joining(","));
            try (Admin admin = Admin.create(ClientSettings.of(bootstrap, Map.of("metadata.max.age.ms", "500")))) {
                admin.createTopics(Stream.of("lines", "digits", "word-counts")
                                .map(topic -> new NewTopic(topic, 1, (short) -1))
                                .toList())
                        .all()
                        .get();
                admin.createTopics(SpreadEvents.topics(SPREAD, HOSTED)).all().get();
                Millrace first = onlyNode("connectors", ConnectAndJobFailoverIT::runsConnectors);
                connectors.source(first, "lines", "\"pause.ms\": \"4\",");
                connectors.sink(first, "copy", "lines", "");
                first.send("POST", "/jobs", "{\"name\": \"digits\", \"job\": \"last-digits\"}");
                first.send("POST", "/jobs", "{\"name\": \"words\", \"job\": \"WordCount\"}");
                nodes.get(1).send("POST", "/jobs", measured(SPREAD, "auto"));
                nodes.get(2).send("POST", "/jobs", measured(HOSTED, "kafka-streams"));
                SpreadEvents events = new SpreadEvents(bootstrap);
                try (events;
                        TopicTail lines = new TopicTail(bootstrap, "lines");
                        TopicTail digits = new TopicTail(bootstrap, "digits");
                        TopicTail words = new TopicTail(bootstrap, "word-counts")) {
                    awaitBeyond(500, lines, digits, words);
                    awaitSpread();
                    awaitReplicas(admin);
                    moveLeaders(admin);
                    for (int kill = 0; kill < KILLS; kill++) {
                        killConnectLeader(connectors, admin, lines, digits, words);
                    }
                }
                assertExactlyOnce(connectors, bootstrap);
                assertExactlyOnce(events);
            }
        } finally {
            nodes.forEach(Millrace::close);
        }
    }

    private Millrace start(int node, List<String> options) {
        List<String> command = new ArrayList<>(
                List.of("start", "--plugins", directory.resolve("plugins").toString()));
        command.addAll(options);
        Millrace started = Millrace.fork(directory.resolve("node-" + node), command.toArray(String[]::new));
        started.await("node " + node + " to be ready", Duration.ofSeconds(60), () -> started.answers("/status"));
        return started;
    }

    private void killConnectLeader(
            DiaryConnectors connectors, Admin admin, TopicTail lines, TopicTail digits, TopicTail words)
            throws Exception {
        awaitReplicas(admin);
        Millrace running = onlyNode("connectors", ConnectAndJobFailoverIT::runsConnectors);
        int node = nodes.indexOf(running);
        long starts = connectors.starts("lines", "task");
        running.kill();
        long killed = System.nanoTime();
        awaitCluster("the source to start again", () -> connectors.starts("lines", "task") > starts);
        String start = connectors.diary("lines").stream()
                .filter(line -> line.startsWith("task"))
                .toList()
                .getLast();
        long from = Long.parseLong(start.substring(start.lastIndexOf(' ') + 1));
        awaitBeyond(from + 1, lines, digits, words);
        System.out.printf(
                "after the node with the connectors died: source after %d ms, job after %d ms, job of Kafka Streams"
                        + " after %d ms%n",
                millisUntil(killed, lines, line -> number(line) >= from),
                millisUntil(killed, digits, new Sum(from)),
                millisUntil(killed, words, count -> Long.parseLong(count) > from + 1));
        nodes.set(node, start(node, List.of()));
        awaitSpread();
    }

    private static String measured(String program, String engine) {
        return "{\"name\": \"%s\", \"job\": \"Measured\", \"config\": {\"%s\": \"%s\", \"engine\": \"%s\", \"commit.interval.ms\": \"100\"}}"
                .formatted(program, Measured.PROGRAM, program, engine);
    }

    /** Waits until every node reports that the jobs' tasks are spread evenly. */
    private void awaitSpread() {
        for (String job : List.of(SPREAD, HOSTED)) {
            awaitCluster("all nodes to have tasks of " + job, () -> {
                for (Millrace node : nodes) {
                    JsonNode status = node.get("/jobs/" + job);
                    List<Integer> tasks = status.path("nodes").findValues("tasks").stream()
                            .map(JsonNode::asInt)
                            .toList();
                    if (!tasks.equals(List.of(2, 2, 2))
                            || status.path("tasks").asInt() != SpreadEvents.PARTITIONS
                            || !status.path("state").asText().equals("RUNNING")) {
                        return false;
                    }
                }
                return true;
            });
        }
    }

    private void assertExactlyOnce(SpreadEvents events) throws Exception {
        for (String job : List.of(SPREAD, HOSTED)) {
            awaitCluster(
                    "all events to be counted by " + job,
                    () -> events.counted(job).equals(events.sent()));
            System.out.printf("longest gap in each partition's results, job %s: %s ms%n", job, events.maxGaps(job));
        }
        // Every node answers, whichever one owns the key.
        for (Millrace node : nodes) {
            for (Map.Entry<String, Long> sent : events.sent().entrySet()) {
                assertThat(node.get("/jobs/" + SPREAD + "/stores/counts?key=" + sent.getKey())
                                .path("value")
                                .asLong())
                        .isEqualTo(sent.getValue());
            }
        }
    }

    /** Waits until all nodes are in the ISR of every partition, so that another node may be killed. */
    private void awaitReplicas(Admin admin) {
        awaitCluster("all partitions to be on all nodes", () -> {
            Set<String> topics = admin.listTopics(new ListTopicsOptions().listInternal(true))
                    .names()
                    .get();
            return admin.describeTopics(topics).allTopicNames().get().values().stream()
                    .map(TopicDescription::partitions)
                    .flatMap(List::stream)
                    .allMatch(partition -> partition.isr().size() == NODES);
        });
    }

    /** Moves the leader of every partition, including the coordinators' partitions, while transactions are open. */
    private static void moveLeaders(Admin admin) throws Exception {
        Map<TopicPartition, Optional<NewPartitionReassignment>> moves = new HashMap<>();
        Set<String> topics = admin.listTopics(new ListTopicsOptions().listInternal(true))
                .names()
                .get();
        admin.describeTopics(topics)
                .allTopicNames()
                .get()
                .forEach((topic, description) -> description.partitions().forEach(partition -> {
                    List<Integer> replicas = new ArrayList<>(
                            partition.replicas().stream().map(Node::id).toList());
                    Collections.rotate(replicas, 1);
                    moves.put(
                            new TopicPartition(topic, partition.partition()),
                            Optional.of(new NewPartitionReassignment(replicas)));
                }));
        admin.alterPartitionReassignments(moves).all().get();
        admin.electLeaders(ElectionType.PREFERRED, moves.keySet()).partitions().get();
    }

    /** @param count the number of lines that must have been written and counted by both jobs */
    private void awaitBeyond(long count, TopicTail lines, TopicTail digits, TopicTail words) {
        awaitCluster("more than " + count + " lines", () -> !lines.last().isEmpty() && number(lines.last()) >= count);
        awaitCluster("more than " + count + " lines to be counted by the platform's own engine", () -> {
            Sum sum = new Sum(count);
            return List.copyOf(digits.lines()).stream()
                    .map(TopicTail.Line::value)
                    .filter(sum)
                    .findFirst()
                    .isPresent();
        });
        awaitCluster(
                "more than " + count + " lines to be counted by Kafka Streams",
                () -> List.copyOf(words.lines()).stream().anyMatch(line -> Long.parseLong(line.value()) > count + 1));
    }

    private static long number(String line) {
        return Long.parseLong(line.substring(line.indexOf(':') + 1));
    }

    /** Tests whether the latest counts of all digits add up to more than a threshold. */
    private static final class Sum implements Predicate<String> {

        private final Map<String, Long> counts = new HashMap<>();
        private final long threshold;

        Sum(long threshold) {
            this.threshold = threshold;
        }

        @Override
        public boolean test(String digit) {
            counts.put(digit.substring(0, 1), Long.parseLong(digit.substring(2)));
            return total() > threshold;
        }

        long total() {
            return counts.values().stream().mapToLong(Long::longValue).sum();
        }
    }

    private static long millisUntil(long nanos, TopicTail tail, Predicate<String> first) {
        TopicTail.Line found = List.copyOf(tail.lines()).stream()
                .filter(line -> first.test(line.value()))
                .findFirst()
                .orElseThrow();
        return (found.atNanos() - nanos) / 1_000_000;
    }

    private void assertExactlyOnce(DiaryConnectors connectors, String bootstrap) throws Exception {
        Millrace running = onlyNode("connectors", ConnectAndJobFailoverIT::runsConnectors);
        running.send("PUT", "/connectors/lines/stop", null);
        awaitCluster(
                "the source to stop",
                () -> running.get("/connectors/lines/status")
                        .at("/connector/state")
                        .asText()
                        .equals("STOPPED"));
        List<String> lines = TopicTail.committed(bootstrap, "lines");
        assertThat(lines)
                .isEqualTo(IntStream.range(0, lines.size())
                        .mapToObj(number -> "0:" + number)
                        .toList());

        Map<String, ToLongFunction<List<String>>> totals = Map.of(
                "digits",
                counts -> {
                    Sum sum = new Sum(0);
                    counts.forEach(sum::test);
                    return sum.total();
                },
                "word-counts",
                counts -> counts.stream().mapToLong(Long::parseLong).max().orElse(0) - 1);
        totals.forEach((topic, total) -> awaitCluster(
                "all " + lines.size() + " lines to be counted in " + topic,
                () -> total.applyAsLong(TopicTail.committed(bootstrap, topic)) >= lines.size()));
        // A repeated or decreasing count means that a record was not counted exactly once.
        Map<Character, List<Long>> digits = TopicTail.committed(bootstrap, "digits").stream()
                .collect(Collectors.groupingBy(
                        digit -> digit.charAt(0),
                        Collectors.mapping(digit -> Long.parseLong(digit.substring(2)), Collectors.toList())));
        digits.forEach((digit, counts) -> assertThat(counts)
                .as("lines that end in %s", digit)
                .isSorted()
                .doesNotHaveDuplicates()
                .endsWith((lines.size() - digit + '9') / 10L));
        // Every line has the word 0 and a unique word. In the first line, that word is also 0.
        List<Long> words = TopicTail.committed(bootstrap, "word-counts").stream()
                .map(Long::parseLong)
                .toList();
        assertThat(words.stream().filter(count -> count > 1).toList())
                .isSorted()
                .doesNotHaveDuplicates()
                .endsWith(lines.size() + 1L);
        assertThat(words.stream().filter(count -> count == 1).count())
                .isBetween(lines.size() - 1L, (long) lines.size());
        Set<String> delivered = new HashSet<>();
        awaitCluster("the sink to have all lines", () -> {
            connectors.diary("copy").stream()
                    .map(line -> line.substring(line.lastIndexOf(' ') + 1))
                    .forEach(delivered::add);
            return delivered.containsAll(lines);
        });
    }

    /** Waits until exactly one node matches, and returns it. */
    private Millrace onlyNode(String description, Predicate<JsonNode> predicate) {
        List<Millrace> matching = new ArrayList<>();
        awaitCluster("one node to run " + description, () -> {
            matching.clear();
            for (Millrace node : nodes) {
                if (node.alive() && predicate.test(node.get("/status").path("health"))) {
                    matching.add(node);
                }
            }
            return matching.size() == 1;
        });
        return matching.getFirst();
    }

    /** A node that runs the Connect runtime reports no health entry for it. */
    private static boolean runsConnectors(JsonNode health) {
        return health.findValuesAsText("kind").stream().noneMatch("connect"::equals);
    }

    private interface Condition {
        boolean isMet() throws Exception;
    }

    /** Waits for the condition, and tolerates nodes that are down. */
    private void awaitCluster(String description, Condition condition) {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        Exception lastError = null;
        while (true) {
            try {
                if (condition.isMet()) {
                    return;
                }
            } catch (IOException | java.util.concurrent.ExecutionException e) {
                lastError = e;
            } catch (Exception e) {
                throw new AssertionError("while waiting for " + description, e);
            }
            if (System.nanoTime() > deadline) {
                String outputs = nodes.stream().map(Millrace::output).collect(Collectors.joining("\n\n"));
                throw new AssertionError("waited " + TIMEOUT + " for " + description + ":\n" + outputs, lastError);
            }
            Pause.aMoment();
        }
    }
}
