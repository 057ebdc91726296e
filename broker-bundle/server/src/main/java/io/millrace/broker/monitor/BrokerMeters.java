package io.millrace.broker.monitor;

import io.millrace.api.metrics.MeterSource;
import io.millrace.api.metrics.Meters;
import io.millrace.broker.handler.Handlers;
import io.millrace.broker.local.Coordinators;
import io.millrace.broker.log.LogStore;
import io.millrace.broker.log.PartitionLog;
import io.millrace.broker.log.PartitionMeters;
import io.millrace.broker.log.clean.CleanerMeters;
import io.millrace.broker.log.clean.LogCleaner;
import io.millrace.broker.metadata.ClusterMetadata;
import io.millrace.broker.metadata.MetadataLoss;
import io.millrace.broker.metadata.TopicImage;
import io.millrace.broker.metrics.RequestMeters;
import io.millrace.broker.metrics.TrafficMeters;
import io.millrace.broker.network.Listener;
import io.millrace.broker.network.SocketMeters;
import io.millrace.broker.quota.QuotaMeters;
import io.millrace.broker.quota.Quotas;
import io.millrace.broker.tier.NodeTiers;
import java.util.List;
import java.util.Optional;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Everything the broker measures. What it is made of is loaded when somebody first reads. */
public final class BrokerMeters implements MeterSource {

    private final ClusterMetadata metadata;
    private final LogStore store;
    private final Handlers handlers;
    private final SocketMeters sockets;
    private final QuotaMeters quotas;
    private final Coordinators coordinators;
    private final ReplicaMeters replicas;
    private final Optional<LogCleaner> cleaner;
    private final Supplier<Optional<NodeTiers>> tiers;
    private final MetadataLoss metadataLoss;

    public BrokerMeters(ClusterMetadata metadata, LogStore store, Handlers handlers, List<Listener> listeners, Quotas quotas,
            Coordinators coordinators, IntSupplier controller, LongSupplier uncleanElections, Optional<LogCleaner> cleaner,
            Supplier<Optional<NodeTiers>> tiers, MetadataLoss metadataLoss) {
        this.metadata = metadata;
        this.store = store;
        this.handlers = handlers;
        this.sockets = new SocketMeters(listeners);
        this.quotas = new QuotaMeters(quotas);
        this.coordinators = coordinators;
        this.replicas = new ReplicaMeters(metadata, controller, uncleanElections);
        this.cleaner = cleaner;
        this.tiers = tiers;
        this.metadataLoss = metadataLoss;
    }

    @Override
    public void tell(Meters meters) {
        new NodeMeters(metadata, store, handlers).tell(meters);
        replicas.register(meters);
        metadataLoss.register(meters);
        DiskIoMeters.register(meters);
        sockets.tell(meters);
        quotas.tell(meters);
        new RequestMeters(handlers.metrics().requests()).tell(meters);
        new TrafficMeters(handlers.metrics().traffic()).tell(meters, metadata.image().topics().stream().map(TopicImage::name).toList());
        PartitionMeters partitions = new PartitionMeters();
        for (PartitionLog log : store.logs()) {
            partitions.tell(meters, log);
            replicas.register(meters, log);
        }
        coordinators.tell(meters);
        Optional<NodeTiers> tiered = tiers.get();
        if (tiered.isPresent()) {
            new TierMeters(tiered.get(), metadata).register(meters);
        }
        cleaner.ifPresent(running -> new CleanerMeters(running, store.folder()).tell(meters));
    }

    @Override
    public Object shape() {
        return List.of(metadata.image(), store.logs().size(), new RequestMeters(handlers.metrics().requests()).count(), quotas.shape());
    }
}
