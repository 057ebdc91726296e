package io.millrace.cdc.owned;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.api.capture.CaptureOwner;
import io.millrace.testing.Seed;
import io.millrace.testing.Suite;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.source.SourceRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Feeds random streams to the side of a connector that reports to a SQL source, and records what it reports. */
@Tag(Suite.SEEDED)
class OwnedCaptureTest implements CaptureOwner.Session {

    private static final Map<String, String> CONFIG = Map.of("name", "sql-shop-00000000", "topic.prefix", "shop");
    private static final Schema SOURCE =
            SchemaBuilder.struct().field("snapshot", Schema.STRING_SCHEMA).build();
    private static final Schema EMPTY = SchemaBuilder.struct().optional().build();
    private static final Schema EVENT = SchemaBuilder.struct()
            .field("after", EMPTY)
            .field("transaction", EMPTY)
            .field("source", SOURCE)
            .field("op", Schema.STRING_SCHEMA)
            .build();
    private static final long MARK = 20;
    private static final Map<String, Long> ENDS = Map.of("orders", 7L, "payments", 9L);

    private final List<String> invalid = new ArrayList<>();
    private final List<CaptureOwner.Boundary> reported = new ArrayList<>();
    private final Map<String, Long> offsets = new HashMap<>();
    private final OwnedCapture capture = new OwnedCapture(this, CONFIG, true);

    private static SourceRecord event(String topic, String op, String snapshot) {
        return new SourceRecord(
                Map.of(),
                Map.of(),
                topic,
                EVENT,
                new Struct(EVENT).put("op", op).put("source", new Struct(SOURCE).put("snapshot", snapshot)));
    }

    private void commit(List<SourceRecord> records) {
        for (SourceRecord record : records) {
            capture.committed(
                    record,
                    new RecordMetadata(
                            new TopicPartition(record.topic(), 0),
                            offsets.merge(record.topic(), 1L, Long::sum) - 1,
                            0,
                            0,
                            0,
                            0));
        }
        capture.report();
    }

    @Test
    void reportsOnlyTheEndsOfTransactionsAfterTheMark() {
        Random random = new Random(Seed.get());
        List<SourceRecord> stream = new ArrayList<>();
        List<CaptureOwner.Boundary> expected = new ArrayList<>();
        Map<String, Long> ends = new HashMap<>();
        for (long position = 0; position < 500; position++) {
            for (int rows = random.nextInt(9); rows > 0; rows--) {
                stream.add(event("t" + random.nextInt(3), "u", "false"));
                ends.merge(stream.getLast().topic(), 1L, Long::sum);
            }
            stream.add(OwnedCapture.endOfTransaction(CONFIG, position));
            expected.add(new CaptureOwner.Boundary(position, Map.copyOf(ends)));
        }
        List<SourceRecord> uncommitted = new ArrayList<>();
        while (!stream.isEmpty()) {
            capture.beforePoll();
            List<SourceRecord> polled = stream.subList(0, Math.min(stream.size(), random.nextInt(12)));
            uncommitted.addAll(capture.polled(polled));
            polled.clear();
            List<SourceRecord> committed = uncommitted.subList(0, random.nextInt(uncommitted.size() + 1));
            commit(committed);
            committed.clear();
        }
        commit(uncommitted);
        assertThat(reported)
                .hasSizeGreaterThan(100)
                .isSubsetOf(expected.subList((int) MARK, expected.size()))
                .isSortedAccordingTo(Comparator.comparing(CaptureOwner.Boundary::position))
                .endsWith(expected.getLast());
    }

    @Test
    void anIncrementalSnapshotIsRedundantAndAnyOtherNeedsANewMark() {
        capture.beforePoll();
        SourceRecord incremental = event("t", "r", "incremental");
        commit(capture.polled(List.of(incremental, OwnedCapture.endOfTransaction(CONFIG, MARK))));
        commit(capture.polled(List.of(event("t", "r", "true"), OwnedCapture.endOfTransaction(CONFIG, MARK + 1))));
        assertThat(incremental.headers().lastWithName(CaptureOwner.REDUNDANT)).isNotNull();
        assertThat(reported).containsExactly(new CaptureOwner.Boundary(MARK, Map.of("t", 1L)));
    }

    @Test
    void aTopicWhoseOffsetsGoBackNeedsASnapshot() {
        SourceRecord update = event("orders", "u", "false");
        SourceRecord first = event("payments", "u", "false");
        offsets.put("orders", ENDS.get("orders"));
        commit(List.of(update, update, event("heartbeats", "u", "false")));
        assertThat(invalid).isEmpty();
        offsets.merge("orders", -1L, Long::sum);
        commit(List.of(update, update, update));
        assertThat(invalid).containsExactly("orders");
        offsets.put("payments", ENDS.get("payments") - 1);
        commit(List.of(first, first));
        assertThat(invalid).containsExactly("orders", "payments");
    }

    @Test
    void aSnapshotSeesEarlierTransactionsAcrossTheWraparound() {
        KeylessTables.Visibility snapshot =
                KeylessTables.Visibility.parse("4294967290:4294967302:4294967290,4294967300");
        assertThat(IntStream.of(-7, -6, -1, 3, 4, 5, 6, 7).filter(snapshot::sees))
                .containsExactly(-7, -1, 3, 5);
    }

    @Override
    public boolean committed(Map<String, Set<List<String>>> fields, CaptureOwner.Boundary boundary) {
        Optional.ofNullable(boundary).ifPresent(reported::add);
        fields.keySet().stream()
                .filter(topic -> fields.get(topic).contains(List.of("")))
                .forEach(invalid::add);
        return false;
    }

    @Override
    public Map<String, Long> endOffsets() {
        return ENDS;
    }

    @Override
    public long mark() {
        return MARK;
    }

    @Override
    public Map<String, String> settings() {
        return Map.of();
    }

    @Override
    public Map<String, String> settings(Set<String> topics) {
        return Map.of();
    }

    @Override
    public Set<String> snapshots() {
        return Set.of();
    }

    @Override
    public Map<String, Long> snapshotPositions() {
        return Map.of();
    }

    @Override
    public void close() {}
}
