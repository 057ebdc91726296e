package io.millrace.connect.store;

import java.util.Map;
import java.util.TreeMap;

/**
 * The digests of a connector's files at the time they were applied. Each node has its own files, and a file is applied
 * only if it differs from the last one of that node. Otherwise, whenever connectors moved, nodes with different files
 * would undo each other's configuration and any change made by other means.
 *
 * @param last   the digest applied last on any node; empty if there was none
 * @param byNode the digests by node id
 */
record FileDigests(String last, Map<String, String> byNode) {

    static final FileDigests NONE = new FileDigests("", Map.of());

    private static final String LAST = "digest";
    private static final String BY_NODE = "nodes";

    /** Parses the stored form. A node that never had peers stored only the last digest. */
    static FileDigests of(Map<?, ?> stored) {
        Map<String, String> byNode = new TreeMap<>();
        if (stored.get(BY_NODE) instanceof Map<?, ?> nodes) {
            nodes.forEach((node, digest) -> byNode.put(String.valueOf(node), String.valueOf(digest)));
        }
        return new FileDigests(String.valueOf(stored.get(LAST)), byNode);
    }

    Map<String, Object> toMap() {
        return Map.of(LAST, last, BY_NODE, byNode);
    }

    /** Whether the file was already applied. A node's first file may be a copy of another node's. */
    boolean isApplied(int node, String digest) {
        String previous = byNode.get(Integer.toString(node));
        return previous == null ? digest.equals(last) || byNode.containsValue(digest) : digest.equals(previous);
    }

    FileDigests with(int node, String digest) {
        Map<String, String> updated = new TreeMap<>(byNode);
        updated.put(Integer.toString(node), digest);
        return new FileDigests(isApplied(node, digest) ? last : digest, updated);
    }
}
