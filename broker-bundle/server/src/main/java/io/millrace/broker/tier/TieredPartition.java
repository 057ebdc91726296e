package io.millrace.broker.tier;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The remote tier of a partition that this node leads, for one leader epoch. Thread-safe; no method blocks.
 *
 * <p>The manifest changes before the local log start offset does. So a reader takes the local start offset first, or
 * tries the local log first, and then asks for the manifest.
 */
public interface TieredPartition {

    /**
     * @param localBytes on this node's disk
     * @param remoteBytes in the store; 0 while the manifest is not loaded
     * @param pendingBytes of closed segments that are not uploaded yet
     */
    record Usage(long localBytes, long remoteBytes, int remoteSegments, long pendingBytes, int pendingSegments) {}

    PartitionKeys keys();

    /** Whether the topic has {@code remote.storage.enable=true} now. If not, the local log is the whole log. */
    boolean isEnabled();

    /**
     * Returns what the store holds. Empty while it is not loaded, unless the local log is known to be the whole log:
     * then it is a manifest without segments that starts where the local log does.
     */
    Optional<Manifest> manifest();

    /** Returns why the manifest is not loaded or uploads fail, in one line. */
    Optional<String> problem();

    Usage usage();

    /**
     * Moves the log start offset in the manifest, and then in the local log.
     *
     * @param offset at most the high watermark
     * @return the new start offset, or a retriable {@link org.apache.kafka.common.errors.ApiException}
     */
    CompletableFuture<Long> deleteBefore(long offset);

    /** @param changed runs after the manifest was loaded or has changed, on any thread; must not block */
    void addListener(Runnable changed);

    void removeListener(Runnable changed);
}
