package io.millrace.broker.cluster;

import io.millrace.broker.balance.DiskUsage;
import io.millrace.broker.log.LogStore;
import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.MetadataVersion;
import io.millrace.broker.peer.Call;
import io.millrace.broker.peer.PeerLinks;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Collects the disk usage of all live nodes. Thread-safe. */
final class DiskUsages {

    private static final Logger LOG = LoggerFactory.getLogger(DiskUsages.class);
    private static final long TIMEOUT_MILLIS = 2_000;

    private final int self;
    private final LogStore store;
    private final PeerLinks links;
    private final IntFunction<Optional<String>> addresses;

    DiskUsages(int self, LogStore store, PeerLinks links, IntFunction<Optional<String>> addresses) {
        this.self = self;
        this.store = store;
        this.links = links;
        this.addresses = addresses;
    }

    /** Blocks for a short time at most. Leaves out the nodes that do not respond. */
    Map<Integer, DiskUsage> collect(ClusterImage image) {
        Map<Integer, CompletableFuture<ByteBuffer>> responses = new HashMap<>();
        for (int node : image.nodes().live()) {
            if (node != self && MetadataVersion.isBalancing(image)) {
                addresses
                        .apply(node)
                        .ifPresent(address -> responses.put(
                                node,
                                links.request(address, Call.DISK_USAGE, new byte[0], TIMEOUT_MILLIS)
                                        .orTimeout(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)));
            }
        }
        Map<Integer, DiskUsage> usages = new HashMap<>();
        usages.put(self, DiskUsageCodec.measure(store));
        responses.forEach((node, response) -> {
            try {
                usages.put(node, DiskUsageCodec.decode(response.join()));
            } catch (CompletionException | CancellationException e) {
                LOG.debug("node {} did not report its disk usage: {}", node, e.toString());
            }
        });
        return usages;
    }
}
