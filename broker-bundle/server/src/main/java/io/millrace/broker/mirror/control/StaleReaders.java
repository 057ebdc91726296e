package io.millrace.broker.mirror.control;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.api.text.FieldLine;
import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.MetadataRecord.ValueSet;
import io.millrace.broker.metadata.MirrorMarks;
import io.millrace.broker.metadata.TopicImage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/**
 * The groups that have read records which a realignment replaced. Each is recorded in the metadata, and is a warning
 * until it is rewound. A job or view is never rewound, because its state includes those records; it must be rebuilt.
 */
record StaleReaders(Target target, Site local) {

    private static final String KIND = "mirror-reader";
    private static final String SHARE = "share";

    /** @param changelog the id of a topic with the group's state; zero if it has none */
    private record Reader(String group, boolean isShared, Uuid changelog, TopicPartition partition, long offset) {

        static Reader parse(byte[] value) {
            FieldLine line = FieldLine.parse(new String(value, UTF_8));
            return new Reader(
                    line.text("group"),
                    Boolean.parseBoolean(line.text("share")),
                    Uuid.fromString(line.text("changelog")),
                    new TopicPartition(line.text("topic"), line.getInt("partition")),
                    line.getLong("offset"));
        }

        byte[] encode() {
            return new FieldLine("reader")
                    .with("version", 1)
                    .with("group", group)
                    .with("share", isShared)
                    .with("changelog", changelog)
                    .with("topic", partition.topic())
                    .with("partition", partition.partition())
                    .with("offset", offset)
                    .toString()
                    .getBytes(UTF_8);
        }

        boolean hasState() {
            return !changelog.equals(Uuid.ZERO_UUID);
        }
    }

    /**
     * Rewinds the groups that are beyond the cuts, and those that an earlier call could not rewind. Blocks.
     *
     * @param cuts the offsets from which partitions have other records than before
     */
    void rewind(Map<TopicPartition, Long> cuts, Findings findings) {
        Map<String, Boolean> isShared = new HashMap<>();
        for (GroupListing group : Site.await(local.admin().listGroups().all())) {
            isShared.put(group.groupId(), group.protocol().equals(SHARE));
        }
        if (!cuts.isEmpty()) {
            isShared.forEach((group, shared) -> recordIfStale(group, shared, cuts, findings));
        }
        for (Reader reader : recorded()) {
            boolean isDone = reader.hasState()
                    ? !isCurrent(reader)
                    : !isShared.containsKey(reader.group) || !isCurrent(reader) || rewind(reader);
            if (isDone) {
                target.metadata().decide(_ -> List.of(new ValueSet(KIND, key(reader), null)));
            }
        }
        findings.warnings().addAll(warnings());
    }

    private void recordIfStale(String group, boolean isShared, Map<TopicPartition, Long> cuts, Findings findings) {
        Uuid changelog = changelog(target.metadata().image(), group).orElse(Uuid.ZERO_UUID);
        List<Reader> stale = new ArrayList<>();
        try {
            offsets(group, isShared).forEach((partition, offset) -> {
                // A share group may have finished records after its start offset.
                if (cuts.containsKey(partition) && (isShared || offset > cuts.get(partition))) {
                    stale.add(new Reader(group, isShared, changelog, partition, Math.min(offset, cuts.get(partition))));
                }
            });
        } catch (KafkaException e) {
            findings.problems().add("cannot check the offsets of group " + group + ": " + SourceReader.reason(e));
        }
        target.metadata()
                .decide(image -> stale.stream()
                        .filter(reader -> Optional.ofNullable(image.values().get(KIND, key(reader)))
                                .map(Reader::parse)
                                .filter(earlier -> isCurrent(earlier) && earlier.offset <= reader.offset)
                                .isEmpty())
                        .map(reader -> new ValueSet(KIND, key(reader), reader.encode()))
                        .toList());
    }

    /** A changelog that is mirrored too was realigned with the input, so it does not count. */
    private static Optional<Uuid> changelog(ClusterImage image, String group) {
        return image.topics().stream()
                .filter(topic -> topic.name().startsWith(group + "-")
                        && topic.name().endsWith("-changelog")
                        && !MirrorMarks.isReadOnly(image, topic.name()))
                .map(TopicImage::id)
                .findFirst();
    }

    private Map<TopicPartition, Long> offsets(String group, boolean isShared) {
        Map<TopicPartition, Long> offsets = new HashMap<>();
        if (isShared) {
            Site.await(local.admin()
                            .listShareGroupOffsets(Map.of(group, new ListShareGroupOffsetsSpec()))
                            .partitionsToOffsetInfo(group))
                    .forEach((partition, info) -> offsets.put(partition, info == null ? -1 : info.startOffset()));
        } else {
            Site.await(local.admin().listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata())
                    .forEach((partition, offset) -> offsets.put(partition, offset == null ? -1 : offset.offset()));
        }
        offsets.values().removeIf(offset -> offset < 0);
        return offsets;
    }

    /** Returns false if the coordinator refuses, as it does while the group has members. */
    private boolean rewind(Reader reader) {
        try {
            long offset = Math.min(
                    reader.offset,
                    offsets(reader.group, reader.isShared).getOrDefault(reader.partition, reader.offset));
            Site.await(
                    reader.isShared
                            ? local.admin()
                                    .alterShareGroupOffsets(reader.group, Map.of(reader.partition, offset))
                                    .all()
                            : local.admin()
                                    .alterConsumerGroupOffsets(
                                            reader.group, Map.of(reader.partition, new OffsetAndMetadata(offset)))
                                    .all());
            return true;
        } catch (KafkaException _) {
            return false;
        }
    }

    /** Does not block. */
    List<String> warnings() {
        return recorded().stream()
                .filter(this::isCurrent)
                .map(reader -> reader.hasState()
                        ? "the job or view " + reader.group + " has read records of topic " + reader.partition.topic()
                                + " that were replaced, so its results are wrong; reset the job, or drop the view"
                                + " and create it again"
                        : "group " + reader.group + " may have read records of topic " + reader.partition.topic()
                                + " that were replaced, and would skip the new ones; stop its members, and run"
                                + " 'millrace mirror resync " + target.name() + "' to rewind it")
                .distinct()
                .toList();
    }

    private boolean isCurrent(Reader reader) {
        ClusterImage image = target.metadata().image();
        return image.topic(reader.partition.topic()).isPresent()
                && (!reader.hasState() || image.topic(reader.changelog).isPresent());
    }

    private List<Reader> recorded() {
        return target.metadata().image().values().of(KIND).entrySet().stream()
                .filter(value -> value.getKey().startsWith(target.name() + "/"))
                .map(value -> Reader.parse(value.getValue()))
                .toList();
    }

    private String key(Reader reader) {
        return target.name() + "/" + MirrorMarks.name(reader.partition) + "/" + reader.group;
    }

    /** Returns the records that remove a mirror's values. */
    static List<ValueSet> forget(ClusterImage image, String mirror) {
        return image.values().of(KIND).keySet().stream()
                .filter(name -> name.startsWith(mirror + "/"))
                .map(name -> new ValueSet(KIND, name, null))
                .toList();
    }
}
