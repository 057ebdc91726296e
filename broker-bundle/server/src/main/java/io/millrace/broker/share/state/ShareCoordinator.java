package io.millrace.broker.share.state;

import io.millrace.broker.coordinator.Clockwork;
import io.millrace.broker.coordinator.Journal;
import io.millrace.broker.coordinator.Shard;
import io.millrace.broker.coordinator.Shards;
import io.millrace.broker.metadata.ClusterMetadata;
import io.millrace.broker.metadata.PartitionState;
import io.millrace.broker.request.Answer;
import io.millrace.broker.request.Call;
import io.millrace.broker.request.Handler;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiFunction;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.CoordinatorNotAvailableException;
import org.apache.kafka.common.errors.NotCoordinatorException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.requests.AbstractResponse;

/**
 * The shards of {@code __share_group_state} that this node leads. The topic is created, and its shards are loaded, at
 * first use. All partitions of a group are in one shard, so that one write covers them. Thread-safe.
 */
public final class ShareCoordinator implements AutoCloseable {

    static final String TOPIC = Topic.SHARE_GROUP_STATE_TOPIC_NAME;
    /** Small segments keep the uncompacted tail short, which a new coordinator has to read. */
    private static final Map<String, String> CONFIG =
            Map.of("cleanup.policy", "compact", "segment.bytes", "33554432", "max.message.bytes", "33554432");

    private final ClusterMetadata metadata;
    private final Clock clock;
    private final ReentrantLock starting = new ReentrantLock();
    private volatile Shards<ShareStateShard> shards;
    private boolean closed;

    public ShareCoordinator(ClusterMetadata metadata, Clock clock) {
        this.metadata = metadata;
        this.clock = clock;
    }

    public List<Handler> handlers() {
        return List.of(
                new InitializeShareGroupState(this),
                new ReadShareGroupState(this),
                new WriteShareGroupState(this),
                new DeleteShareGroupState(this),
                new ReadShareGroupStateSummary(this));
    }

    /** Whether any share group was ever used. */
    public boolean hasTopic() {
        return metadata.image().topic(TOPIC).isPresent();
    }

    /** Returns the node that stores the group's state. Creates the topic if necessary. */
    int nodeOf(String group) {
        int index = (group.hashCode() & Integer.MAX_VALUE) % ensureTopic();
        return metadata.leaderNode(new TopicPartition(TOPIC, index)).orElse(PartitionState.NO_LEADER);
    }

    private int ensureTopic() {
        return metadata.ensureInternal(
                TOPIC, (int) metadata.settings().number("share.coordinator.state.topic.num.partitions"), CONFIG);
    }

    /** @throws UnknownTopicOrPartitionException if this node does not know the partition */
    void requirePartition(PartitionId partition) {
        if (metadata.image()
                .topic(partition.topic())
                .filter(topic -> partition.index() >= 0 && partition.index() < topic.partitions())
                .isEmpty()) {
            throw new UnknownTopicOrPartitionException(
                    "partition " + partition.index() + " of topic id " + partition.topic() + " does not exist");
        }
    }

    /** Authorizes a request of another node, and responds once what the command decided is durable. */
    Answer serve(Call call, String group, BiFunction<ShareStateShard, Journal, AbstractResponse> command) {
        call.checkCluster(AclOperation.CLUSTER_ACTION);
        return () -> {
            if (!hasTopic()) {
                throw new CoordinatorNotAvailableException(TOPIC + " does not exist yet");
            }
            Shard<ShareStateShard> shard = shards().of(group);
            AbstractResponse response = shard.run(command);
            shard.awaitDurable();
            return response;
        };
    }

    private Shards<ShareStateShard> shards() {
        if (shards == null) {
            starting.lock();
            try {
                if (closed) {
                    throw new NotCoordinatorException("this node is stopping");
                }
                if (shards == null) {
                    // The state machine has no deadlines, so the timer is never started.
                    Shards<ShareStateShard> loading = Shards.load(
                            TOPIC,
                            ensureTopic(),
                            metadata,
                            clock,
                            new Clockwork(),
                            ShareStateShard::new,
                            this::dropDeletedTopics);
                    metadata.onTopicDeleted(_ -> loading.ifLoaded().forEach(this::dropDeletedTopics));
                    shards = loading;
                }
            } finally {
                starting.unlock();
            }
        }
        return shards;
    }

    private void dropDeletedTopics(Shard<ShareStateShard> shard) {
        try {
            shard.runLazily((state, journal) ->
                    state.retainTopics(id -> metadata.image().topic(id).isPresent(), journal));
        } catch (ApiException _) {
            // The next coordinator does it when it loads the shard.
        }
    }

    @Override
    public void close() {
        starting.lock();
        try {
            closed = true;
            if (shards != null) {
                shards.close();
            }
        } finally {
            starting.unlock();
        }
    }
}
