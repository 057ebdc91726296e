package io.millrace.broker.mirror.control;

import io.millrace.broker.mirror.Mirror;
import io.millrace.broker.mirror.MirrorPartition;
import io.millrace.broker.mirror.MirrorPartition.State;
import io.millrace.broker.mirror.MirrorTopic;
import io.millrace.broker.mirror.MirrorTopic.Phase;
import io.millrace.broker.mirror.SourceSettings;
import io.millrace.broker.mirror.control.LagHistory.Lag;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.common.TopicPartition;

/** Describes a mirror as JSON. A lag that is unknown is null; a promoted topic has none. */
final class MirrorStatus {

    private MirrorStatus() {}

    static Map<String, Object> of(MirrorSync sync) {
        Target target = sync.target();
        Mirror mirror = target.mirror();
        Findings findings = sync.findings();
        List<Map<String, Object>> topics = new ArrayList<>();
        List<Optional<Lag>> lags = new ArrayList<>();
        for (String name : target.topics(Phase.values())) {
            target.mark(name).ifPresent(mark -> {
                Map<String, Object> topic = topic(target, mark, findings);
                if (mark.phase() != Phase.PROMOTED) {
                    lags.add(sync.lags().of(name));
                    if (lags.getLast().isEmpty() && !findings.problems().isEmpty()) {
                        topic.replace("state", "mirroring", "stalled");
                    }
                    topic.put("lag_records", lags.getLast().map(Lag::records).orElse(null));
                    topic.put("lag_seconds", lags.getLast().map(Lag::seconds).orElse(null));
                }
                topics.add(topic);
            });
        }
        boolean isPromoted = sync.hasEnded() && lags.isEmpty();
        boolean isStarting = !isPromoted && sync.isStarting();
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("name", mirror.name());
        json.put("source", mirror.bootstrap());
        json.put("source_cluster_id", mirror.sourceClusterId());
        json.put("state", isPromoted ? "promoted" : state(sync, findings));
        json.put("healthy", !isStarting && findings.unhealthy().isEmpty());
        if (!isPromoted) {
            boolean isKnown = !isStarting
                    && findings.problems().isEmpty()
                    && lags.stream().allMatch(Optional::isPresent);
            List<Lag> known = lags.stream().flatMap(Optional::stream).toList();
            json.put(
                    "lag_records",
                    isKnown ? known.stream().mapToLong(Lag::records).sum() : null);
            json.put(
                    "lag_seconds",
                    isKnown ? known.stream().mapToLong(Lag::seconds).max().orElse(0) : null);
        }
        json.put("topics", topics);
        json.put("groups", sync.groups().count());
        Map<String, String> config = new TreeMap<>(target.config().values());
        config.remove(MirrorConfig.ENDED);
        json.put("config", config);
        json.put("client_config", new TreeMap<>(SourceSettings.redacted(mirror.settings())));
        json.put("operation", sync.operation().map(Operation::toJson).orElse(null));
        return findings.addTo(json);
    }

    static String state(MirrorSync sync, Findings findings) {
        if (sync.hasEnded()) {
            return "failing over";
        }
        if (sync.isStarting()) {
            return "starting";
        }
        return findings.problems().isEmpty() ? "mirroring" : "stalled";
    }

    private static Map<String, Object> topic(Target target, MirrorTopic mark, Findings findings) {
        List<TopicPartition> partitions = target.partitions(List.of(mark.name()));
        List<State> states = partitions.stream()
                .map(target::partition)
                .map(MirrorPartition::state)
                .toList();
        String state = mark.phase().name().toLowerCase(Locale.ROOT).replace('_', ' ');
        if (mark.phase() == Phase.MIRRORING && states.contains(State.STOPPED)) {
            state = "stopped";
        } else if (mark.phase() == Phase.MIRRORING
                && (states.contains(State.ALIGNING) || states.contains(State.DISCARDING))) {
            state = "resyncing";
        }
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("topic", mark.name());
        json.put("state", state);
        json.put("partitions", partitions.size());
        if (mark.phase() == Phase.PROMOTED) {
            json.put(
                    "end_offsets",
                    partitions.stream()
                            .flatMap(partition -> target.partition(partition).point().stream())
                            .map(MirrorPartition.Point::offset)
                            .toList());
        }
        partitions.forEach(partition -> Realignment.describeSetAside(target, partition, findings));
        return json;
    }
}
