package io.millrace.remote;

import io.millrace.api.health.HealthCheck;
import io.millrace.table.CompactedTopic;
import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects when a topic that holds the platform's state is deleted or no longer compacted. An external cluster cannot
 * be made to reject such changes. The ids of the topics that this node has used are stored in its data directory.
 * Thread-safe.
 */
final class StateTopics implements HealthCheck {

    static final String FILE = "state-topics.properties";

    private static final Logger LOG = LoggerFactory.getLogger(StateTopics.class);
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration INITIAL_INTERVAL = Duration.ofSeconds(1);
    private static final Duration MAX_INTERVAL = Duration.ofSeconds(30);

    private final Admin admin;
    private final String clusterId;
    private final Set<String> names;
    private final Path file;
    private volatile List<Finding> findings = List.of();

    StateTopics(Admin admin, String clusterId, Set<String> names, Path file) {
        this.admin = admin;
        this.clusterId = clusterId;
        this.names = new TreeSet<>(names);
        this.file = file;
    }

    /** Returns why the node must not start on these topics: one is lost, or the check could not be completed. */
    Optional<String> startupProblem() throws InterruptedException {
        try {
            return Files.exists(file) ? check().stream().findFirst() : Optional.empty();
        } catch (KafkaException | IOException e) {
            return Optional.of("cannot check the topics " + names + " against " + file + ": " + e);
        }
    }

    /** Checks until the thread is interrupted; more often at first, while the topics are being created. */
    void watch() throws InterruptedException {
        Duration interval = INITIAL_INTERVAL;
        while (true) {
            Thread.sleep(interval);
            interval = Duration.ofSeconds(Math.min(interval.toSeconds() + 1, MAX_INTERVAL.toSeconds()));
            List<Finding> before = findings;
            try {
                check();
            } catch (KafkaException e) {
                LOG.debug("cannot describe the topics {}; the group's health check reports the cause", names, e);
            } catch (IOException e) {
                findings = List.of(finding(FILE, "cannot read or write " + file + ": " + e));
            }
            findings.stream().filter(found -> !before.contains(found)).forEach(found -> LOG.error(found.detail()));
        }
    }

    /** @return a message for each lost topic */
    private List<String> check() throws InterruptedException, IOException {
        Properties knownIds = read();
        List<String> losses = new ArrayList<>();
        List<Finding> found = new ArrayList<>();
        boolean isChanged = false;
        for (String name : names) {
            StateTopic topic = describe(name);
            if (topic == null) {
                continue;
            }
            String key = clusterId + "/" + name;
            Optional<String> loss = topic.loss(knownIds.getProperty(key))
                    .map(message ->
                            message + "; to continue with the current state, remove the topic's line from " + file);
            loss.ifPresent(losses::add);
            loss.or(topic::risk).ifPresent(problem -> found.add(finding(name, problem)));
            if (loss.isEmpty() && topic.isUsable()) {
                isChanged |= !topic.id().equals(knownIds.setProperty(key, topic.id()));
            }
        }
        findings = List.copyOf(found);
        if (isChanged) {
            write(knownIds);
        }
        return losses;
    }

    /** @return null if the name is invalid or access is denied; the topic's users report these errors */
    private StateTopic describe(String name) throws InterruptedException {
        CompactedTopic topic = new CompactedTopic(name, admin, REQUEST_TIMEOUT);
        try {
            return topic.describe()
                    .map(found -> Objects.requireNonNullElse(found.topicId(), Uuid.ZERO_UUID))
                    .map(id -> id.equals(Uuid.ZERO_UUID) ? StateTopic.NO_ID : id.toString())
                    .map(id -> new StateTopic(name, id, topic.presumedPolicy()))
                    .orElse(StateTopic.missing(name));
        } catch (UnknownTopicOrPartitionException _) {
            return StateTopic.missing(name);
        } catch (AuthorizationException | InvalidTopicException _) {
            return null;
        } catch (InterruptException _) {
            throw new InterruptedException();
        }
    }

    private Properties read() throws IOException {
        Properties knownIds = new Properties();
        if (Files.exists(file)) {
            try (Reader reader = Files.newBufferedReader(file)) {
                knownIds.load(reader);
            }
        }
        return knownIds;
    }

    private void write(Properties knownIds) throws IOException {
        Path next = file.resolveSibling(FILE + ".new");
        try (var writer = Files.newBufferedWriter(
                next,
                StandardOpenOption.CREATE,
                StandardOpenOption.WRITE,
                StandardOpenOption.TRUNCATE_EXISTING,
                StandardOpenOption.SYNC)) {
            knownIds.store(writer, "CLUSTER/TOPIC=ID of the topics that hold this node's state");
        }
        Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
    }

    private static Finding finding(String name, String problem) {
        return new Finding("state topic", name, State.DEGRADED, problem);
    }

    @Override
    public List<Finding> findings() {
        return findings;
    }
}
