package io.millrace.broker.mirror;

import io.millrace.api.health.HealthCheck;
import io.millrace.api.metrics.Meter;
import io.millrace.api.metrics.MeterSource;
import io.millrace.api.metrics.Meters;
import io.millrace.api.metrics.Tags;
import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.ClusterMetadata;
import io.millrace.broker.metadata.LedPartition;
import io.millrace.broker.metadata.LogTruncation;
import io.millrace.broker.metadata.MetadataRecord;
import io.millrace.broker.metadata.PartitionState;
import io.millrace.broker.mirror.PartitionTask.Change;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs a task for each mirror partition that this node leads, and records their changes together. Thread-safe. */
public final class NodeMirrors implements HealthCheck, MeterSource, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(NodeMirrors.class);
    private static final Meter FETCHED_BYTES = Meter.counter(
            "millrace_mirror_fetched_bytes_total",
            "Bytes of records that this node has fetched from a mirror's source.");
    private static final long TICK_MS = 100;
    private static final long IDLE_MS = 60_000;
    /** An election at the source is no finding. */
    private static final long GRACE_MS = 5_000;

    private final ClusterMetadata metadata;
    private final Supplier<Map<String, String>> localClient;
    private final Worker worker = new Worker();
    private final Map<String, Bandwidth> bandwidths = new ConcurrentHashMap<>();
    private final Map<String, Source> sources = new HashMap<>();
    private final Map<TopicPartition, PartitionTask> tasks = new HashMap<>();
    private volatile boolean stale = true;
    private volatile List<Finding> findings = List.of();

    /** @param localClient returns the settings with which a client writes to this cluster */
    public NodeMirrors(ClusterMetadata metadata, Supplier<Map<String, String>> localClient) {
        this.metadata = metadata;
        this.localClient = localClient;
        worker.start("mirrors", this::run);
    }

    /** Call when the metadata has changed. Does not block. */
    public void onChange() {
        stale = true;
        worker.wake();
    }

    private void run() {
        while (!worker.isStopped()) {
            try {
                if (stale) {
                    stale = false;
                    assign(metadata.image());
                }
                step();
                report(problems());
            } catch (RuntimeException | OutOfMemoryError e) {
                stale = true;
                report(List.of(new Finding("mirror", "all", State.FAILED, Worker.describe(e))));
            }
            worker.pause(tasks.isEmpty() && !stale ? IDLE_MS : TICK_MS);
        }
        tasks.values().forEach(PartitionTask::cancel);
        sources.values().forEach(Source::close);
    }

    private void assign(ClusterImage image) {
        Map<TopicPartition, PartitionTask> former = new HashMap<>(tasks);
        List<Mirror> mirrors = Mirror.all(image);
        mirrors.forEach(mirror -> assign(image, mirror, former));
        former.forEach((partition, task) -> {
            task.cancel();
            tasks.remove(partition, task);
        });
        bandwidths.keySet().retainAll(mirrors.stream().map(Mirror::name).toList());
        Set<Source> used = tasks.values().stream().map(PartitionTask::source).collect(Collectors.toSet());
        sources.values().stream().filter(source -> !used.contains(source)).forEach(Source::close);
        sources.values().retainAll(used);
    }

    /** Takes the tasks that continue out of {@code former}. */
    private void assign(ClusterImage image, Mirror mirror, Map<TopicPartition, PartitionTask> former) {
        Bandwidth bandwidth = bandwidths.computeIfAbsent(mirror.name(), _ -> new Bandwidth());
        Set<String> topics = new HashSet<>();
        int all = 0;
        int here = 0;
        for (MirrorTopic topic : MirrorTopic.all(image, mirror.name())) {
            if (topic.phase() == MirrorTopic.Phase.PROMOTED) {
                continue;
            }
            for (TopicPartition partition : MirrorChanges.partitions(image, topic.name())) {
                all++;
                LedPartition led = metadata.leader(partition).orElse(null);
                if (led == null || !isLed(image, led)) {
                    continue;
                }
                here++;
                topics.add(topic.name());
                Source source = source(mirror, bandwidth);
                PartitionTask task = tasks.get(partition);
                if (task != null && task.led().equals(led) && task.source().equals(source)) {
                    former.remove(partition);
                } else {
                    Optional.ofNullable(task).ifPresent(PartitionTask::cancel);
                    task = new PartitionTask(led, source, worker::wake);
                    tasks.put(partition, task);
                }
                task.update(topic, MirrorPartition.of(image, partition));
            }
        }
        if (here > 0) {
            bandwidth.setLimit((double) mirror.bytesPerSecond() * here / all);
            sources.get(mirror.name()).metadata().setTopics(topics);
        }
    }

    private Source source(Mirror mirror, Bandwidth bandwidth) {
        return sources.compute(mirror.name(), (_, existing) -> {
            if (existing != null && existing.serves(mirror)) {
                return existing;
            }
            Optional.ofNullable(existing).ifPresent(Source::close);
            return new Source(mirror, metadata, localClient, bandwidth, worker::wake);
        });
    }

    /** The logs follow a moment after the image, which may already have another leader or a truncation. */
    private boolean isLed(ClusterImage image, LedPartition led) {
        TopicPartition partition = led.log().topicPartition();
        PartitionState state = image.topic(led.log().topicId())
                .map(topic -> image.partition(topic, partition.partition()))
                .orElse(null);
        return state != null
                && state.leader() == metadata.self().id()
                && (image.nodes().isEmpty()
                        ? LogTruncation.minLeaderEpoch(image, partition) <= led.leaderEpoch()
                        : state.leaderEpoch() == led.leaderEpoch());
    }

    private void step() {
        Map<String, Boolean> fenced = new HashMap<>();
        Map<PartitionTask, Change> changes = new HashMap<>();
        Map<Source, Set<Node>> brokers = new HashMap<>();
        for (PartitionTask task : tasks.values()) {
            task.step(() -> fenced.computeIfAbsent(task.topic().name(), this::isFenced))
                    .ifPresent(change -> changes.put(task, change));
            task.sourceBroker().ifPresent(brokers.computeIfAbsent(task.source(), _ -> new HashSet<>())::add);
        }
        if (changes.isEmpty()) {
            brokers.forEach(Source::retain);
            return;
        }
        try {
            metadata.decide(image -> changes.entrySet().stream()
                    .flatMap(change -> records(image, change.getKey(), change.getValue()).stream())
                    .toList());
            changes.forEach(NodeMirrors::log);
        } catch (RuntimeException e) {
            changes.keySet().forEach(task -> task.fail("cannot record the partition's state: " + Worker.describe(e)));
        }
        onChange();
    }

    private boolean isFenced(String topic) {
        ClusterImage image = metadata.image();
        return MirrorChanges.partitions(image, topic).stream()
                .allMatch(partition ->
                        MirrorPartition.of(image, partition).point().isPresent());
    }

    /** Returns nothing if the change was decided on a state that is no longer current. */
    private List<MetadataRecord> records(ClusterImage image, PartitionTask task, Change change) {
        TopicPartition partition = task.led().log().topicPartition();
        if (!isLed(image, task.led())
                || !MirrorTopic.of(image, partition.topic()).equals(Optional.of(task.topic()))
                || !MirrorPartition.of(image, partition).equals(task.stored())) {
            return List.of();
        }
        List<MetadataRecord> records = new ArrayList<>(List.of(change.next().record(partition)));
        change.truncateTo().ifPresent(offset -> records.addAll(LogTruncation.records(image, task.led(), offset)));
        return records;
    }

    private static void log(PartitionTask task, Change change) {
        TopicPartition partition = task.led().log().topicPartition();
        if (change.next().state() == MirrorPartition.State.STOPPED) {
            LOG.error(
                    "{}: the mirror has stopped, because {}",
                    partition,
                    change.next().stop().orElseThrow().detail());
        }
        change.truncateTo()
                .ifPresent(offset -> LOG.warn("{}: truncated to offset {} to follow its source", partition, offset));
    }

    /** Returns one finding for each mirror. */
    private List<Finding> problems() {
        long before = Worker.now() - GRACE_MS;
        return tasks.values().stream()
                .filter(task -> task.problem().filter(it -> it.since() < before).isPresent())
                .collect(Collectors.groupingBy(task -> task.topic().mirror()))
                .entrySet()
                .stream()
                .map(mirror -> finding(mirror.getKey(), mirror.getValue()))
                .toList();
    }

    private static Finding finding(String mirror, List<PartitionTask> troubled) {
        PartitionTask first = troubled.getFirst();
        String others = troubled.size() == 1 ? "" : " and " + (troubled.size() - 1) + " more";
        return new Finding(
                "mirror",
                mirror,
                State.DEGRADED,
                "partition " + first.led().log().topicPartition() + others + ": "
                        + first.problem().orElseThrow().text());
    }

    private void report(List<Finding> current) {
        for (Finding finding : current) {
            if (findings.stream().noneMatch(known -> known.name().equals(finding.name()))) {
                LOG.warn("mirror {}: {}", finding.name(), finding.detail());
            }
        }
        findings = current;
    }

    @Override
    public List<Finding> findings() {
        return findings;
    }

    @Override
    public void tell(Meters meters) {
        bandwidths.forEach(
                (mirror, bandwidth) -> meters.counter(FETCHED_BYTES, Tags.of("mirror", mirror), bandwidth::totalBytes));
    }

    @Override
    public void close() {
        worker.stopAndJoin();
    }
}
