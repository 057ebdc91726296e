package io.millrace.broker.mirror.control;

import io.millrace.broker.control.Reassignment;
import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.ClusterMetadata;
import io.millrace.broker.metadata.MetadataRecord;
import io.millrace.broker.metadata.Replication;
import io.millrace.broker.metadata.TopicChanges;
import io.millrace.broker.metadata.TopicImage;
import io.millrace.broker.mirror.Mirror;
import io.millrace.broker.mirror.MirrorChanges;
import io.millrace.broker.mirror.MirrorPartition;
import io.millrace.broker.mirror.MirrorTopic;
import io.millrace.broker.mirror.MirrorTopic.Phase;
import io.millrace.broker.mirror.control.TopicPlanner.LocalTopic;
import io.millrace.broker.mirror.control.TopicPlanner.Step;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidRequestException;

/**
 * One mirror's part of this cluster's metadata. Thread-safe; changes block until they are committed.
 *
 * @param schemasTopic where this cluster's schema registry reads its schemas
 */
record Target(ClusterMetadata metadata, String name, String schemasTopic) {

    static final Phase[] FOLLOWING = {Phase.MIRRORING, Phase.CUTTING_OVER};
    static final Phase[] READ_ONLY = {Phase.MIRRORING, Phase.CUTTING_OVER, Phase.FAILING_OVER};

    Mirror mirror() {
        return mirror(metadata.image());
    }

    Mirror mirror(ClusterImage image) {
        return Mirror.of(image, name).orElseThrow(() -> new InvalidRequestException("mirror " + name + " was deleted"));
    }

    MirrorConfig config() {
        return new MirrorConfig(mirror().options(), schemasTopic);
    }

    /** Returns the names of the mirror's topics that are in one of the phases, sorted. */
    Set<String> topics(Phase... phases) {
        List<Phase> wanted = List.of(phases);
        return MirrorTopic.all(metadata.image(), name).stream()
                .filter(topic -> wanted.contains(topic.phase()))
                .map(MirrorTopic::name)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    List<TopicPartition> partitions(Collection<String> topics) {
        ClusterImage image = metadata.image();
        return topics.stream()
                .flatMap(topic -> image.topic(topic).stream())
                .flatMap(topic ->
                        IntStream.range(0, topic.partitions()).mapToObj(i -> new TopicPartition(topic.name(), i)))
                .toList();
    }

    MirrorPartition partition(TopicPartition partition) {
        return MirrorPartition.of(metadata.image(), partition);
    }

    /** Returns what keeps partitions of these topics from being copied, with the way forward. */
    List<String> stops(Collection<String> topics) {
        List<String> stops = new ArrayList<>();
        for (TopicPartition partition : partitions(topics)) {
            partition(partition).stop().ifPresent(stop -> {
                String resync = "millrace mirror resync " + name + " " + partition.topic();
                String fix = switch (stop.reason()) {
                    case GAP -> "'" + resync + " --discard' replaces its records with the source's";
                    case OTHER_CLUSTER -> "correct the address, then run '" + resync + "'";
                    case DIVERGED, MISSED_DELETIONS, TOPIC_RECREATED ->
                        "'" + resync + "' sets aside what the source lacks and continues";
                };
                stops.add("partition " + partition + " has stopped at offset " + stop.offset() + ": " + stop.detail()
                        + "; " + fix);
            });
        }
        return stops;
    }

    List<Step> plan(MirrorConfig config, Collection<SourceTopic> source, Findings findings) {
        ClusterImage image = metadata.image();
        TopicSettings settings = new TopicSettings(
                config,
                metadata.settings().topicDefaults(),
                values -> metadata.topicChanges().checkConfig(name, values));
        return new TopicPlanner(name, settings)
                .plan(
                        source,
                        topic -> image.topic(topic)
                                .map(it -> new LocalTopic(it.partitions(), it.config(), MirrorTopic.of(image, topic))),
                        findings);
    }

    /** Reports a step that fails, so that the other topics still follow. */
    void apply(Step step, Findings findings) {
        SourceTopic topic = step.topic();
        TopicChanges changes = metadata.topicChanges();
        try {
            switch (step) {
                case TopicPlanner.Create create -> create(topic, create.config());
                case TopicPlanner.AddPartitions _ -> {
                    TopicImage here = following(topic.name());
                    int factor = Reassignment.targetFactor(metadata.partition(here, 0));
                    changes.addPartitions(
                            here.id(),
                            topic.partitions(),
                            changes.place(topic.partitions() - here.partitions(), factor),
                            false);
                }
                case TopicPlanner.Configure configure ->
                    metadata.configChanges()
                            .alter(
                                    new ConfigResource(ConfigResource.Type.TOPIC, topic.name()),
                                    _ -> {
                                        following(topic.name());
                                        return configure.config();
                                    },
                                    false);
                case TopicPlanner.Clash clash -> findings.problems().add(clash.describe());
            }
        } catch (RuntimeException e) {
            findings.problems().add("topic " + topic.name() + " cannot follow its source: " + e.getMessage());
        }
    }

    private TopicImage following(String topic) {
        ClusterImage image = metadata.image();
        return MirrorTopic.of(image, topic)
                .filter(mark -> mark.mirror().equals(name) && List.of(FOLLOWING).contains(mark.phase()))
                .flatMap(_ -> image.topic(topic))
                .orElseThrow(() -> new InvalidRequestException("it is no longer mirrored"));
    }

    private void create(SourceTopic topic, Map<String, String> config) {
        int factor = config().replicationFactor();
        TopicChanges changes = metadata.topicChanges();
        changes.create(
                topic.name(),
                topic.partitions(),
                changes.place(topic.partitions(), factor == 0 ? Replication.BY_CLUSTER_SIZE : factor),
                factor != 0,
                config,
                (image, _) -> {
                    Mirror mirror = mirror(image);
                    if (mirror.options().containsKey(MirrorConfig.ENDED)) {
                        throw new InvalidRequestException("the mirror was promoted");
                    }
                    return MirrorChanges.mark(mirror, metadata.clusterId(), topic.name(), topic.id());
                });
    }

    /** Moves those of the topics that are in one of the phases {@code from} to the next phase, in one commit. */
    void enter(Collection<String> topics, Phase next, Phase... from) {
        metadata.decide(image -> topics.stream()
                .filter(topic -> MirrorTopic.of(image, topic)
                        .filter(mark -> List.of(from).contains(mark.phase()))
                        .isPresent())
                .flatMap(topic -> MirrorChanges.enter(image, topic, next).stream())
                .toList());
    }

    /** Promotes all of these sealed topics or none. @param ends whether to {@link #end} the mirror in that commit */
    void promote(Set<String> topics, boolean ends) {
        metadata.decide(image -> {
            List<MetadataRecord> records = new ArrayList<>();
            topics.forEach(topic -> records.addAll(MirrorChanges.enter(image, topic, Phase.PROMOTED)));
            if (ends) {
                if (!topics.containsAll(topics(READ_ONLY))) {
                    throw new InvalidRequestException("the source has a new topic; run the cutover again");
                }
                records.add(ended(image));
            }
            return records;
        });
    }

    /** Makes the mirror take up no new topics. */
    void end() {
        metadata.decide(image -> List.of(ended(image)));
    }

    private MetadataRecord ended(ClusterImage image) {
        Mirror mirror = mirror(image);
        Map<String, String> options = new HashMap<>(mirror.options());
        options.put(MirrorConfig.ENDED, "true");
        return new Mirror(
                        name,
                        mirror.bootstrap(),
                        mirror.settings(),
                        mirror.sourceClusterId(),
                        mirror.bytesPerSecond(),
                        options)
                .record();
    }

    Optional<MirrorTopic> mark(String topic) {
        return MirrorTopic.of(metadata.image(), topic)
                .filter(mark -> mark.mirror().equals(name));
    }
}
