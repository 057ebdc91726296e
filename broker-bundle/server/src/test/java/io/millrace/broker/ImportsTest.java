package io.millrace.broker;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.millrace.api.health.HealthCheck.Finding;
import io.millrace.api.http.HttpAnswer;
import io.millrace.api.http.HttpCall;
import io.millrace.api.http.HttpError;
import io.millrace.api.http.OtherNodes;
import java.io.ByteArrayInputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.admin.AbortTransactionSpec;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MemoryRecordsBuilder;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.jose4j.json.JsonUtil;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(240)
class ImportsTest {

    private static final TopicPartition COPY = new TopicPartition("copy", 0);
    /** More than a segment can span. */
    private static final long FAR = 5_000_000_000L;

    @TempDir
    private Path directory;

    private RestartableCluster cluster;

    @Test
    void recordsKeepTheirOffsetsThroughRetriesAndACrashOfTheLeader() throws Exception {
        try (RestartableCluster started = new RestartableCluster(directory, 3, Map.of())) {
            cluster = started;
            String id = begin("copy", "a backup", "{}");
            cluster.awaitInSync("copy");
            int first = RestartableCluster.leader(cluster.partition("copy"));
            byte[] head = batch(Compression.NONE, FAR - 1, FAR, FAR + 2);
            assertThat(append(id, 0, FAR, head)).isEqualTo(FAR + 3);
            assertThat(append(id, 0, FAR, head)).as("a repeated request").isEqualTo(FAR + 3);
            byte[] tail = batch(Compression.zstd().build(), FAR + 7, FAR + 9);
            assertThat(append(id, FAR + 5, FAR, tail)).as("after lost records").isEqualTo(FAR + 3);

            cluster.crash(first);
            cluster.awaitPartition(
                    "copy", partition -> !List.of(first, -1).contains(RestartableCluster.leader(partition)));
            assertThat(append(id, FAR + 3, FAR, tail)).isEqualTo(FAR + 10);
            cluster.start(first);
            cluster.awaitInSync("copy");
            assertThat(cluster.node(first).health().findings())
                    .extracting(Finding::detail)
                    .anyMatch(detail -> detail.contains("incomplete copy of a backup"));
            post(leader(), "imports/" + id + "/complete", Map.of(), new byte[0]);
            cluster.stop(leader());
            cluster.write("copy", "k", "new");

            assertThat(new TestClients(cluster.node(leader())).read(COPY, FAR, 5))
                    .extracting(ConsumerRecord::offset, ConsumerRecord::value)
                    .containsExactly(
                            tuple(FAR, "v" + FAR),
                            tuple(FAR + 2, "v" + (FAR + 2)),
                            tuple(FAR + 7, "v" + (FAR + 7)),
                            tuple(FAR + 9, "v" + (FAR + 9)),
                            tuple(FAR + 10, "new"));
            assertThat(offset(OffsetSpec.earliest())).isEqualTo(FAR);
        }
    }

    @Test
    void nothingButValidBatchesOfTheSameImportGetsIntoTheTopic() throws Exception {
        try (RestartableCluster started = new RestartableCluster(directory, 1, Map.of())) {
            cluster = started;
            String config = "{\"max.message.bytes\": \"200\", \"cleanup.policy\": \"compact\"}";
            String id = begin("copy", "a backup", config);
            assertThat(begin("copy", "a backup", config)).isEqualTo(id);
            assertThatThrownBy(() -> begin("copy", "another", config)).hasMessageContaining("copy of a backup");
            assertThatThrownBy(() -> begin("__consumer_offsets", "a", "{}")).hasMessageContaining("is internal");
            assertThatThrownBy(() -> begin("connect-configs", "a", "{}")).hasMessageContaining("is internal");
            assertThatThrownBy(() -> begin("other", "a", "{\"x\": \"1\"}"))
                    .hasMessageContaining("Unknown topic config");
            assertThat(append(id, 0, 0, batch(Compression.NONE, 3))).isEqualTo(4);

            SimpleRecord record = new SimpleRecord(1, new byte[1], new byte[1]);
            byte[] damaged = batch(Compression.NONE, 4);
            damaged[damaged.length - 2]++;
            Map.of(
                            "is corrupt", damaged,
                            "not a sequence of complete", Arrays.copyOf(damaged, damaged.length - 1),
                            "the log ends at 4", batch(Compression.NONE, 3, 4),
                            "offsets must rise", batch(Compression.NONE, Long.MAX_VALUE - 1),
                            "max.message.bytes=200", alone(new SimpleRecord(1, new byte[1], new byte[200])),
                            "larger than 4194304 bytes", new byte[5 << 20],
                            "without a key", alone(new SimpleRecord(1, new byte[1])),
                            "belongs to a producer",
                                    bytes(MemoryRecords.withIdempotentRecords(
                                            4, Compression.NONE, 7, (short) 0, 0, 0, record)))
                    .forEach((problem, batch) -> assertThatThrownBy(() -> append(id, 4, 0, batch))
                            .isInstanceOf(HttpError.class)
                            .hasMessageContaining(problem));
            assertThatThrownBy(() -> cluster.write("copy", "k", "v"))
                    .hasCauseInstanceOf(PolicyViolationException.class);
            try (Admin admin = cluster.admin()) {
                admin.abortTransaction(new AbortTransactionSpec(COPY, 7, (short) 0, 0))
                        .all()
                        .get();
                assertThat(offset(OffsetSpec.latest())).isEqualTo(4);

                admin.deleteTopics(List.of("copy")).all().get();
            }
            assertThat(cluster.node(1).health().findings())
                    .noneMatch(finding -> finding.name().equals("copy"));
            String again = begin("copy", "another", "{}");
            assertThatThrownBy(() -> post(1, "imports/" + id + "/complete", Map.of(), new byte[0]))
                    .hasMessageContaining("no topic has the id");
            post(1, "imports/" + again + "/complete", Map.of(), new byte[0]);
            assertThatThrownBy(() -> append(again, 0, 0, alone(record))).hasMessageContaining("is not being imported");
            assertThatThrownBy(() -> begin("copy", "another", "{}")).hasMessageContaining("already exists");
        }
    }

    private String begin(String topic, String source, String config) throws Exception {
        String json = "{\"topic\": \"%s\", \"source\": \"%s\", \"partitions\": 1, \"config\": %s}"
                .formatted(topic, source, config);
        return (String)
                parse(post(1, "imports", Map.of(), json.getBytes(UTF_8))).get("id");
    }

    /** Repeats the request after status 503, like a client. */
    private long append(String id, long end, long start, byte[] batches) throws Exception {
        Map<String, List<String>> query =
                Map.of("end_offset", List.of(Long.toString(end)), "start_offset", List.of(Long.toString(start)));
        AtomicLong reached = new AtomicLong(-1);
        HttpError[] rejection = {null};
        RestartableCluster.await(() -> {
            try {
                reached.set((Long) parse(post(leader(), "imports/" + id + "/partitions/0", query, batches))
                        .get("end_offset"));
            } catch (HttpError e) {
                rejection[0] = e.status() == 503 ? null : e;
            }
            return reached.get() >= 0 || rejection[0] != null;
        });
        if (rejection[0] != null) {
            throw rejection[0];
        }
        return reached.get();
    }

    private int leader() throws Exception {
        return RestartableCluster.leader(cluster.partition("copy"));
    }

    private long offset(OffsetSpec spec) throws Exception {
        try (Admin admin = cluster.admin()) {
            return admin.listOffsets(Map.of(COPY, spec))
                    .partitionResult(COPY)
                    .get()
                    .offset();
        }
    }

    /** These brokers have no HTTP servers, so they cannot forward. */
    private HttpAnswer post(int node, String path, Map<String, List<String>> query, byte[] body) throws Exception {
        OtherNodes unreachable = new OtherNodes() {
            @Override
            public int self() {
                return node;
            }

            @Override
            public Map<Integer, HttpAnswer> ask(
                    String method, String target, Map<String, String> headers, Duration timeout) {
                return Map.of();
            }
        };
        return cluster.node(node)
                .importResource(() -> Optional.of(unreachable))
                .handle(new HttpCall(
                        "POST", List.of(path.split("/")), query, Map.of(), new ByteArrayInputStream(body)));
    }

    private static Map<String, Object> parse(HttpAnswer answer) throws Exception {
        return JsonUtil.parseJson(new String(answer.body(), UTF_8));
    }

    private static byte[] batch(Compression compression, long... offsets) {
        MemoryRecordsBuilder builder =
                MemoryRecords.builder(ByteBuffer.allocate(1024), compression, TimestampType.CREATE_TIME, offsets[0]);
        for (long offset : offsets) {
            builder.appendWithOffset(offset, 1000, "k".getBytes(UTF_8), ("v" + offset).getBytes(UTF_8));
        }
        return bytes(builder.build());
    }

    private static byte[] alone(SimpleRecord record) {
        return bytes(MemoryRecords.withRecords(4, Compression.NONE, record));
    }

    private static byte[] bytes(MemoryRecords records) {
        byte[] bytes = new byte[records.sizeInBytes()];
        records.buffer().get(bytes);
        return bytes;
    }
}
