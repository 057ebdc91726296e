package io.millrace.broker.mirror;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.UUID;

/** Turns the source's batches into those that the target stores. Pure. */
final class SourceBatches {

    private SourceBatches() {}

    /**
     * Returns what the source's producer ids are XORed with, so that they stay apart from the small ids that the target
     * assigns. The mask is the same in both directions, so an id that returns to its cluster is restored, also through
     * a chain of mirrors.
     */
    static long producerIdMask(String sourceClusterId, String targetClusterId) {
        return (hash(sourceClusterId) ^ hash(targetClusterId)) & Long.MAX_VALUE;
    }

    private static long hash(String clusterId) {
        return UUID.nameUUIDFromBytes(clusterId.getBytes(UTF_8)).getMostSignificantBits();
    }
}
