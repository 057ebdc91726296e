package io.millrace.broker.local;

import static io.millrace.api.log.LogReader.Isolation.READ_COMMITTED;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.api.log.LogReader;
import io.millrace.broker.config.NodeSettings;
import io.millrace.broker.log.LogStore;
import io.millrace.broker.log.LogStoreConfig;
import io.millrace.broker.metadata.ClusterMetadata;
import io.millrace.broker.request.Brokers;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.requests.FetchRequest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A single node whose metadata already has a new topic opens the log only after a reader's first attempt. */
@Timeout(120)
class RoutingReaderTest {

    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

    @TempDir
    private Path directory;

    private final CompletableFuture<Void> firstAttempt = new CompletableFuture<>();
    private LogStore store;
    private ClusterMetadata metadata;
    private LogReader reader;
    private Uuid fetchedTopic = Uuid.ZERO_UUID;

    @BeforeEach
    void createATopicWithoutOpeningItsLog() {
        store = LogStore.open(directory.resolve("logs"), LogStoreConfig.standard(), Clock.systemUTC());
        metadata = ClusterMetadata.open(
                "cluster",
                new Node(1, "localhost", 9092),
                directory.resolve("metadata"),
                store,
                NodeSettings.of(Map.of()));
        suspendPublishingUntilTheFirstAttempt();
        CompletableFuture<Void> created = CompletableFuture.runAsync(
                () -> metadata.topicChanges().create(ORDERS.topic(), 1, Map.of()), Thread::startVirtualThread);
        while (metadata.leaderNode(ORDERS).isEmpty() && !created.isDone()) {
            Thread.yield();
        }
        assertThat(metadata.log(ORDERS)).isEmpty();
        Brokers brokers = (node, request) -> {
            assertThat(firstAttempt.complete(null))
                    .as("no request follows the opening of the log")
                    .isTrue();
            if (request instanceof FetchRequest fetch) {
                fetchedTopic = FetchRequest.parse(fetch.serialize(), fetch.version())
                        .data()
                        .topics()
                        .getFirst()
                        .topicId();
            }
            created.join();
            return Brokers.NONE.send(node, request);
        };
        reader = new RoutingReader(metadata, brokers, ORDERS);
    }

    /** A new listener is called under the lock that applying a metadata change needs. */
    private void suspendPublishingUntilTheFirstAttempt() {
        CompletableFuture<Void> suspended = new CompletableFuture<>();
        Thread.startVirtualThread(() -> metadata.follow(_ -> {
            suspended.complete(null);
            firstAttempt.join();
        }));
        suspended.join();
    }

    @AfterEach
    void stop() {
        firstAttempt.complete(null);
        metadata.close();
        store.close();
    }

    @Test
    void theStartOffsetComesFromTheOpenedLog() {
        assertThat(reader.startOffset()).isZero();
    }

    @Test
    void theEndOffsetComesFromTheOpenedLog() {
        assertThat(reader.endOffset(READ_COMMITTED)).isZero();
    }

    @Test
    void aReadUsesTheOpenedLog() {
        assertThat(reader.read(0, 1024, READ_COMMITTED).nextOffset()).isZero();
    }

    /** A leader that has a recreated topic must not answer with its records. */
    @Test
    void aFetchNamesTheTopicById() {
        reader.read(0, 1024, READ_COMMITTED);
        assertThat(fetchedTopic).isEqualTo(metadata.log(ORDERS).orElseThrow().topicId());
    }

    @Test
    void aWaitUsesTheOpenedLog() throws InterruptedException {
        assertThat(reader.awaitBeyond(0, READ_COMMITTED, Duration.ZERO)).isFalse();
    }
}
