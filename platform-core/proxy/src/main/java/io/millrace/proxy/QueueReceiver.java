package io.millrace.proxy;

import io.millrace.proxy.QueueMembership.Leader;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.InvalidRecordStateException;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData.AcknowledgementBatch;
import org.apache.kafka.common.message.ShareFetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.requests.ShareAcknowledgeRequest;
import org.apache.kafka.common.requests.ShareAcknowledgeResponse;
import org.apache.kafka.common.requests.ShareFetchRequest;
import org.apache.kafka.common.requests.ShareFetchResponse;
import org.apache.kafka.common.requests.ShareRequestMetadata;
import org.apache.kafka.common.utils.BufferSupplier;
import org.apache.kafka.common.utils.CloseableIterator;

/**
 * The share sessions that serve one HTTP receive, and then hold its records. It fetches again only when it holds none,
 * so no acknowledgement waits behind a long poll, and a broker sees each receive as a member of its own. Unlike
 * {@code KafkaShareConsumer}, it never acquires a record in the background. Thread-safe; calls are serialized.
 */
final class QueueReceiver implements AutoCloseable {

    private static final int FETCH_BYTES = 1 << 20;
    private static final byte RECORD_LIMIT = 1;
    private static final byte GAP = 0;

    /** Takes the records of a fetch. */
    interface Sink {
        /** Returns how many records to ask for; at least 1. */
        int room();

        /** @return false if it has no room; the record is then released */
        boolean offer(String receipt, int partition, Record record, int deliveryCount);
    }

    /** @param expires in {@link System#nanoTime}; the broker's lock ends no later */
    private record Lock(int partition, long offset, long expires) {}

    private record Session(Leader leader, ShareRequestMetadata next) {}

    /** The first part of its receipts. */
    final String id;

    private final BrokerClient client;
    private final String group;
    private final LongConsumer throttle;
    private final Uuid member = Uuid.randomUuid();
    private final Map<Integer, Session> sessions = new HashMap<>();
    /** By receipt. All are on {@link #leader}. Read without the monitor, which is held during requests. */
    private final Map<String, Lock> locks = new ConcurrentHashMap<>();

    private Leader leader;
    private long serial;
    private volatile int lockMs;
    private boolean closed;

    /** @param throttle is told for how many milliseconds a quota makes the caller pause */
    QueueReceiver(String id, Map<String, String> settings, String group, LongConsumer throttle) {
        this.id = id;
        this.client = new BrokerClient(settings);
        this.group = group;
        this.throttle = throttle;
    }

    int lockMs() {
        return lockMs;
    }

    /** Does not block. */
    boolean holdsRecords() {
        long now = System.nanoTime();
        return locks.values().stream().anyMatch(lock -> lock.expires - now > 0);
    }

    /** @throws KafkaException if the request or a partition fails, and no record was acquired */
    synchronized void fetch(Leader from, int waitMs, Sink sink) {
        int maxRecords = sink.room();
        locks.clear();
        leader = from;
        List<TopicIdPartition> partitions =
                from.partitions().stream().map(this::partitionId).toList();
        // Without a response, the next request opens a new session.
        Session session = sessions.remove(from.node().id());
        ShareRequestMetadata epoch = session != null && session.leader.equals(from)
                ? session.next
                : ShareRequestMetadata.initialEpoch(member);
        var request = ShareFetchRequest.Builder.forConsumer(
                group,
                epoch,
                waitMs,
                1,
                FETCH_BYTES,
                maxRecords,
                maxRecords,
                RECORD_LIMIT,
                false,
                partitions,
                List.of(),
                Map.of());
        var response = ((ShareFetchResponse) client.send(from.node(), request)).data();
        throttle.accept(response.throttleTimeMs());
        Errors.forCode(response.errorCode()).maybeThrow();
        sessions.put(from.node().id(), new Session(from, epoch.nextEpoch()));
        lockMs = response.acquisitionLockTimeoutMs();
        KafkaException failure = null;
        for (var topic : response.responses()) {
            for (PartitionData partition : topic.partitions()) {
                if (partition.errorCode() != Errors.NONE.code()) {
                    failure = Errors.forCode(partition.errorCode()).exception(partition.errorMessage());
                } else if (!partition.acquiredRecords().isEmpty()) {
                    deliver(partition, sink);
                }
            }
        }
        if (failure != null && locks.isEmpty()) {
            throw failure;
        }
    }

    private void deliver(PartitionData partition, Sink sink) {
        Map<Long, Short> counts = new HashMap<>();
        NavigableMap<Long, Byte> undelivered = new TreeMap<>();
        partition.acquiredRecords().forEach(range -> {
            for (long offset = range.firstOffset(); offset <= range.lastOffset(); offset++) {
                counts.put(offset, range.deliveryCount());
                undelivered.put(offset, GAP);
            }
        });
        for (RecordBatch batch : ShareFetchResponse.recordsOrFail(partition).batches()) {
            if (!batch.isValid()) {
                // As Kafka's consumer does with a damaged batch.
                undelivered
                        .subMap(batch.baseOffset(), batch.nextOffset())
                        .replaceAll((_, _) -> AcknowledgeType.REJECT.id);
            } else if (!batch.isControlBatch()) {
                try (CloseableIterator<Record> records = batch.streamingIterator(BufferSupplier.NO_CACHING)) {
                    records.forEachRemaining(record -> {
                        if (undelivered.remove(record.offset()) != null) {
                            String receipt = id + "." + ++serial;
                            if (sink.offer(receipt, partition.partitionIndex(), record, counts.get(record.offset()))) {
                                locks.put(receipt, new Lock(partition.partitionIndex(), record.offset(), expiry()));
                            } else {
                                undelivered.put(record.offset(), AcknowledgeType.RELEASE.id);
                            }
                        }
                    });
                }
            }
        }
        if (!undelivered.isEmpty()) {
            // If this fails, their locks expire.
            send(Map.of(partition.partitionIndex(), undelivered), false);
        }
    }

    /** Blocks until the acknowledgements are durable. Returns the failures by receipt. */
    synchronized Map<String, KafkaException> acknowledge(Collection<String> receipts, AcknowledgeType type) {
        Map<String, KafkaException> failures = new HashMap<>();
        Map<String, Lock> held = new HashMap<>();
        Map<Integer, NavigableMap<Long, Byte>> offsets = new HashMap<>();
        for (String receipt : receipts) {
            Lock lock = locks.get(receipt);
            if (lock == null || lock.expires - System.nanoTime() <= 0) {
                failures.put(receipt, notLocked());
            } else {
                held.put(receipt, lock);
                offsets.computeIfAbsent(lock.partition, _ -> new TreeMap<>()).put(lock.offset, type.id);
            }
        }
        Map<Integer, KafkaException> failed = held.isEmpty() ? Map.of() : send(offsets, type == AcknowledgeType.RENEW);
        held.forEach((receipt, lock) -> {
            KafkaException failure = failed.get(lock.partition);
            if (failure instanceof InvalidRecordStateException
                    && offsets.get(lock.partition).size() > 1) {
                // One expired lock fails all acknowledgements of its partition.
                failures.putAll(acknowledge(List.of(receipt), type));
            } else if (failure != null) {
                failures.put(receipt, failure);
            } else if (type == AcknowledgeType.RENEW) {
                locks.put(receipt, new Lock(lock.partition, lock.offset, expiry()));
            } else {
                locks.remove(receipt);
            }
        });
        return failures;
    }

    static KafkaException notLocked() {
        return new InvalidRecordStateException(
                "the receipt holds no lock: it was used, its lock has expired, or it belongs to another group or user");
    }

    /** Returns the failures by partition. */
    private Map<Integer, KafkaException> send(Map<Integer, NavigableMap<Long, Byte>> offsets, boolean renews) {
        Map<TopicIdPartition, List<AcknowledgementBatch>> batches = new HashMap<>();
        offsets.forEach((partition, types) ->
                types.forEach((offset, type) -> batches.computeIfAbsent(partitionId(partition), _ -> new ArrayList<>())
                        .add(new AcknowledgementBatch()
                                .setFirstOffset(offset)
                                .setLastOffset(offset)
                                .setAcknowledgeTypes(List.of(type)))));
        Map<Integer, KafkaException> failures = new HashMap<>();
        // A partition has succeeded only if the response says so.
        offsets.keySet().forEach(partition -> failures.put(partition, notLocked()));
        Session session = sessions.remove(leader.node().id());
        if (session == null || closed) {
            return failures;
        }
        try {
            var request = ShareAcknowledgeRequest.Builder.forConsumer(group, session.next, renews, batches);
            var response = ((ShareAcknowledgeResponse) client.send(leader.node(), request)).data();
            if (response.errorCode() == Errors.SHARE_SESSION_NOT_FOUND.code()) {
                return failures;
            }
            Errors.forCode(response.errorCode()).maybeThrow();
            sessions.put(leader.node().id(), new Session(leader, session.next.nextEpoch()));
            if (renews && response.acquisitionLockTimeoutMs() > 0) {
                lockMs = response.acquisitionLockTimeoutMs();
            }
            response.responses()
                    .forEach(topic -> topic.partitions()
                            .forEach(result -> failures.compute(
                                    result.partitionIndex(),
                                    (_, _) -> result.errorCode() == Errors.NONE.code()
                                            ? null
                                            : Errors.forCode(result.errorCode()).exception(result.errorMessage()))));
        } catch (KafkaException e) {
            failures.replaceAll((_, _) -> e);
        }
        return failures;
    }

    private TopicIdPartition partitionId(int partition) {
        return new TopicIdPartition(leader.topicId(), partition, null);
    }

    private long expiry() {
        return System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(lockMs);
    }

    /** The brokers release its records when the connections end. */
    @Override
    public synchronized void close() {
        closed = true;
        client.close();
    }
}
