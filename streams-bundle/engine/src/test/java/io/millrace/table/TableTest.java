package io.millrace.table;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.streams.append.RunningBroker;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.UnknownServerException;
import org.apache.kafka.common.errors.WakeupException;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;

/** The reader and the writer of {@code platform-core/table}, on a real broker. */
class TableTest {

    private static final Duration LONG = Duration.ofMinutes(1);
    private static final Duration SHORT = Duration.ofMillis(300);

    /** When a commit fails with an error that does not tell its outcome. */
    private enum Fault {
        NONE,
        BEFORE_COMMIT,
        AFTER_COMMIT
    }

    private static RunningBroker broker;
    private static Admin admin;

    private final List<String> keys = new ArrayList<>();
    private final List<AutoCloseable> opened = new ArrayList<>();
    private final TableReader.Table table =
            records -> records.forEach(record -> keys.add(new String(record.key(), UTF_8)));
    private String name;
    private CompactedTopic stored;
    private TableReader topic;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        broker = new RunningBroker(directory);
        admin = Admin.create(broker.client());
    }

    @AfterAll
    static void stop() throws Exception {
        admin.close(Duration.ZERO);
        broker.close();
    }

    @BeforeEach
    void createTopic(TestInfo test) {
        name = test.getTestMethod().orElseThrow().getName();
        stored = new CompactedTopic(name, admin, LONG);
        assertThat(stored.create(1, -1, Map.of())).isTrue();
        topic = reader(LONG, null);
    }

    @AfterEach
    void closeClients() throws Exception {
        for (AutoCloseable each : opened) {
            each.close();
        }
    }

    @Test
    void onlyTheLastWriterToFenceCanCommit() {
        FencedWriter first = writer(Fault.NONE);
        assertThat(first.commit(records("a"), null)).isTrue();
        FencedWriter second = writer(Fault.NONE);

        assertThat(first.commit(records("lost"), null)).isFalse();
        assertThat(first.isOpen()).isFalse();
        assertThat(second.commit(records("b"), null)).isTrue();
        assertThat(second.commit(records("fenced"), () -> {
                    first.fence();
                    return true;
                }))
                .isFalse();
        assertThat(first.commit(records("vetoed"), () -> false)).isFalse();

        topic.readToEnd(0);
        assertThat(keys).containsExactly("a", "b");
        assertThat(stored.policy()).isEqualTo("compact");
    }

    @Test
    void aReadAsksAgainIfABrokerAcceptsConnectionsButDoesNotRespond() throws Exception {
        writer(Fault.NONE).commit(records("a"), null);
        try (ServerSocket frozen = new ServerSocket(0, 10, InetAddress.getLoopbackAddress())) {
            Admin stuck = Admin.create(Map.of("bootstrap.servers", "127.0.0.1:" + frozen.getLocalPort()));
            opened.add(() -> stuck.close(Duration.ZERO));
            Iterator<Admin> attempts = Stream.iterate(stuck, _ -> admin).iterator();
            Admin failingOver = (Admin) Proxy.newProxyInstance(
                    Admin.class.getClassLoader(),
                    new Class<?>[] {Admin.class},
                    (_, method, arguments) -> method.invoke(attempts.next(), arguments));

            try (TableReader reader =
                    new TableReader(new CompactedTopic(name, failingOver, LONG), 1, consumers(), table, null)) {
                reader.readToEnd(0);
            }
            assertThat(keys).containsExactly("a");
            assertThatThrownBy(() -> new CompactedTopic(name, stuck, SHORT)
                            .endOffsets(List.of(new TopicPartition(name, 0)), IsolationLevel.READ_COMMITTED))
                    .isInstanceOf(TimeoutException.class);
        }
    }

    @Test
    void aReadToTheEndWaitsForAnOpenTransaction() {
        FencedWriter writer = writer(Fault.NONE);
        writer.commit(records("a"), () -> {
            assertThat(topic.readToStableOffset()).isEqualTo(Map.of(0, 0L));
            assertThatThrownBy(() -> reader(SHORT, null).readToEnd(0)).isInstanceOf(TimeoutException.class);
            assertThat(keys).isEmpty();
            return true;
        });

        topic.readToEnd(writer.endOffset());
        assertThat(keys).containsExactly("a");
        assertThat(writer.endOffset()).isEqualTo(1);
        assertThatThrownBy(() -> reader(SHORT, null).readToEnd(100)).isInstanceOf(TimeoutException.class);
    }

    @Test
    void aRejectedRecordAbortsItsTransactionAtOnce() {
        FencedWriter writer = writer(Fault.NONE);
        ProducerRecord<byte[], byte[]> large = new ProducerRecord<>(name, new byte[1], new byte[2 << 20]);

        assertThatThrownBy(() -> writer.commit(List.of(records("a").getFirst(), large), null))
                .isNotInstanceOf(FencedWriter.UnknownOutcomeException.class)
                .hasRootCauseInstanceOf(RecordTooLargeException.class);
        reader(LONG.dividedBy(2), null).readToEnd(0);
        assertThat(keys).isEmpty();
    }

    @Test
    void theLogDecidesTheOutcomeOfACommitThatFailed() {
        assertThat(writer(Fault.AFTER_COMMIT).commit(records("a"), null)).isTrue();
        assertThat(writer(Fault.BEFORE_COMMIT).commit(records("b"), null)).isFalse();

        topic.readToEnd(0);
        assertThat(keys).containsExactly("a");
    }

    @Test
    void theOutcomeIsUnknownWithoutTheMarkerOrTheRecord() {
        writer(Fault.NONE).commit(records("a"), () -> {
            assertThat(outcomeAt(0, SHORT)).isEqualTo(CommitOutcome.UNKNOWN);
            return true;
        });

        assertThat(outcomeAt(0, LONG)).isEqualTo(CommitOutcome.COMMITTED);
        // The marker's offset has no record, like one that compaction has removed.
        assertThat(outcomeAt(1, LONG)).isEqualTo(CommitOutcome.UNKNOWN);
    }

    @Test
    void aRecreatedTopicIsReadFromItsStartOrRefused() throws Exception {
        TableReader restartable = reader(LONG, keys::clear);
        writer(Fault.NONE).commit(records("a", "b"), null);
        assertThat(topic.checkIdentity()).isTrue();
        assertThat(restartable.checkIdentity()).isTrue();
        restartable.readToEnd(0);

        admin.deleteTopics(List.of(name)).all().get();
        assertThatThrownBy(topic::checkIdentity).hasMessageContaining("has been deleted");
        stored.create(1, -1, Map.of());
        writer(Fault.NONE).commit(records("c"), null);

        assertThatThrownBy(topic::checkIdentity).hasMessageContaining("has been deleted");
        assertThat(restartable.checkIdentity()).isTrue();
        restartable.readToEnd(0);
        assertThat(keys).containsExactly("c");
    }

    @Test
    void aFollowerGetsNewRecordsUntilItIsClosed() throws Exception {
        writer(Fault.NONE).commit(records("a"), null);
        boolean hasRecords = false;
        while (!hasRecords) {
            hasRecords = topic.follow(failure -> {
                throw failure;
            });
        }
        topic.close();

        assertThat(keys).containsExactly("a");
        assertThatThrownBy(() -> topic.follow(_ -> {})).isInstanceOf(WakeupException.class);
    }

    @Test
    void readersBesideAFollowerGetEachRecordOnce() throws Exception {
        var writer = writer(Fault.NONE);
        writer.commit(records("first"), null);
        FutureTask<Void> follower = new FutureTask<>(() -> {
            while (true) {
                topic.follow(_ -> {});
            }
        });
        Thread.ofPlatform().daemon().start(follower);
        for (int i = 0; i < 20; i++) {
            writer.commit(records("key" + i), null);
            topic.readToEnd(0);
            topic.readToEnd(0);
            assertThat(keys).hasSize(i + 2);
        }
        topic.close();
        assertThatThrownBy(follower::get).hasCauseInstanceOf(WakeupException.class);
    }

    private CommitOutcome outcomeAt(long offset, Duration timeout) {
        RecordMetadata record = new RecordMetadata(new TopicPartition(name, 0), offset, 0, 0, 0, 0);
        return CommitOutcome.read(consumers(), record, timeout);
    }

    private List<ProducerRecord<byte[], byte[]>> records(String... written) {
        return Stream.of(written)
                .map(key -> new ProducerRecord<>(name, key.getBytes(UTF_8), new byte[1]))
                .toList();
    }

    private TableReader reader(Duration timeout, Runnable reset) {
        TableReader reader = new TableReader(new CompactedTopic(name, admin, timeout), 1, consumers(), table, reset);
        opened.add(reader);
        return reader;
    }

    private static ConsumerFactory consumers() {
        return ConsumerFactory.of(broker.client("fetch.max.wait.ms", "20"));
    }

    /** Returns a writer that has fenced the others. */
    private FencedWriter writer(Fault fault) {
        FencedWriter writer = new FencedWriter(name, LONG, own -> producer(own, fault), consumers());
        opened.add(writer);
        writer.fence();
        return writer;
    }

    private static KafkaProducer<byte[], byte[]> producer(Map<String, Object> own, Fault fault) {
        Map<String, Object> settings = broker.client("retry.backoff.ms", "10");
        settings.putAll(own);
        return new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer()) {
            @Override
            public void commitTransaction() {
                if (fault == Fault.BEFORE_COMMIT) {
                    flush();
                } else {
                    super.commitTransaction();
                }
                if (fault != Fault.NONE) {
                    throw new UnknownServerException();
                }
            }
        };
    }
}
