package io.millrace.broker.monitor;

import io.millrace.api.metrics.Meter;
import io.millrace.api.metrics.Meters;
import io.millrace.api.metrics.Tags;
import io.millrace.broker.log.PartitionLog;
import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.ClusterMetadata;
import io.millrace.broker.metadata.ClusterNodes;
import io.millrace.broker.metadata.NodeImage;
import io.millrace.broker.metadata.PartitionState;
import io.millrace.broker.metrics.KafkaName;
import io.millrace.broker.replica.Assigned;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntSupplier;
import java.util.function.ToDoubleFunction;
import java.util.function.ToIntFunction;
import org.apache.kafka.common.TopicPartition;

/** Which replicas are there and who leads them, under the names of Kafka's replica manager, controller and partitions. */
final class ReplicaMeters {

    private static final Map<Meter, ToDoubleFunction<Assigned>> OF_LED = new LinkedHashMap<>();

    static {
        ofLed("UnderReplicated", "1 on the leader if a replica is missing.", assigned -> ReplicaCounts.isUnderReplicated(assigned.state()) ? 1 : 0);
        ofLed("UnderMinIsr", "1 on the leader if acks=all is refused for want of replicas.", assigned -> assigned.hasEnoughInSync() ? 0 : 1);
        ofLed("InSyncReplicasCount", "Replicas in sync, on the leader.", assigned -> assigned.state().isr().size());
        ofLed("ReplicasCount", "Replicas, on the leader.", assigned -> assigned.state().established());
    }

    private final ClusterMetadata metadata;
    private final IntSupplier controller;
    private ClusterImage counted;
    private ReplicaCounts counts;

    /** @param controller id of the node that decides */
    ReplicaMeters(ClusterMetadata metadata, IntSupplier controller) {
        this.metadata = metadata;
        this.controller = controller;
    }

    private static void ofLed(String name, String help, ToDoubleFunction<Assigned> value) {
        OF_LED.put(KafkaName.gauge("cluster", "Partition", name, help).as("kafka.cluster:type=Partition,name=" + name + ",topic={topic},partition={partition}"), value);
    }

    void tell(Meters meters) {
        replicas(meters, "LeaderCount", "Partitions that this node leads.", ReplicaCounts::led);
        replicas(meters, "UnderReplicatedPartitions", "Partitions led here that miss a replica.", ReplicaCounts::underReplicated);
        replicas(meters, "UnderMinIsrPartitionCount", "Partitions led here that refuse acks=all for want of replicas.", ReplicaCounts::underMinIsr);
        replicas(meters, "AtMinIsrPartitionCount", "Partitions led here that would refuse acks=all were one replica less in sync.", ReplicaCounts::atMinIsr);
        replicas(meters, "ReassigningPartitions", "Partitions led here whose replicas come or go.", ReplicaCounts::reassigning);

        meters.gauge(controller("ActiveControllerCount", "1 on the node that decides."), Tags.NONE, () -> controller.getAsInt() == metadata.self().id() ? 1 : 0);
        meters.gauge(controller("OfflinePartitionsCount", "Partitions without a leader that works."), Tags.NONE,
                () -> now().leaderless() + metadata.offlinePartitions());
        meters.gauge(controller("PreferredReplicaImbalanceCount", "Partitions that another node leads than is preferred."), Tags.NONE, () -> now().notPreferred());
        meters.gauge(controller("ActiveBrokerCount", "Nodes that are there."), Tags.NONE, () -> {
            ClusterNodes nodes = metadata.image().nodes();
            return nodes.isEmpty() ? 1 : nodes.live().size();
        });
        meters.gauge(controller("FencedBrokerCount", "Nodes that are gone."), Tags.NONE,
                () -> metadata.image().nodes().all().stream().filter(NodeImage::fenced).count());
        meters.gauge(controller("GlobalTopicCount", "Topics."), Tags.NONE, () -> metadata.image().topics().size());
        meters.gauge(controller("GlobalPartitionCount", "Partitions."), Tags.NONE, () -> now().partitions());
    }

    void tell(Meters meters, PartitionLog log) {
        TopicPartition partition = log.topicPartition();
        Tags tags = Tags.of("topic", partition.topic(), "partition", Integer.toString(partition.partition()));
        OF_LED.forEach((meter, value) -> meters.gauge(meter, tags, () -> led(log).map(value::applyAsDouble).orElse(0.0)));
    }

    /** Empty if another node leads it, or its disk failed. */
    private Optional<Assigned> led(PartitionLog log) {
        ClusterImage image = metadata.image();
        return image.topic(log.topicId()).filter(topic -> log.isOnline() && log.topicPartition().partition() < topic.partitions())
                .map(topic -> Assigned.of(image, topic, log.topicPartition().partition())).filter(assigned -> leads(assigned.state()));
    }

    private boolean leads(PartitionState state) {
        return state.leader() == metadata.self().id();
    }

    private static Meter controller(String name, String help) {
        return KafkaName.gauge("controller", "KafkaController", name, help);
    }

    private void replicas(Meters meters, String name, String help, ToIntFunction<ReplicaCounts> value) {
        meters.gauge(KafkaName.gauge("server", "ReplicaManager", name, help), Tags.NONE, () -> value.applyAsInt(now()));
    }

    /** Counted once for all meters that are read from one image. */
    private synchronized ReplicaCounts now() {
        ClusterImage image = metadata.image();
        if (image != counted) {
            counts = ReplicaCounts.of(image, metadata.self().id());
            counted = image;
        }
        return counts;
    }
}
