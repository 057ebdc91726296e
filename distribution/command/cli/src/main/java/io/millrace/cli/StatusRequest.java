package io.millrace.cli;

import java.io.IOException;
import java.net.SocketTimeoutException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Reads a node's status, and adds the cluster's pipeline and the other nodes' findings to it as fields. */
final class StatusRequest {

    private static final String PIPELINE = "pipeline";
    private static final int NOT_FOUND = 404;
    private static final int NOTICE_SECONDS = 10;

    private StatusRequest() {}

    static Object send(Rest node) throws IOException {
        Object status = status(node);
        if (!(status instanceof Map<?, ?> fields)) {
            return status;
        }
        Map<Object, Object> all = new LinkedHashMap<>(fields);
        try {
            all.put(PIPELINE, node.get("/pipeline"));
        } catch (IOException e) {
            if (!isEarlierRelease(e)) {
                all.put(PIPELINE, Map.of("objects", List.of(), "incomplete", List.of(String.valueOf(e.getMessage()))));
            }
        }
        if (fields.get("nodes") instanceof List<?> nodes && nodes.size() > 1) {
            all.putAll(peerHealth(node));
        }
        return all;
    }

    /** A frozen process still accepts connections, and the full timeout is too long to wait in silence. */
    private static Object status(Rest node) throws IOException {
        try {
            return node.get("/status", NOTICE_SECONDS * 1_000);
        } catch (IOException e) {
            if (!(e.getCause() instanceof SocketTimeoutException)) {
                throw e;
            }
            System.err.println(
                    "millrace: the node does not respond, so it may be frozen or overloaded; trying once more");
            return node.get("/status");
        }
    }

    private static Map<String, Object> peerHealth(Rest node) {
        try {
            return Map.of("peer_health", ((Map<?, ?>) node.get("/status/peers")).get("health"));
        } catch (IOException e) {
            return isEarlierRelease(e) ? Map.of() : Map.of("peer_health_error", String.valueOf(e.getMessage()));
        }
    }

    /** A node of an earlier release has no such route. */
    private static boolean isEarlierRelease(IOException failure) {
        return failure instanceof Rest.Refusal refusal && refusal.status() == NOT_FOUND;
    }

    static Object pipeline(Object status) {
        return status instanceof Map<?, ?> fields ? fields.get(PIPELINE) : null;
    }

    static Object withoutPipeline(Object status) {
        if (!(status instanceof Map<?, ?> fields)) {
            return status;
        }
        Map<Object, Object> rest = new LinkedHashMap<>(fields);
        rest.remove(PIPELINE);
        return rest;
    }
}
