package io.millrace.kernel.status;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.api.http.HttpAnswer;
import io.millrace.api.http.HttpCall;
import io.millrace.api.http.OtherNodes;
import io.millrace.api.log.TieredPartitions;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceReference;

/** The local, remote and pending bytes of the cluster's tiered partitions, as their leaders report them. */
record TierStatus(BundleContext context, ObjectMapper json) {

    private static final List<String> SIZES = List.of("local_bytes", "remote_bytes", "pending_bytes");
    /** A frozen node must not hold up the status that is about to report it. */
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    /** Returns a row for each partition. Its sizes are null if no leader reports them. */
    ArrayNode partitions(HttpCall call) throws IOException, InterruptedException {
        TieredPartitions tiered = service(TieredPartitions.class);
        Map<String, ObjectNode> rows = new LinkedHashMap<>();
        for (TieredPartitions.Partition partition :
                tiered == null ? List.<TieredPartitions.Partition>of() : tiered.list()) {
            ObjectNode row = json.createObjectNode()
                    .put("topic", partition.topic())
                    .put("topic_id", partition.topicId())
                    .put("partition", partition.partition());
            SIZES.forEach(row::putNull);
            partition
                    .usage()
                    .ifPresent(usage -> row.put("local_bytes", usage.localBytes())
                            .put("remote_bytes", usage.remoteBytes())
                            .put("pending_bytes", usage.pendingBytes()));
            rows.put(key(row), row);
        }
        OtherNodes others = service(OtherNodes.class);
        if (others != null
                && !OtherNodes.isAsked(call)
                && !rows.values().stream().allMatch(TierStatus::isKnown)) {
            for (HttpAnswer answer :
                    others.ask("GET", "/status/tiers", call.headers(), TIMEOUT).values()) {
                if (answer.status() == 200) {
                    for (JsonNode row : json.readTree(answer.body()).path("partitions")) {
                        rows.computeIfPresent(key(row), (_, own) -> isKnown(own) ? own : (ObjectNode) row);
                    }
                }
            }
        }
        return json.createArrayNode().addAll(rows.values());
    }

    /** Adds the sums, unless no topic is tiered. */
    void write(ObjectNode root, HttpCall call) throws IOException, InterruptedException {
        ArrayNode rows = partitions(call);
        if (!rows.isEmpty()) {
            ObjectNode totals = root.putObject("tiered_storage")
                    .put("partitions", rows.size())
                    .put(
                            "unknown_partitions",
                            rows.valueStream().filter(row -> !isKnown(row)).count());
            for (String size : SIZES) {
                totals.put(
                        size,
                        rows.valueStream()
                                .mapToLong(row -> row.path(size).asLong())
                                .sum());
            }
        }
    }

    private static String key(JsonNode row) {
        return row.path("topic_id").asText() + "/" + row.path("partition").asInt();
    }

    private static boolean isKnown(JsonNode row) {
        return row.hasNonNull("remote_bytes");
    }

    private <S> S service(Class<S> type) {
        ServiceReference<S> reference = context.getServiceReference(type);
        return reference == null ? null : context.getService(reference);
    }
}
