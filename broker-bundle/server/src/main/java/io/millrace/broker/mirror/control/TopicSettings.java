package io.millrace.broker.mirror.control;

import io.millrace.broker.config.TopicKeys;
import io.millrace.broker.metadata.MirrorMarks;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.errors.ApiException;

/**
 * Derives the settings of a mirror topic from those of its source. Pure.
 *
 * @param defaults what a topic of this cluster has unless it is set
 * @param check returns settings in their stored form, or throws an {@link ApiException}
 */
record TopicSettings(MirrorConfig config, Map<String, String> defaults, UnaryOperator<Map<String, String>> check) {

    /** These decide which records a topic keeps and accepts, so they follow even if the brokers set them. */
    private static final Set<String> INHERITED = Set.of(
            "cleanup.policy",
            "retention.ms",
            "retention.bytes",
            "delete.retention.ms",
            "min.compaction.lag.ms",
            "max.compaction.lag.ms",
            "max.message.bytes",
            "message.timestamp.type",
            "compression.type");

    /** @param current the mirror topic's settings so far */
    Map<String, String> derive(SourceTopic source, Map<String, String> current, Findings findings) {
        Map<String, String> wanted = new TreeMap<>(source.inherited());
        wanted.entrySet()
                .removeIf(entry ->
                        !INHERITED.contains(entry.getKey()) || entry.getValue().equals(defaults.get(entry.getKey())));
        wanted.putAll(source.own());
        wanted.keySet().removeIf(config::excludesSetting);
        for (String name : Set.copyOf(wanted.keySet())) {
            if (MirrorMarks.isLocalSetting(name)) {
                wanted.remove(name);
                findings.notes().add("the topic setting " + name + " belongs to the source's nodes and is not copied");
            }
        }
        Map<String, String> kept = new HashMap<>(current);
        kept.keySet().removeIf(name -> !MirrorMarks.isLocalSetting(name) && !config.excludesSetting(name));
        Map<String, String> overrides = config.topicOverrides();
        if (wanted.getOrDefault("cleanup.policy", defaults.get("cleanup.policy"))
                        .contains("compact")
                && overrides.keySet().removeIf(MirrorMarks::isLocalSetting)) {
            findings.notes().add("compacted topics are not tiered");
        }
        wanted.putAll(overrides);
        return acceptable(source.name(), kept, wanted, findings);
    }

    private Map<String, String> acceptable(
            String topic, Map<String, String> kept, Map<String, String> wanted, Findings findings) {
        Map<String, String> all = new HashMap<>(kept);
        all.putAll(wanted);
        try {
            return check.apply(all);
        } catch (ApiException _) {
            Map<String, String> accepted = kept;
            for (Map.Entry<String, String> setting : wanted.entrySet()) {
                Map<String, String> next = new HashMap<>(accepted);
                next.put(setting.getKey(), setting.getValue());
                try {
                    accepted = check.apply(next);
                } catch (ApiException e) {
                    String reason = TopicKeys.exists(setting.getKey()) ? e.getMessage() : "Millrace lacks it";
                    findings.warnings()
                            .add("topic " + topic + ": the setting " + setting.getKey() + "=" + setting.getValue()
                                    + " is not copied (" + reason + "); to accept that, add it to exclude.settings");
                }
            }
            return accepted;
        }
    }
}
