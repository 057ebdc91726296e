package io.millrace.itest.support;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.BrokerIdNotRegisteredException;
import org.apache.kafka.common.errors.NoReassignmentInProgressException;

/** Operator actions on a three-node cluster and on the directories of its stopped nodes. */
public final class OperatorActions implements AutoCloseable {

    private static final Duration TIMEOUT = Duration.ofSeconds(180);
    private static final int REPLICAS = 3;

    private final Admin admin;

    public OperatorActions(String bootstrap) {
        this.admin = Admin.create(
                ClientSettings.of(bootstrap, Map.of("default.api.timeout.ms", "10000", "request.timeout.ms", "5000")));
    }

    /** Waits until every partition has three replicas, all in sync, so that one disk may be lost. */
    public void awaitFullReplication() {
        retry("full replication", () -> {
            Set<String> topics = admin.listTopics(new ListTopicsOptions().listInternal(true))
                    .names()
                    .get();
            return admin.describeTopics(topics).allTopicNames().get().values().stream()
                    .flatMap(topic -> topic.partitions().stream())
                    .allMatch(partition -> partition.replicas().size() == REPLICAS
                            && partition.isr().size() == REPLICAS);
        });
    }

    public void move(TopicPartition partition, List<Integer> replicas) {
        reassign(partition, Optional.of(new NewPartitionReassignment(replicas)));
    }

    public void cancelMove(TopicPartition partition) {
        reassign(partition, Optional.empty());
    }

    private void reassign(TopicPartition partition, Optional<NewPartitionReassignment> target) {
        retry(
                "the reassignment of " + partition,
                () -> succeeds(
                        () -> admin.alterPartitionReassignments(Map.of(partition, target))
                                .all()
                                .get(),
                        NoReassignmentInProgressException.class));
    }

    /** @param value null for the default */
    public void setMinIsr(String topic, String value) {
        AlterConfigOp change = new AlterConfigOp(
                new ConfigEntry("min.insync.replicas", value),
                value == null ? AlterConfigOp.OpType.DELETE : AlterConfigOp.OpType.SET);
        retry("the change of min.insync.replicas", () -> {
            admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.TOPIC, topic), List.of(change)))
                    .all()
                    .get();
            return true;
        });
    }

    public void unregister(int node) {
        retry(
                "node " + node + " to be unregistered",
                () -> succeeds(() -> admin.unregisterBroker(node).all().get(), BrokerIdNotRegisteredException.class));
    }

    /** @param alreadyDone the error which means that the request has already taken effect */
    private static boolean succeeds(Callable<?> request, Class<? extends Exception> alreadyDone) throws Exception {
        try {
            request.call();
        } catch (ExecutionException e) {
            if (!alreadyDone.isInstance(e.getCause())) {
                throw e;
            }
        }
        return true;
    }

    private static void retry(String description, Callable<Boolean> attempt) {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        Exception lastError = null;
        while (System.nanoTime() < deadline) {
            try {
                if (attempt.call()) {
                    return;
                }
            } catch (Exception e) {
                lastError = e;
            }
            Pause.aMoment();
        }
        throw new AssertionError("waited " + TIMEOUT + " for " + description, lastError);
    }

    /** Deletes a segment, truncates it, or flips one of its bits. Returns a description of the damage. */
    public static String damage(Path log, Random random) throws IOException {
        List<Path> segments;
        try (Stream<Path> files = Files.list(log)) {
            segments = files.filter(file ->
                            file.toString().endsWith(".log") && file.toFile().length() > 0)
                    .sorted()
                    .toList();
        }
        Path segment = random.nextBoolean() ? segments.getLast() : segments.get(random.nextInt(segments.size()));
        int kind = random.nextInt(3);
        if (kind == 0) {
            Files.delete(segment);
            return "removed " + segment;
        }
        try (RandomAccessFile file = new RandomAccessFile(segment.toFile(), "rw")) {
            long position = random.nextLong(file.length());
            if (kind == 1) {
                file.setLength(position);
                return "truncated " + segment + " to " + position + " bytes";
            }
            file.seek(position);
            int value = file.read();
            file.seek(position);
            file.write(value ^ 1 << random.nextInt(Byte.SIZE));
            return "flipped a bit in byte " + position + " of " + segment;
        }
    }

    /** Replaces {@code to}. */
    public static void copy(Path from, Path to) throws IOException {
        delete(to);
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Files.copy(
                        file,
                        to.resolve(from.relativize(file)),
                        StandardCopyOption.COPY_ATTRIBUTES,
                        LinkOption.NOFOLLOW_LINKS);
            }
        }
    }

    public static void delete(Path root) throws IOException {
        if (Files.exists(root)) {
            try (Stream<Path> files = Files.walk(root)) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(file);
                }
            }
        }
    }

    @Override
    public void close() {
        admin.close(Duration.ZERO);
    }
}
