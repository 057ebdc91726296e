package io.millrace.broker.mirror;

import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.MetadataRecord;
import io.millrace.broker.metadata.MirrorMarks;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;

/**
 * A topic that belongs to a mirror, or did until it was promoted. It has the same name as at the source.
 *
 * @param sourceTopicId {@link Uuid#ZERO_UUID} if the source has no topic ids
 * @param producerIdMask see {@link SourceBatches#producerIdMask}
 */
public record MirrorTopic(String name, String mirror, Uuid sourceTopicId, long producerIdMask, Phase phase) {

    /** Only a promoted topic is writable. */
    public enum Phase {
        MIRRORING,
        /** Each leader fetches until its partition equals the source's and has no open transaction. Reversible. */
        CUTTING_OVER,
        /** The leaders stop fetching, and then abort the open transactions. */
        FAILING_OVER,
        PROMOTED;

        public boolean mayBecome(Phase next) {
            return switch (this) {
                case MIRRORING -> next == CUTTING_OVER || next == FAILING_OVER;
                case CUTTING_OVER -> next != CUTTING_OVER;
                case FAILING_OVER -> next == PROMOTED;
                case PROMOTED -> false;
            };
        }
    }

    public static Optional<MirrorTopic> of(ClusterImage image, String name) {
        return Optional.ofNullable(image.values().get(MirrorMarks.READ_ONLY, name))
                .or(() -> Optional.ofNullable(image.values().get(MirrorMarks.PROMOTED, name)))
                .map(value -> decode(name, value));
    }

    /** Returns a mirror's topics, including the promoted ones. */
    public static List<MirrorTopic> all(ClusterImage image, String mirror) {
        return Stream.of(MirrorMarks.READ_ONLY, MirrorMarks.PROMOTED)
                .flatMap(kind -> image.values().of(kind).entrySet().stream())
                .map(value -> decode(value.getKey(), value.getValue()))
                .filter(topic -> topic.mirror.equals(mirror))
                .toList();
    }

    private static MirrorTopic decode(String name, byte[] value) {
        Fields fields = Fields.decode(name, value);
        return new MirrorTopic(
                name,
                fields.text("mirror"),
                Uuid.fromString(fields.text("sourceTopicId")),
                fields.number("producerIdMask"),
                Phase.valueOf(fields.text("phase")));
    }

    MirrorTopic withPhase(Phase next) {
        return new MirrorTopic(name, mirror, sourceTopicId, producerIdMask, next);
    }

    List<MetadataRecord> records() {
        boolean promoted = phase == Phase.PROMOTED;
        return List.of(
                new MetadataRecord.ValueSet(promoted ? MirrorMarks.READ_ONLY : MirrorMarks.PROMOTED, name, null),
                Fields.encode(
                        promoted ? MirrorMarks.PROMOTED : MirrorMarks.READ_ONLY,
                        name,
                        Map.of(
                                "mirror",
                                mirror,
                                "sourceTopicId",
                                sourceTopicId.toString(),
                                "producerIdMask",
                                producerIdMask,
                                "phase",
                                phase.name())));
    }
}
