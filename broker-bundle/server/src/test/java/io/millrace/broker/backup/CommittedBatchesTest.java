package io.millrace.broker.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.api.broker.BackupReader.Batches;
import io.millrace.broker.tier.RemoteIndex.Aborted;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;

class CommittedBatchesTest {

    /** Producer 0 is not transactional. The open transaction of producer 1 is being committed. */
    private static final Set<Long> COMMITTING = Set.of(1L);

    @Test
    void exactlyTheCommittedRecordsRemainFromAnyOffsetAndWithAnyTieredEnd() throws IOException {
        for (int seed = 0; seed < 300; seed++) {
            Random random = new Random(seed);
            List<MemoryRecords> log = new ArrayList<>();
            TreeSet<Long> expected = new TreeSet<>();
            List<Aborted> aborted = new ArrayList<>();
            Map<Long, List<Long>> open = new HashMap<>();
            long end = 0;
            for (int step = random.nextInt(1, 60); step > 0; step--) {
                long producer = random.nextInt(4);
                if (producer > 0 && random.nextInt(3) == 0) {
                    ControlRecordType type = random.nextBoolean() ? ControlRecordType.COMMIT : ControlRecordType.ABORT;
                    List<Long> offsets = open.remove(producer);
                    if (offsets != null && type == ControlRecordType.COMMIT) {
                        expected.addAll(offsets);
                    } else if (offsets != null) {
                        aborted.add(new Aborted(producer, offsets.getFirst(), end));
                    }
                    log.add(MemoryRecords.withEndTransactionMarker(
                            end, 0, 0, producer, (short) 0, new EndTransactionMarker(type, 0)));
                } else {
                    log.add(data(end, producer));
                    (producer == 0 ? expected : open.computeIfAbsent(producer, _ -> new ArrayList<>()))
                            .addAll(LongStream.range(end, end + 2).boxed().toList());
                }
                end = log.getLast().firstBatch().nextOffset();
            }
            expected.addAll(open.getOrDefault(1L, List.of()));
            long stable = open.values().stream().mapToLong(List::getFirst).min().orElse(end);
            long tieredEnd = Math.min(stable, anyBoundary(log, random));
            long from = random.nextBoolean() ? 0 : anyBoundary(log, random);

            List<Long> offsets = new ArrayList<>();
            long[] reached = {from};
            CommittedBatches committed = new CommittedBatches(from, bytes -> {
                RecordBatch batch = CommittedBatches.parse(bytes);
                batch.ensureValid();
                assertThat(batch.hasProducerId() || batch.isTransactional()).isFalse();
                batch.forEach(record -> offsets.add(record.offset()));
                reached[0] = batch.nextOffset();
            });
            committed.read(batches(log, tieredEnd), aborted);
            committed.readTail(batches(log, end), tieredEnd, end, COMMITTING);

            assertThat(offsets).as("seed %d", seed).containsExactlyElementsOf(expected.tailSet(from));
            assertThat(reached[0]).as("seed %d", seed).isEqualTo(end);
        }
    }

    private static MemoryRecords data(long offset, long producer) {
        SimpleRecord record = new SimpleRecord(1, new byte[3]);
        return producer == 0
                ? MemoryRecords.withIdempotentRecords(offset, Compression.NONE, 0, (short) 0, 0, 0, record, record)
                : MemoryRecords.withTransactionalRecords(
                        offset, Compression.gzip().build(), producer, (short) 0, 0, 0, record, record);
    }

    private static long anyBoundary(List<MemoryRecords> log, Random random) {
        return log.get(random.nextInt(log.size())).firstBatch().nextOffset();
    }

    private static Batches batches(List<MemoryRecords> log, long end) {
        return (offset, sink) -> {
            for (MemoryRecords batch : log) {
                long next = batch.firstBatch().nextOffset();
                if (next > offset && next <= end) {
                    sink.accept(ByteBuffer.allocate(batch.sizeInBytes())
                            .put(batch.buffer())
                            .flip());
                }
            }
        };
    }
}
