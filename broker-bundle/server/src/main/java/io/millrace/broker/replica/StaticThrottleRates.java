package io.millrace.broker.replica;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.ClusterMetadata;
import io.millrace.broker.metadata.MetadataRecord.ValueSet;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Publishes the replication throttle rates of this node's configuration file in the cluster's metadata. Leaders
 * enforce a follower's rate too, and cannot read its file. Writes nothing on a node that never set one. Thread-safe.
 */
public final class StaticThrottleRates implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(StaticThrottleRates.class);
    private static final String KIND = "static-throttle-rate";
    private static final List<String> KEYS =
            List.of("leader.replication.throttled.rate", "follower.replication.throttled.rate");

    private final ClusterMetadata metadata;
    private final AtomicBoolean publishing = new AtomicBoolean();
    private final CountDownLatch closed = new CountDownLatch(1);

    private StaticThrottleRates(ClusterMetadata metadata) {
        this.metadata = metadata;
    }

    /** Returns at once. The rates are published in the background, as soon as the node is part of a cluster. */
    public static StaticThrottleRates publish(ClusterMetadata metadata) {
        StaticThrottleRates rates = new StaticThrottleRates(metadata);
        metadata.onChange(rates::check);
        rates.check();
        return rates;
    }

    /** @return null if the node's configuration file does not have the setting */
    static String of(ClusterImage image, int node, String key) {
        byte[] rate = image.values().of(KIND).get(name(node, key));
        return rate == null ? null : new String(rate, UTF_8);
    }

    private static String name(int node, String key) {
        return node + " " + key;
    }

    private void check() {
        if (closed.getCount() > 0 && !changes(metadata.image()).isEmpty() && publishing.compareAndSet(false, true)) {
            Thread.ofVirtual().name("publish throttle rates").start(this::write);
        }
    }

    private List<ValueSet> changes(ClusterImage image) {
        int self = metadata.self().id();
        List<ValueSet> changes = new ArrayList<>();
        for (String key : KEYS) {
            String rate = metadata.settings().staticValue(key);
            if (!image.nodes().isEmpty() && !Objects.equals(rate, of(image, self, key))) {
                changes.add(new ValueSet(KIND, name(self, key), rate == null ? null : rate.getBytes(UTF_8)));
            }
        }
        return changes;
    }

    private void write() {
        try {
            metadata.decide(this::changes);
        } catch (RuntimeException e) {
            LOG.debug("cannot publish the replication throttle rates, will retry: {}", e.toString());
            try {
                closed.await(1, TimeUnit.SECONDS);
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
                return;
            }
        }
        publishing.set(false);
        check();
    }

    @Override
    public void close() {
        closed.countDown();
    }
}
