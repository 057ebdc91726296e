package io.millrace.broker.mirror.control;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.api.health.HealthCheck.Finding;
import io.millrace.api.health.HealthCheck.State;
import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.MetadataRecord.ValueSet;
import io.millrace.broker.mirror.Mirror;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jose4j.json.JsonUtil;
import org.jose4j.lang.JoseException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps the findings of the mirrors in the metadata, so that every node reports them. */
final class PublishedFindings {

    private static final Logger LOG = LoggerFactory.getLogger(PublishedFindings.class);
    private static final String KIND = "mirror-findings";
    private static final int LIMIT = 10;

    private PublishedFindings() {}

    /** Blocks if they have changed. A failure is left to the next call. */
    static void publish(Target target, List<String> findings) {
        List<String> shown = new ArrayList<>(findings.stream().limit(LIMIT).toList());
        if (findings.size() > LIMIT) {
            shown.add("'millrace mirror status " + target.name() + "' shows more");
        }
        byte[] value = shown.isEmpty()
                ? null
                : JsonUtil.toJson(new TreeMap<>(Map.of("version", 1, "findings", shown)))
                        .getBytes(UTF_8);
        if (Arrays.equals(value, target.metadata().image().values().get(KIND, target.name()))) {
            return;
        }
        try {
            target.metadata()
                    .decide(image -> Mirror.of(image, target.name()).stream()
                            .map(mirror -> new ValueSet(KIND, mirror.name(), value))
                            .toList());
            LOG.info("findings of mirror {}: {}", target.name(), shown.isEmpty() ? "none" : String.join(" | ", shown));
        } catch (RuntimeException e) {
            LOG.debug("cannot publish the findings of mirror {}", target.name(), e);
        }
    }

    static ValueSet removal(String mirror) {
        return new ValueSet(KIND, mirror, null);
    }

    static List<Finding> read(ClusterImage image) {
        List<Finding> findings = new ArrayList<>();
        image.values().of(KIND).forEach((mirror, value) -> {
            List<?> details;
            try {
                details = (List<?>) JsonUtil.parseJson(new String(value, UTF_8)).get("findings");
            } catch (JoseException _) {
                details = List.of("its findings cannot be read");
            }
            details.forEach(detail -> findings.add(new Finding("mirror", mirror, State.DEGRADED, detail.toString())));
        });
        return findings;
    }
}
