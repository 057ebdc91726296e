package io.millrace.broker.group;

import io.millrace.broker.config.GroupKeys;
import io.millrace.broker.config.NodeSettings;
import io.millrace.broker.coordinator.CoordinatorSettings;
import io.millrace.broker.coordinator.Journal;
import io.millrace.broker.group.modern.GroupEnvironment;
import io.millrace.broker.group.modern.ModernGroup;
import io.millrace.broker.group.modern.RequestContext;
import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.MetadataRecord;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Subtopology;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.TopicInfo;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Topology;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.utils.Utils;

/** A group shard with one group, a log in memory, and clocks that the test advances. */
final class SteppedShard {

    static final String GROUP = "billing";
    static final String TOPIC = "orders";
    static final Uuid TOPIC_ID = new Uuid(7, 1);

    /** A heartbeat response of any type of group. */
    record Reply(int epoch, int intervalMs) {}

    private final NodeSettings settings;
    private final LocalMembers locals = new LocalMembers();
    private final List<Journal.Entry> log = new ArrayList<>();
    private ClusterImage image =
            ClusterImage.EMPTY.with(new MetadataRecord.TopicCreated(TOPIC_ID, TOPIC, 4, 0, Map.of()));
    private GroupShard state;
    private long now = 1_700_000_000_000L;
    private long ticks;
    private int ids;

    /** @param given node settings as {@code key=value}, separated by spaces */
    SteppedShard(String given) {
        settings = NodeSettings.of(parse(given));
        reload();
    }

    static Map<String, String> parse(String settings) {
        return Stream.of(settings.split(" "))
                .filter(setting -> !setting.isEmpty())
                .map(setting -> setting.split("="))
                .collect(Collectors.toMap(setting -> setting[0], setting -> setting[1]));
    }

    GroupShard state() {
        return state;
    }

    List<Journal.Entry> log() {
        return log;
    }

    /** Replays the log into a new shard, as the next coordinator does. */
    void reload() {
        state = new GroupShard(
                CoordinatorSettings.of(Map.of("group.initial.rebalance.delay.ms", "0")),
                () -> "id" + ids++,
                locals,
                new GroupEnvironment(() -> image, settings));
        for (Journal.Entry entry : log) {
            state.replay(
                    entry.producerId(),
                    entry.producerEpoch(),
                    ByteBuffer.wrap(entry.key()),
                    entry.value() == null ? null : ByteBuffer.wrap(entry.value()));
        }
        state.loaded(now, ticks);
    }

    /** Keeps only the last record of each key. */
    void compact() {
        Map<ByteBuffer, Journal.Entry> latest = new LinkedHashMap<>();
        for (Journal.Entry entry : log) {
            latest.remove(ByteBuffer.wrap(entry.key()));
            latest.put(ByteBuffer.wrap(entry.key()), entry);
        }
        log.clear();
        log.addAll(latest.values());
    }

    <T> T run(Function<Journal, T> command) {
        Journal journal = new Journal(now, ticks);
        try {
            return command.apply(journal);
        } finally {
            log.addAll(journal.entries());
        }
    }

    void accept(java.util.function.Consumer<Journal> command) {
        run(journal -> {
            command.accept(journal);
            return null;
        });
    }

    void advance(long millis) {
        now += millis;
        ticks += millis;
        accept(state::onTime);
    }

    void stepWallClock(long millis) {
        now += millis;
        accept(state::onTime);
    }

    void change(MetadataRecord record) {
        image = image.with(record);
    }

    void configureGroup(String config) {
        GroupKeys.checkTogether(parse(config), settings);
        change(new MetadataRecord.ResourceConfigured(
                new ConfigResource(ConfigResource.Type.GROUP, GROUP), parse(config)));
    }

    static RequestContext context(ApiKeys api) {
        return new RequestContext(
                new RequestHeader(api, api.latestVersion(false), "client", 0),
                KafkaPrincipal.ANONYMOUS,
                InetAddress.getLoopbackAddress(),
                topic -> !topic.contains("secret"));
    }

    /** Sends a heartbeat to a group of this type; epoch 0 joins it. */
    Reply heartbeat(String type, String member, int epoch) {
        return switch (type) {
            case "consumer" -> {
                var response = consumer(consumerRequest(member, epoch));
                yield new Reply(response.memberEpoch(), response.heartbeatIntervalMs());
            }
            case "streams" -> {
                var response = streams(member, epoch);
                yield new Reply(response.memberEpoch(), response.heartbeatIntervalMs());
            }
            default -> {
                var request = new ShareGroupHeartbeatRequestData()
                        .setGroupId(GROUP)
                        .setMemberId(member)
                        .setMemberEpoch(epoch)
                        .setSubscribedTopicNames(List.of(TOPIC));
                var response = run(journal -> state.shareGroups(GROUP, journal)
                                .write(
                                        journal,
                                        kafka -> kafka.shareGroupHeartbeat(
                                                context(ApiKeys.SHARE_GROUP_HEARTBEAT), request)))
                        .getKey();
                yield new Reply(response.memberEpoch(), response.heartbeatIntervalMs());
            }
        };
    }

    static ConsumerGroupHeartbeatRequestData consumerRequest(String member, int epoch) {
        return new ConsumerGroupHeartbeatRequestData()
                .setGroupId(GROUP)
                .setMemberId(member)
                .setMemberEpoch(epoch)
                .setRebalanceTimeoutMs(300_000)
                .setSubscribedTopicNames(List.of(TOPIC))
                .setTopicPartitions(List.of());
    }

    ConsumerGroupHeartbeatResponseData consumer(ConsumerGroupHeartbeatRequestData request) {
        return run(journal -> state.heartbeat(
                GROUP,
                request.memberEpoch() == 0,
                journal,
                kafka -> kafka.consumerGroupHeartbeat(context(ApiKeys.CONSUMER_GROUP_HEARTBEAT), request)));
    }

    /** The topology has one stateful subtopology, whose changelog topic is {@code store}. */
    StreamsGroupHeartbeatResponseData streams(String member, int epoch) {
        if (image.topic("store").isEmpty()) {
            change(new MetadataRecord.TopicCreated(new Uuid(7, 2), "store", 4, 0, Map.of()));
        }
        var request = new StreamsGroupHeartbeatRequestData()
                .setGroupId(GROUP)
                .setMemberId(member)
                .setMemberEpoch(epoch)
                .setRebalanceTimeoutMs(300_000)
                .setProcessId(member)
                .setClientTags(List.of())
                .setActiveTasks(List.of())
                .setStandbyTasks(List.of())
                .setWarmupTasks(List.of());
        if (epoch == 0) {
            request.setTopology(new Topology()
                    .setSubtopologies(List.of(new Subtopology()
                            .setSubtopologyId("0")
                            .setSourceTopics(List.of(TOPIC))
                            .setStateChangelogTopics(List.of(new TopicInfo().setName("store"))))));
        }
        return run(journal -> state.heartbeat(
                        GROUP,
                        epoch == 0,
                        journal,
                        kafka -> kafka.streamsGroupHeartbeat(context(ApiKeys.STREAMS_GROUP_HEARTBEAT), request)))
                .data();
    }

    /** Joins a member of the classic protocol to an empty group and assigns it all partitions. @return its id */
    String formClassicGroup() {
        JoinGroupRequestData join = new JoinGroupRequestData()
                .setGroupId(GROUP)
                .setMemberId("")
                .setProtocolType("consumer")
                .setSessionTimeoutMs(30_000)
                .setRebalanceTimeoutMs(60_000);
        join.protocols()
                .add(new JoinGroupRequestData.JoinGroupRequestProtocol()
                        .setName("range")
                        .setMetadata(Utils.toArray(ConsumerProtocol.serializeSubscription(
                                new ConsumerPartitionAssignor.Subscription(List.of(TOPIC))))));
        JoinGroupResponseData joined = run(journal ->
                        state.membership().join(join, (short) 3, "old", "/127.0.0.1", journal))
                .getNow(null);
        List<TopicPartition> all = IntStream.range(0, 4)
                .mapToObj(index -> new TopicPartition(TOPIC, index))
                .toList();
        SyncGroupRequestData sync = new SyncGroupRequestData()
                .setGroupId(GROUP)
                .setMemberId(joined.memberId())
                .setGenerationId(joined.generationId())
                .setAssignments(List.of(new SyncGroupRequestData.SyncGroupRequestAssignment()
                        .setMemberId(joined.memberId())
                        .setAssignment(Utils.toArray(
                                ConsumerProtocol.serializeAssignment(new ConsumerPartitionAssignor.Assignment(all))))));
        run(journal -> state.membership().sync(sync, journal));
        return joined.memberId();
    }

    void commit(long offset) {
        accept(journal -> state.offsets()
                .commit(
                        GROUP,
                        new TopicPartition(TOPIC, 0),
                        new CommittedOffset(offset, -1, "", journal.now()),
                        journal));
    }

    /** Returns the type of the group and its number of members, or "none". */
    String summary() {
        ModernGroup modern = state.modernGroup(GROUP);
        Group classic = state.group(GROUP);
        if (modern != null && classic != null) {
            return "two groups of one id";
        }
        if (modern != null) {
            return modern.listed().groupType() + " " + modern.members();
        }
        return classic == null ? "none" : "classic " + classic.members().size();
    }
}
