package io.millrace.broker.mirror;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.SequencedSet;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.IntSupplier;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.ListOffsetsRequest;

/**
 * Fetches all partitions that one broker of the source leads, on one thread and one connection. The next request is in
 * flight while a response is appended, so it holds two responses at most.
 */
final class Fetcher implements AutoCloseable {

    private static final int MAX_WAIT_MS = 500;
    /** While a partition waits for its followers, the others must not hold the connection for long. */
    private static final int SHORT_WAIT_MS = 10;
    /** A trickle of records is collected for this long, which saves requests and disk writes. */
    private static final int LINGER_MS = 10;

    private static final int TRICKLE_BYTES = 256 << 10;

    private final Mirror mirror;
    private final Node broker;
    private final Bandwidth bandwidth;
    private final IntSupplier maxBytes;
    private final Worker worker = new Worker();
    private final ResponseBuffers buffers = new ResponseBuffers();
    private final Queue<CopySession> added = new ConcurrentLinkedQueue<>();
    /** Only the first partition of a response may exceed its size, so those that got records move to the end. */
    private final SequencedSet<CopySession> sessions = new LinkedHashSet<>();

    private final Map<TopicPartition, CopySession> inFlight = new HashMap<>();
    private final List<CopySession> accepted = new ArrayList<>();
    private long sentAt;

    Fetcher(Mirror mirror, Node broker, Bandwidth bandwidth, IntSupplier maxBytes) {
        this.mirror = mirror;
        this.broker = broker;
        this.bandwidth = bandwidth;
        this.maxBytes = maxBytes;
        worker.start("mirror " + mirror.name() + " fetcher " + broker.id(), this::run);
    }

    /** The session stays until it ends. */
    void add(CopySession session) {
        added.add(session);
        worker.wake();
    }

    private void run() {
        while (!worker.isStopped()) {
            if (added.isEmpty()) {
                worker.pause(MAX_WAIT_MS);
                continue;
            }
            updateSessions();
            try (SourceConnection connection = new SourceConnection(mirror, broker, buffers, worker::isStopped)) {
                while (!worker.isStopped() && !sessions.isEmpty()) {
                    step(connection);
                }
            } catch (RuntimeException | OutOfMemoryError e) {
                sessions.forEach(session -> session.fail(Worker.describe(e)));
                sessions.clear();
                inFlight.clear();
                accepted.clear();
            }
        }
    }

    private void step(SourceConnection connection) {
        long notBefore = inFlight.isEmpty() ? 0 : receive(connection);
        long delay = Math.max(notBefore, bandwidth.delayMs(Worker.now()));
        updateSessions();
        if (delay == 0) {
            send(connection);
        }
        accepted.removeIf(session -> !session.append());
        // Together, so that one write to the disk serves all.
        accepted.forEach(CopySession::requestDurable);
        accepted.clear();
        if (inFlight.isEmpty()) {
            worker.pause(Math.clamp(delay, 5, MAX_WAIT_MS));
        }
    }

    private void updateSessions() {
        for (CopySession session = added.poll(); session != null; session = added.poll()) {
            sessions.add(session);
        }
        sessions.removeIf(CopySession::hasEnded);
    }

    /** Returns how long to linger. */
    private long receive(SourceConnection connection) {
        long bytes = 0;
        for (var fetched : connection.receiveFetch().entrySet()) {
            CopySession session = inFlight.remove(fetched.getKey());
            int size = FetchResponse.recordsSize(fetched.getValue());
            if (session != null) {
                session.accept(fetched.getValue(), sentAt);
                accepted.add(session);
                if (size > 0) {
                    sessions.addLast(session);
                }
            }
            bytes += size;
        }
        inFlight.values().forEach(session -> session.fail("the source's response lacks the partition"));
        inFlight.clear();
        buffers.swap();
        long now = Worker.now();
        bandwidth.charge(bytes, now);
        return bytes < TRICKLE_BYTES ? Math.max(0, sentAt + LINGER_MS - now) : 0;
    }

    private void send(SourceConnection connection) {
        findBounds(connection);
        int bytes = bandwidth.fetchBytes(maxBytes.getAsInt());
        Map<TopicPartition, FetchRequest.PartitionData> request = new LinkedHashMap<>();
        for (CopySession session : sessions) {
            if (!session.hasEnded() && !session.isAhead()) {
                request.put(session.partition(), session.source().from(session.query(PartitionCopy::position), bytes));
                inFlight.put(session.partition(), session);
            }
        }
        if (!request.isEmpty()) {
            sentAt = Worker.now();
            int waitMs = request.size() < sessions.size() ? SHORT_WAIT_MS : MAX_WAIT_MS;
            connection.sendFetch(request, IsolationLevel.READ_UNCOMMITTED, bytes, waitMs);
        }
    }

    private void findBounds(SourceConnection connection) {
        List<CopySession> starting = sessions.stream()
                .filter(session -> session.query(PartitionCopy::needsBounds))
                .toList();
        if (starting.isEmpty()) {
            return;
        }
        Map<TopicPartition, SourceConnection.Leader> leaders = new HashMap<>();
        starting.forEach(session -> leaders.put(session.partition(), session.source()));
        var starts = connection.listOffsets(leaders, ListOffsetsRequest.EARLIEST_TIMESTAMP);
        var ends = connection.listOffsets(leaders, ListOffsetsRequest.LATEST_TIMESTAMP);
        for (CopySession session : starting) {
            var start = starts.get(session.partition());
            var end = ends.get(session.partition());
            Errors error = Errors.forCode(start.errorCode() != 0 ? start.errorCode() : end.errorCode());
            if (error != Errors.NONE || start.offset() < 0 || end.offset() < 0) {
                session.fail("the source does not tell its offsets: " + error.message());
            } else {
                session.onBounds(start.offset(), end.offset());
            }
        }
    }

    @Override
    public void close() {
        worker.stop();
    }
}
