package io.millrace.broker.mirror;

import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.MetadataRecord;
import io.millrace.broker.metadata.MirrorMarks;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A link from a source cluster to this one, as it is stored in the metadata.
 *
 * @param settings the client settings for the source, which contain secrets
 * @param bytesPerSecond the bandwidth limit for all nodes together; 0 if there is none
 * @param options what to follow; the fetchers do not read them
 */
public record Mirror(
        String name,
        String bootstrap,
        Map<String, String> settings,
        String sourceClusterId,
        long bytesPerSecond,
        Map<String, String> options) {

    public Mirror {
        settings = Map.copyOf(settings);
        options = Map.copyOf(options);
    }

    public static Optional<Mirror> of(ClusterImage image, String name) {
        return Optional.ofNullable(image.values().get(MirrorMarks.MIRROR, name)).map(value -> decode(name, value));
    }

    public static List<Mirror> all(ClusterImage image) {
        return image.values().of(MirrorMarks.MIRROR).entrySet().stream()
                .map(value -> decode(value.getKey(), value.getValue()))
                .toList();
    }

    private static Mirror decode(String name, byte[] value) {
        Fields fields = Fields.decode(name, value);
        return new Mirror(
                name,
                fields.text("bootstrap"),
                fields.map("settings"),
                fields.text("sourceClusterId"),
                fields.number("bytesPerSecond"),
                fields.map("options"));
    }

    public MetadataRecord record() {
        return Fields.encode(
                MirrorMarks.MIRROR,
                name,
                Map.of(
                        "bootstrap", bootstrap,
                        "settings", settings,
                        "sourceClusterId", sourceClusterId,
                        "bytesPerSecond", bytesPerSecond,
                        "options", options));
    }

    /** Omits the settings. */
    @Override
    public String toString() {
        return "mirror " + name + " of " + bootstrap;
    }
}
