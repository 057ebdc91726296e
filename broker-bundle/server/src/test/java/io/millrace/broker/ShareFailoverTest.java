package io.millrace.broker;

import static io.millrace.broker.Queues.accept;
import static io.millrace.broker.Queues.receive;
import static io.millrace.broker.RestartableCluster.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.testing.Suite;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A queue whose partition, share coordinator and dead-letter topic are on three different nodes. */
@Tag(Suite.FAULTS)
@Timeout(180)
class ShareFailoverTest {

    @Test
    void acknowledgementsAndBackoffsSurviveTheLossOfTheLeaderAndOfTheCoordinator(@TempDir Path directory)
            throws Exception {
        try (RestartableCluster cluster = new RestartableCluster(
                        directory, 3, Map.of("share.coordinator.state.topic.num.partitions", "1"));
                Queues queues = new Queues(IntStream.of(1, 2, 3)
                        .mapToObj(node -> cluster.node(node).advertised())
                        .collect(Collectors.joining(",")))) {
            queues.create("first");
            queues.send("first", "creates the state topic");
            try (var member = queues.member("first")) {
                accept(member, 1);
            }
            int coordinator = RestartableCluster.leader(cluster.partition("__share_group_state"));
            int leader = coordinator % 3 + 1;
            int third = leader % 3 + 1;
            cluster.create("jobs", List.of(leader, third, coordinator), Map.of());
            cluster.create(
                    "dlq.jobs",
                    List.of(third, coordinator, leader),
                    Map.of("errors.deadletterqueue.group.enable", "true"));
            queues.configure(
                    "jobs",
                    "share.auto.offset.reset",
                    "earliest",
                    "share.retry.backoff.ms",
                    "3600000",
                    "errors.deadletterqueue.topic.name",
                    "dlq.jobs");
            queues.send("jobs", "RELEASE", "ACCEPT", "REJECT");
            try (var member = queues.member("jobs")) {
                receive(member, 3, record -> AcknowledgeType.valueOf(record.value()));
                await(() -> queues.progress("jobs").equals(List.of(0L, 1L)));

                cluster.crash(leader);
                queues.send("jobs", "after the leader");
                assertThat(accept(member, 1)).containsExactly("after the leader");

                cluster.start(leader);
                await(() -> cluster.partition("__share_group_state").isr().size() == 3);
                cluster.crash(coordinator);
                queues.send("jobs", "after the coordinator");
                assertThat(accept(member, 1)).containsExactly("after the coordinator");
            }
            assertThat(queues.progress("jobs")).containsExactly(0L, 1L);
            assertThat(new TestClients(cluster.node(third)).read(new TopicPartition("dlq.jobs", 0), 0, 1))
                    .hasSize(1);
        }
    }
}
