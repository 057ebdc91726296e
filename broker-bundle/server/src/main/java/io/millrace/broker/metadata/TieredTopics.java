package io.millrace.broker.metadata;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.millrace.broker.config.NodeSettings;
import io.millrace.broker.config.TierKeys;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.internals.Topic;

/**
 * What the metadata knows of tiered storage. Pure.
 *
 * <p>A topic that was ever tiered has a value with its generation, which rises whenever tiered storage is switched off
 * or on again. The value outlives the topic until its objects are deleted. A partition has a value from before its
 * local log first lacks records, so that a missing manifest is never taken for an empty one.
 */
public final class TieredTopics {

    /** The values are named {@code TOPIC_ID} and {@code TOPIC_ID/PARTITION}. */
    public static final String KIND = "tier";

    private static final Pattern VALUE = Pattern.compile("version=1 generation=(\\d+)( .*)?");

    /** @param hasManifest whether the local log may lack records, which only the manifest can tell */
    public record State(boolean enabled, int generation, boolean hasManifest) {

        /** Whether the store may have objects of the partition. */
        public boolean usesStore() {
            return enabled || generation > 0;
        }
    }

    private TieredTopics() {}

    public static boolean any(ClusterImage image) {
        return !image.values().of(KIND).isEmpty();
    }

    public static boolean anyHasManifest(ClusterImage image) {
        return image.values().of(KIND).keySet().stream().anyMatch(name -> name.contains("/"));
    }

    public static State state(ClusterImage image, Uuid topicId, int partition) {
        TopicImage topic = image.topic(topicId).orElse(null);
        if (topic == null) {
            return new State(false, 0, false);
        }
        int generation = Math.max(0, generation(image, topicId.toString()));
        return new State(
                TierKeys.isEnabled(topic.config()),
                generation,
                generation(image, topicId + "/" + partition) == generation);
    }

    /** Returns -1 if there is no such value. */
    private static int generation(ClusterImage image, String name) {
        byte[] value = image.values().get(KIND, name);
        if (value == null) {
            return -1;
        }
        Matcher fields = VALUE.matcher(new String(value, US_ASCII));
        if (!fields.matches()) {
            throw new IllegalStateException("the tiered storage record " + name + " was written by a later release");
        }
        return Integer.parseInt(fields.group(1));
    }

    public static MetadataRecord.ValueSet topicRecord(Uuid topicId, int generation) {
        return value(topicId.toString(), generation);
    }

    public static MetadataRecord.ValueSet manifestRecord(Uuid topicId, int partition, int generation) {
        return value(topicId + "/" + partition, generation);
    }

    private static MetadataRecord.ValueSet value(String name, int generation) {
        return new MetadataRecord.ValueSet(KIND, name, ("version=1 generation=" + generation).getBytes(US_ASCII));
    }

    /** Returns the deleted topics whose objects may still exist. A stale image can only lack some. */
    public static List<Uuid> deleted(ClusterImage image) {
        return image.values().of(KIND).keySet().stream()
                .filter(name -> !name.contains("/"))
                .map(Uuid::fromString)
                .filter(id -> image.topic(id).isEmpty())
                .toList();
    }

    /** Returns the records that remove a deleted topic's values. */
    public static List<MetadataRecord.ValueSet> forget(ClusterImage image, Uuid topicId) {
        return image.values().of(KIND).keySet().stream()
                .filter(name -> name.startsWith(topicId.toString()))
                .map(name -> new MetadataRecord.ValueSet(KIND, name, null))
                .toList();
    }

    /** Returns the records to commit together with a change of the topic's own settings. */
    static List<MetadataRecord> onChange(
            ClusterImage image, Uuid topicId, Map<String, String> before, Map<String, String> after) {
        if (TierKeys.isEnabled(before) == TierKeys.isEnabled(after)) {
            return List.of();
        }
        return List.of(topicRecord(topicId, generation(image, topicId.toString()) + 1));
    }

    /** @throws InvalidConfigurationException if the topic's own settings may not change like that */
    static void check(
            ClusterImage image,
            NodeSettings node,
            String topic,
            Map<String, String> before,
            Map<String, String> after) {
        if (TierKeys.isEnabled(before)) {
            if (!TierKeys.isEnabled(after) && !Boolean.parseBoolean(after.get("remote.log.delete.on.disable"))) {
                throw new InvalidConfigurationException(TierKeys.ENABLE + "=false deletes the remote records of topic "
                        + topic + "; confirm it with remote.log.delete.on.disable=true, or keep them and stop"
                        + " uploading with remote.log.copy.disable=true");
            }
        } else if (TierKeys.isEnabled(after)) {
            if (Topic.isInternal(topic)) {
                throw new InvalidConfigurationException(
                        TierKeys.ENABLE + "=true is not allowed for the internal topic " + topic);
            }
            if (!TierKeys.hasStore(node)) {
                throw new InvalidConfigurationException(TierKeys.ENABLE + "=true requires an object store; set "
                        + TierKeys.URL + " on all nodes and restart them");
            }
            if (MetadataVersion.usable(image) < MetadataVersion.TIERED_STORAGE) {
                throw new InvalidConfigurationException(TierKeys.ENABLE + "=true requires metadata version "
                        + MetadataVersion.TIERED_STORAGE + ", but the cluster is at " + MetadataVersion.usable(image)
                        + "; upgrade all nodes first");
            }
        }
    }

    /** @throws InvalidConfigurationException if the node's new defaults do not fit a tiered topic */
    static void checkDefaults(ClusterImage image, NodeSettings next) {
        TierKeys.checkDefaults(next);
        TopicDefaults defaults = TopicDefaults.of(next);
        for (TopicImage topic : image.topics()) {
            try {
                if (TierKeys.isEnabled(topic.config())) {
                    defaults.check(topic.config());
                }
            } catch (InvalidConfigurationException e) {
                throw new InvalidConfigurationException("topic " + topic.name() + ": " + e.getMessage());
            }
        }
    }
}
