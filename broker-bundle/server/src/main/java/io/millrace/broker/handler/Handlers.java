package io.millrace.broker.handler;

import io.millrace.api.broker.SchemaIdValidator;
import io.millrace.broker.access.Authorizer;
import io.millrace.broker.delegation.DelegationTokens;
import io.millrace.broker.fetch.Fetch;
import io.millrace.broker.group.StreamsGroupHeartbeat;
import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.ClusterMetadata;
import io.millrace.broker.metadata.MetadataVersion;
import io.millrace.broker.metrics.BrokerMetrics;
import io.millrace.broker.quota.QuotaWindows;
import io.millrace.broker.request.Answer;
import io.millrace.broker.request.Call;
import io.millrace.broker.request.Handler;
import io.millrace.broker.transaction.TransactionGate;
import io.millrace.broker.wire.RequestDecoder.ServedVersions;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.CoordinatorLoadInProgressException;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.errors.NotCoordinatorException;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.InitProducerIdRequest;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The table of handlers by API. What is not in it is neither advertised nor served. Immutable. */
public final class Handlers implements ServedVersions {

    private static final Logger LOG = LoggerFactory.getLogger(Handlers.class);
    /** Their clients know no errors of disks and of partitions' leaders, and would end with one. */
    private static final Set<ApiKeys> OF_COORDINATORS = EnumSet.of(ApiKeys.JOIN_GROUP, ApiKeys.SYNC_GROUP, ApiKeys.HEARTBEAT, ApiKeys.LEAVE_GROUP,
            ApiKeys.OFFSET_COMMIT, ApiKeys.OFFSET_FETCH, ApiKeys.TXN_OFFSET_COMMIT, ApiKeys.ADD_PARTITIONS_TO_TXN, ApiKeys.ADD_OFFSETS_TO_TXN, ApiKeys.END_TXN,
            ApiKeys.INIT_PRODUCER_ID, ApiKeys.CONSUMER_GROUP_HEARTBEAT, ApiKeys.CONSUMER_GROUP_DESCRIBE, ApiKeys.SHARE_GROUP_HEARTBEAT,
            ApiKeys.SHARE_GROUP_DESCRIBE, ApiKeys.STREAMS_GROUP_HEARTBEAT, ApiKeys.STREAMS_GROUP_DESCRIBE);

    private final Handler[] byKey;
    private final BrokerMetrics metrics;
    private final Supplier<ClusterImage> images;

    /**
     * The whole table of a broker.
     *
     * @param nodeConfig   values by configuration key, as they came out
     * @param transactions asked before transactional batches are appended
     * @param coordinators handlers of groups and transactions
     * @param authorizer   empty if everybody may do everything
     */
    public static Handlers of(ClusterMetadata metadata, Map<String, String> nodeConfig, TransactionGate transactions,
            List<Handler> coordinators, Optional<Authorizer> authorizer) {
        int defaultPartitions = Integer.parseInt(nodeConfig.get("num.partitions"));
        LoggerLevels loggers = new LoggerLevels();
        BrokerMetrics metrics = new BrokerMetrics();
        metadata.onTopicDeleted(metrics.traffic()::forget);
        ControllerMutations mutations = new ControllerMutations(metadata, new QuotaWindows(
                Integer.parseInt(nodeConfig.get("controller.quota.window.num")), Integer.parseInt(nodeConfig.get("controller.quota.window.size.seconds"))));
        DelegationTokens tokens = DelegationTokens.fromSettings(nodeConfig);
        InstantSource clock = InstantSource.system();
        List<Handler> handlers = new ArrayList<>(coordinators);
        handlers.addAll(List.of(
                new Produce(metadata, transactions, metrics.traffic()),
                new Fetch(metadata, Integer.parseInt(nodeConfig.get("fetch.max.bytes")),
                        Integer.parseInt(nodeConfig.get("max.incremental.fetch.session.cache.slots")), metrics.traffic()),
                new ListOffsets(metadata),
                new OffsetForLeaderEpoch(metadata),
                new Metadata(metadata, Boolean.parseBoolean(nodeConfig.get("auto.create.topics.enable")), defaultPartitions),
                new CreateTopics(metadata, defaultPartitions, mutations),
                new DeleteTopics(metadata, Boolean.parseBoolean(metadata.settings().value("delete.topic.enable")), mutations),
                new CreatePartitions(metadata, mutations),
                new DeleteRecords(metadata),
                new DescribeCluster(metadata),
                new DescribeTopicPartitions(metadata),
                new DescribeConfigs(metadata, new NodeFacts(metadata.self(), nodeConfig), loggers),
                new AlterConfigs(metadata),
                new IncrementalAlterConfigs(metadata, loggers),
                new ListConfigResources(metadata),
                new ElectLeaders(metadata),
                new UpdateFeatures(metadata),
                new SaslHandshake(),
                new SaslAuthenticate(),
                new CreateDelegationToken(metadata, tokens, clock),
                new RenewDelegationToken(metadata, tokens, clock),
                new ExpireDelegationToken(metadata, tokens, clock),
                new DescribeDelegationToken(metadata, tokens, clock),
                new DescribeUserScramCredentials(metadata),
                new AlterUserScramCredentials(metadata),
                new DescribeAcls(authorizer),
                new CreateAcls(metadata, authorizer),
                new DeleteAcls(metadata, authorizer),
                new DescribeProducers(metadata),
                new DescribeClientQuotas(metadata),
                new AlterClientQuotas(metadata),
                new DescribeLogDirs(metadata),
                new AlterReplicaLogDirs(metadata),
                new AlterPartitionReassignments(metadata),
                new ListPartitionReassignments(metadata)));
        return new Handlers(metadata.clusterId(), metadata.self().id(), metadata::image, handlers, metrics);
    }

    Handlers(String clusterId, int nodeId, Supplier<ClusterImage> images, List<Handler> handlers, BrokerMetrics metrics) {
        this.images = images;
        this.metrics = metrics;
        Handler[] table = new Handler[ApiKeys.values().length];
        for (Handler handler : handlers) {
            if (table[handler.api().id] != null) {
                throw new IllegalArgumentException("two handlers for " + handler.api() + ": " + table[handler.api().id] + " and " + handler);
            }
            table[handler.api().id] = handler;
        }
        if (table[ApiKeys.STREAMS_GROUP_HEARTBEAT.id] instanceof StreamsGroupHeartbeat streams) {
            streams.createTopicsWith(table[ApiKeys.CREATE_TOPICS.id]);
        }
        // Answers of itself what is in the table, itself included.
        ApiVersions versions = new ApiVersions(clusterId, nodeId, images);
        table[versions.api().id] = versions;
        versions.advertise(Arrays.stream(table).filter(Objects::nonNull).toList());
        this.byKey = table;
    }

    /** What the requests are counted in. */
    public BrokerMetrics metrics() {
        return metrics;
    }

    @Override
    public boolean contains(short apiKey, short version) {
        if (apiKey < 0 || apiKey >= byKey.length || byKey[apiKey] == null) {
            return false;
        }
        return version >= byKey[apiKey].minVersion() && version <= byKey[apiKey].maxVersion();
    }

    /** Never fails: what the handler throws becomes the request's error response, when the answer is awaited. */
    public Answer handle(Call call) {
        try {
            if (byKey[ApiKeys.FETCH.id] instanceof Fetch fetch) {
                fetch.onRequest(call);
            }
            Handler handler = byKey[call.header().apiKey().id];
            short required = handler.minMetadataVersion();
            if (required > MetadataVersion.INITIAL && required > MetadataVersion.usable(images.get())) {
                throw new UnsupportedVersionException(handler.api().name + " requires metadata version " + required + "; upgrade all nodes first");
            }
            return handler.handle(call);
        } catch (RuntimeException failure) {
            return () -> {
                throw failure;
            };
        }
    }

    /** Until this is called, topics with schema id validation reject all schema ids with a retriable error. */
    public void validateSchemaIdsWith(SchemaIdValidator validator) {
        ((Produce) byKey[ApiKeys.PRODUCE.id]).validateSchemaIdsWith(validator);
    }

    /** Fetches that wait, and their sessions. */
    public Fetch fetch() {
        return (Fetch) byKey[ApiKeys.FETCH.id];
    }

    /** Answers at once what waits for data to come, now and from now on. */
    public void stopWaiting() {
        for (Handler handler : byKey) {
            if (handler instanceof Fetch fetch) {
                fetch.close();
            } else if (handler != null) {
                handler.stopWaiting();
            }
        }
    }

    /** @return the request's error response; null if its client wants none. One whose coordinator cannot store looks for the coordinator, as with Kafka. */
    public AbstractResponse failed(Call call, RuntimeException failure) {
        if (!(failure instanceof ApiException)) {
            LOG.error("{} version {} of client {} ({}) failed", call.header().apiKey().name, call.version(), call.client(), call.header().clientId(), failure);
        }
        boolean ofLog = (failure instanceof KafkaStorageException || failure instanceof NotLeaderOrFollowerException) && OF_COORDINATORS.contains(call.header().apiKey());
        return call.request().getErrorResponse(0, ofLog ? ofCoordinator(call, failure) : failure);
    }

    private static RuntimeException ofCoordinator(Call call, RuntimeException failure) {
        // A producer without a transactional id has no coordinator to look for; this has it try again.
        return call.request() instanceof InitProducerIdRequest init && init.data().transactionalId() == null
                ? new CoordinatorLoadInProgressException(failure.getMessage(), failure) : new NotCoordinatorException(failure.getMessage(), failure);
    }
}
