package io.millrace.broker.mirror.control;

import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.ClusterMetadata;
import io.millrace.broker.metadata.MetadataRecord;
import io.millrace.broker.mirror.MirrorChanges;
import io.millrace.broker.mirror.MirrorPartition;
import io.millrace.broker.mirror.MirrorPartition.Reason;
import io.millrace.broker.mirror.MirrorPartition.State;
import io.millrace.broker.mirror.MirrorTopic.Phase;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;

/** Makes logs that differ from the source's follow it: after a partition has stopped, or for a failback. */
final class Realignment {

    private final MirrorSync sync;
    private final Target target;
    private final ClusterMetadata metadata;
    private final Operation operation;
    private final Scope scope;
    private final Findings findings = new Findings();
    /** The partitions that this operation has told to realign. */
    private final Set<TopicPartition> changed = new HashSet<>();
    /** The offsets from which their logs have other records than before. */
    private final Map<TopicPartition, Long> cuts = new HashMap<>();
    /** What earlier realignments gave up. */
    private final Map<TopicPartition, MirrorPartition.SetAside> before = new HashMap<>();

    Realignment(MirrorSync sync, Operation operation, Scope scope) {
        this.sync = sync;
        this.target = sync.target();
        this.metadata = target.metadata();
        this.operation = operation;
        this.scope = scope;
    }

    /** Turns the selected topics that both sides have into mirror topics. */
    Map<String, Object> failback() {
        MirrorConfig config = target.config();
        if (config.hasEnded()) {
            throw new IllegalStateException("mirror " + target.name() + " was promoted; a failback needs a new mirror"
                    + " on the former source: millrace mirror create NAME HOST:PORT --failback");
        }
        SourceState state = sync.follow(scope, new Findings());
        findings.addAll(state.findings());
        Set<String> topics = scope.select(state.topics().keySet());
        for (TopicPlanner.Step step : target.plan(config, state.topics().values(), new Findings())) {
            SourceTopic topic = step.topic();
            if (step instanceof TopicPlanner.Clash && fits(topic)) {
                metadata.decide(image -> MirrorChanges.adopt(
                        image, target.mirror(image), metadata.clusterId(), topic.name(), topic.id()));
                changed.addAll(target.partitions(List.of(topic.name())));
            }
        }
        topics.retainAll(target.topics(Target.FOLLOWING));
        return await(state, topics);
    }

    /** Continues the stopped partitions. A topic that is named and has none is realigned as a whole. */
    Map<String, Object> resync(boolean discards) {
        Set<String> topics = scope.select(target.topics(Phase.MIRRORING));
        SourceState state = sync.follow(scope, new Findings());
        List<TopicPartition> partitions = discards ? target.partitions(topics) : List.of();
        Map<TopicPartition, Long> starts = sync.local()
                .offsets(partitions, OffsetSpec.earliest(), IsolationLevel.READ_UNCOMMITTED, Site.TIMEOUT_MS);
        Map<TopicPartition, Long> ends = sync.local().ends(partitions, Site.TIMEOUT_MS);
        for (String name : topics) {
            SourceTopic topic = state.topics().get(name);
            if (topic == null) {
                findings.problems().add("topic " + name + " cannot be read at the source; see the mirror's status");
            } else if (fits(topic)) {
                metadata.decide(image -> changes(image, topic, discards));
            }
        }
        for (TopicPartition partition : partitions) {
            if (changed.contains(partition) && starts.getOrDefault(partition, 0L) < ends.getOrDefault(partition, 0L)) {
                findings.notes()
                        .add("partition " + partition + " discarded its offsets " + starts.getOrDefault(partition, 0L)
                                + " to " + (ends.get(partition) - 1));
            }
        }
        return await(state, topics);
    }

    private List<MetadataRecord> changes(ClusterImage image, SourceTopic topic, boolean discards) {
        List<TopicPartition> partitions = target.partitions(List.of(topic.name()));
        List<TopicPartition> stopped = partitions.stream()
                .filter(partition -> MirrorPartition.of(image, partition).stop().isPresent())
                .toList();
        partitions.forEach(it -> MirrorPartition.of(image, it).setAside().ifPresent(aside -> before.put(it, aside)));
        List<MetadataRecord> records = new ArrayList<>();
        boolean isRecreated = target.mark(topic.name())
                .filter(mark -> !mark.sourceTopicId().equals(topic.id()))
                .isPresent();
        if (isRecreated) {
            records.addAll(MirrorChanges.rebind(image, topic.name(), topic.id()));
        }
        for (TopicPartition partition : isRecreated || (stopped.isEmpty() && !scope.isWhole()) ? partitions : stopped) {
            Optional<Reason> reason =
                    MirrorPartition.of(image, partition).stop().map(MirrorPartition.Stop::reason);
            if (discards) {
                records.addAll(MirrorChanges.recopy(image, partition));
                if (isRecreated || reason.equals(Optional.of(Reason.DIVERGED))) {
                    cuts.put(partition, 0L);
                }
                changed.add(partition);
            } else if (!isRecreated && reason.equals(Optional.of(Reason.OTHER_CLUSTER))) {
                records.addAll(MirrorChanges.retry(image, partition));
            } else if (isRecreated || !reason.equals(Optional.of(Reason.GAP))) {
                records.addAll(MirrorChanges.realign(image, partition));
                changed.add(partition);
            }
        }
        return records;
    }

    private boolean fits(SourceTopic topic) {
        int here = target.partitions(List.of(topic.name())).size();
        if (here > topic.partitions()) {
            findings.problems()
                    .add("topic " + topic.name() + " has " + here + " partitions here, but " + topic.partitions()
                            + " at the source; add partitions there, or delete the topic here");
        }
        return here <= topic.partitions();
    }

    private Map<String, Object> await(SourceState state, Set<String> topics) {
        // Offsets only move forward from now on, so none may stay ahead of the source's.
        sync.groups().lower(group -> offsetsAtSource(state, group), findings);
        List<TopicPartition> partitions = target.partitions(topics);
        while (partitions.stream()
                .map(partition -> target.partition(partition).state())
                .anyMatch(now -> now == State.ALIGNING || now == State.DISCARDING)) {
            operation.pause("the leaders compare their logs with the source's");
        }
        List<Map<String, Object>> rows = new ArrayList<>();
        for (TopicPartition partition : partitions) {
            Optional<MirrorPartition.SetAside> aside =
                    target.partition(partition).setAside().filter(it -> !it.equals(before.get(partition)));
            aside.filter(it -> changed.contains(partition) && it.offset() < it.formerEnd())
                    .ifPresent(it -> cuts.put(partition, it.offset()));
            if (changed.contains(partition) || aside.isPresent()) {
                Map<String, Object> row = new LinkedHashMap<>();
                row.put("topic", partition.topic());
                row.put("partition", partition.partition());
                aside.ifPresent(it -> row.put("truncated_at", it.offset()));
                row.put(
                        "set_aside",
                        aside.map(MirrorPartition.SetAside::records).orElse(0L));
                rows.add(row);
                describeSetAside(target, partition, findings);
            }
        }
        warnOfUncompared();
        new StaleReaders(target, sync.local()).rewind(cuts, findings);
        if (cuts.containsKey(new TopicPartition(target.schemasTopic(), 0))) {
            // The registry on each node forgets what it has read only when its topic has another id.
            metadata.topicId(target.schemasTopic()).ifPresent(metadata.topicChanges()::delete);
            sync.follow(scope, findings);
        }
        findings.problems().addAll(target.stops(topics));
        return findings.addTo(new HashMap<>(Map.of("topics", rows)));
    }

    private void warnOfUncompared() {
        sync.source()
                .site()
                .offsets(cuts.keySet(), OffsetSpec.earliest(), IsolationLevel.READ_UNCOMMITTED, Site.TIMEOUT_MS)
                .forEach((partition, start) -> target.partition(partition)
                        .setAside()
                        .filter(aside -> aside.records() > 0 && aside.offset() < start)
                        .ifPresent(_ -> findings.warnings()
                                .add("the source has deleted the offsets before " + start + " of partition " + partition
                                        + ", so set-aside records from there may have reached it")));
    }

    private Map<TopicPartition, Long> offsetsAtSource(SourceState state, String group) {
        Map<TopicPartition, Long> offsets = new HashMap<>();
        state.offsets().getOrDefault(group, Map.of()).forEach((partition, it) -> offsets.put(partition, it.offset()));
        offsets.keySet().retainAll(changed);
        return offsets;
    }

    static void describeSetAside(Target target, TopicPartition partition, Findings findings) {
        target.partition(partition)
                .setAside()
                .filter(aside -> aside.records() > 0)
                .ifPresent(aside -> findings.notes()
                        .add("partition " + partition + " gave up " + aside.records() + " records from offset "
                                + aside.offset() + ", which the source lacks; they are in topic "
                                + MirrorChanges.setAsideTopic(partition.topic())));
    }
}
