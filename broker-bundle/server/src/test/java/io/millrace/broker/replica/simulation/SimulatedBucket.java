package io.millrace.broker.replica.simulation;

import io.millrace.api.objects.ObjectStore;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;

/** An object store that is at times slow or away, loses responses, and applies writes after their callers gave up. */
final class SimulatedBucket {

    private enum Fault {
        NONE,
        SLOW,
        AWAY,
        LOST_RESPONSE,
        LATE
    }

    private final SimulatedCluster cluster;
    private final Random random;
    private final TierDefect defect;
    private final Consumer<String> onChange;
    private final TreeMap<String, ObjectStore.Versioned> objects = new TreeMap<>();
    private Fault fault = Fault.NONE;
    /** The only node that has the fault; negative if all have it. */
    private int faultyNode;

    private int faultPercent;
    private long versions;
    private int inFlight;

    /** @param onChange gets the key of each object that was written or deleted */
    SimulatedBucket(SimulatedCluster cluster, TierDefect defect, Consumer<String> onChange) {
        this.cluster = cluster;
        this.random = cluster.random;
        this.defect = defect;
        this.onChange = onChange;
    }

    void injectFaults() {
        fault = cluster.isQuiet() || random.nextBoolean()
                ? Fault.NONE
                : Fault.values()[random.nextInt(Fault.values().length)];
        faultyNode = random.nextBoolean() ? -1 : random.nextInt(cluster.machines.size());
        faultPercent = random.nextBoolean() ? 100 : 30;
        cluster.traceAll(
                "the store has the fault %s for %d %% of the requests of node %d", fault, faultPercent, faultyNode);
        if (!cluster.isQuiet()) {
            cluster.scheduler.schedule(1 + random.nextInt(2_000), this::injectFaults);
        }
    }

    boolean isIdle() {
        return inFlight == 0;
    }

    /** Returns the store as an observer sees it: at once, and without faults. */
    ObjectStore direct() {
        return new Client() {
            @Override
            <T> T call(Supplier<T> request) {
                return request.get();
            }
        };
    }

    /** Returns the store for the coroutines of a process. */
    ObjectStore of(NodeProcess process) {
        return new Client() {
            @Override
            <T> T call(Supplier<T> request) throws IOException {
                return send(process, request);
            }
        };
    }

    /** A request takes effect even if its process has died meanwhile. */
    private <T> T send(NodeProcess process, Supplier<T> request) throws IOException {
        boolean isAffected = (faultyNode < 0 || faultyNode == process.machine.id) && random.nextInt(100) < faultPercent;
        Fault chosen = isAffected ? fault : Fault.NONE;
        int latency = 1 + random.nextInt(chosen == Fault.SLOW ? 1_500 : 10);
        List<T> response = new ArrayList<>();
        if (chosen != Fault.AWAY && !process.machine.storage.hasCrashed()) {
            inFlight++;
            cluster.scheduler.schedule(chosen == Fault.LATE ? random.nextInt(4_000) : random.nextInt(latency), () -> {
                inFlight--;
                response.add(request.get());
            });
        }
        Coroutine caller = Coroutine.current();
        process.schedule(latency, caller::resume);
        caller.suspend();
        if (chosen != Fault.NONE && chosen != Fault.SLOW) {
            throw new IOException("the store has the fault " + chosen);
        }
        return response.getFirst();
    }

    private String write(String key, byte[] bytes) {
        String version = Long.toString(++versions);
        objects.put(key, new ObjectStore.Versioned(bytes, version));
        onChange.accept(key);
        return version;
    }

    private static byte[] withoutLastBatch(byte[] segment) {
        int last = 0;
        for (RecordBatch batch :
                MemoryRecords.readableRecords(ByteBuffer.wrap(segment)).batches()) {
            last = batch.sizeInBytes();
        }
        return Arrays.copyOf(segment, segment.length - last);
    }

    private abstract class Client implements ObjectStore {

        abstract <T> T call(Supplier<T> request) throws IOException;

        @Override
        public String url() {
            return "simulated:";
        }

        @Override
        public void put(String key, long length, Content content) throws IOException {
            // The local log may change between the start of an upload and the reading of its file.
            call(() -> true);
            byte[] bytes;
            try (InputStream in = content.open()) {
                bytes = in.readAllBytes();
            }
            if (bytes.length != length) {
                throw new IOException(key + " has " + bytes.length + " bytes instead of " + length);
            }
            call(() -> {
                boolean isLost = defect == TierDefect.LOST_OBJECT && key.endsWith(".index");
                boolean isShort = defect == TierDefect.SHORT_OBJECT && key.endsWith(".log");
                return isLost ? "" : write(key, isShort ? withoutLastBatch(bytes) : bytes);
            });
        }

        @Override
        public Optional<String> compareAndSet(String key, String expected, byte[] bytes) throws IOException {
            return call(() -> {
                Versioned current = objects.get(key);
                boolean matches =
                        current == null ? expected == null : current.version().equals(expected);
                return matches || defect == TierDefect.UNCONDITIONAL_WRITES
                        ? Optional.of(write(key, bytes))
                        : Optional.empty();
            });
        }

        @Override
        public Optional<Versioned> get(String key) throws IOException {
            return call(() -> Optional.ofNullable(objects.get(key)));
        }

        @Override
        public List<Entry> list(String prefix) throws IOException {
            return call(() -> objects.subMap(prefix, prefix + Character.MAX_VALUE).entrySet().stream()
                    .map(object -> new Entry(object.getKey(), object.getValue().bytes().length, Instant.EPOCH))
                    .toList());
        }

        @Override
        public void delete(String key) throws IOException {
            call(() -> {
                if (defect != TierDefect.IGNORED_DELETIONS && objects.remove(key) != null) {
                    onChange.accept(key);
                }
                return key;
            });
        }

        @Override
        public InputStream read(String key, long position, long length) {
            throw new UnsupportedOperationException();
        }

        @Override
        public List<String> directories(String prefix) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void copy(String from, String to) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void close() {}
    }
}
