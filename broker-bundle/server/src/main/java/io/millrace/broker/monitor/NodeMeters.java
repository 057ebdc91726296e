package io.millrace.broker.monitor;

import io.millrace.api.metrics.Meter;
import io.millrace.api.metrics.Meters;
import io.millrace.api.metrics.Tags;
import io.millrace.broker.access.Audit;
import io.millrace.broker.handler.Handlers;
import io.millrace.broker.log.LogStore;
import io.millrace.broker.log.PartitionLog;
import io.millrace.broker.metadata.ClusterMetadata;
import io.millrace.broker.metrics.KafkaName;
import java.util.function.DoubleSupplier;

/** What there is one of in a node: Kafka's replica manager and log manager. */
final class NodeMeters {

    private static final double RUNNING = 3;

    private static final Meter WAITING = Meter.gauge("kafka_server_delayedoperationpurgatory_purgatorysize", "Delayed requests that are waiting.")
            .as("kafka.server:type=DelayedOperationPurgatory,name=PurgatorySize,delayedOperation={delayedOperation}");
    private static final Meter EVICTIONS = Meter.counter("kafka_server_fetchsessioncache_incrementalfetchsessionevictions_total",
            "Fetch sessions evicted from the cache.").as("kafka.server:type=FetchSessionCache,name=IncrementalFetchSessionEvictionsPerSec");
    private static final Meter FLUSH_TIME = Meter.summary("kafka_log_logflushstats_logflushrateandtimems", "Number and duration of fsyncs.", 1e-3)
            .as("kafka.log:type=LogFlushStats,name=LogFlushRateAndTimeMs");
    private static final Meter FLUSH_SECONDS = Meter.histogram("millrace_log_flush_seconds", "Duration of fsyncs.", 1e-6);
    private static final Meter FLUSH_RECORDS = Meter.summary("millrace_log_flush_records", "Records that one fsync made durable.", 1);

    private static final Meter AUDIT_LOST = Meter.counter("millrace_audit_lost_total", "Audit log entries that could not be written to the audit topic.");

    private final ClusterMetadata metadata;
    private final LogStore store;
    private final Handlers handlers;

    NodeMeters(ClusterMetadata metadata, LogStore store, Handlers handlers) {
        this.metadata = metadata;
        this.store = store;
        this.handlers = handlers;
    }

    void tell(Meters meters) {
        meters.gauge(WAITING, Tags.of("delayedOperation", "Fetch"), () -> handlers.fetch().waiting());
        meters.distribution(FLUSH_TIME, Tags.NONE, store.flushTimes().times());
        meters.distribution(FLUSH_SECONDS, Tags.NONE, store.flushTimes().times());
        meters.distribution(FLUSH_RECORDS, Tags.NONE, store.flushTimes().records());

        gauge(meters, "server", "KafkaServer", "BrokerState", "3 while the broker is running.", () -> RUNNING);
        meters.counter(AUDIT_LOST, Tags.NONE, Audit::lostCount);
        new DataLossHealth(metadata).register(meters);
        LateTransactions.of(metadata).register(meters);
        replicas(meters);
        sessions(meters);
    }

    private void sessions(Meters meters) {
        gauge(meters, "server", "FetchSessionCache", "NumIncrementalFetchSessions", "Cached fetch sessions.", () -> handlers.fetch().sessions());
        gauge(meters, "server", "FetchSessionCache", "NumIncrementalFetchPartitionsCached", "Partitions in the cached fetch sessions.",
                () -> handlers.fetch().sessionPartitions());
        meters.counter(EVICTIONS, Tags.NONE, () -> handlers.fetch().sessionEvictions());
    }

    private void replicas(Meters meters) {
        gauge(meters, "server", "ReplicaManager", "PartitionCount", "Partitions on this node.", () -> store.logs().size());
        gauge(meters, "server", "ReplicaManager", "OfflineReplicaCount", "Partitions whose log is offline.", metadata::offlinePartitions);
        gauge(meters, "server", "ReplicaManager", "ProducerIdCount", "Idempotent and transactional producers with state, counted once per partition.",
                () -> store.logs().stream().mapToInt(PartitionLog::producerCount).sum());
        gauge(meters, "log", "LogManager", "OfflineLogDirectoryCount", "Offline log directories.", store::offlineDirs);
    }

    private static void gauge(Meters meters, String domain, String type, String name, String help, DoubleSupplier value) {
        meters.gauge(KafkaName.gauge(domain, type, name, help), Tags.NONE, value);
    }
}
