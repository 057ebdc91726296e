package io.millrace.broker.writer;

import io.millrace.api.log.LogWriter.Appended;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.ProduceResponse;
import org.apache.kafka.common.resource.ResourceType;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends batches to the leaders of their partitions, with one batch in flight per partition. If the leader changes or a
 * response is lost, the batch is resent with the same sequence number, and the leader detects a duplicate. So no batch
 * is lost, duplicated or reordered. Thread-safe.
 */
final class BatchSender {

    private static final Logger LOG = LoggerFactory.getLogger(BatchSender.class);
    private static final long RETRY_BACKOFF_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private final RequestRouter nodes;
    private final WriterRequests requests;
    /** By partition; the head of each queue is in flight. Guarded by {@code this}. */
    private final Map<TopicPartition, Queue<PendingBatch>> queues = new HashMap<>();

    private volatile boolean closed;

    BatchSender(RequestRouter nodes, WriterRequests requests) {
        this.nodes = nodes;
        this.requests = requests;
    }

    void add(Collection<PendingBatch> deliveries) {
        List<PendingBatch> first = new ArrayList<>();
        synchronized (this) {
            for (PendingBatch delivery : deliveries) {
                Queue<PendingBatch> queue = queues.computeIfAbsent(delivery.partition(), _ -> new ArrayDeque<>());
                queue.add(delivery);
                if (queue.size() == 1) {
                    first.add(delivery);
                }
            }
        }
        send(first);
    }

    /** Sends one request per node, each on its own thread, which is never interrupted. */
    private void send(Collection<PendingBatch> deliveries) {
        Map<Integer, List<PendingBatch>> byLeader = new HashMap<>();
        deliveries.forEach(
                delivery -> byLeader.computeIfAbsent(nodes.leader(delivery.partition()), _ -> new ArrayList<>())
                        .add(delivery));
        byLeader.forEach((leader, batches) -> Thread.ofVirtual()
                .name("writer of " + requests.transactionalId() + " to node " + leader)
                .start(() -> deliver(leader, batches)));
    }

    private void deliver(int leader, List<PendingBatch> batches) {
        List<Appended> results = authorizeAndProduce(leader, batches);
        List<PendingBatch> retries = new ArrayList<>();
        List<PendingBatch> next = new ArrayList<>();
        for (int i = 0; i < results.size(); i++) {
            PendingBatch delivery = batches.get(i);
            if (isRetriable(delivery, results.get(i)) && !delivery.isExpired() && !closed) {
                retries.add(delivery);
            } else {
                complete(delivery, results.get(i), next);
            }
        }
        if (!next.isEmpty()) {
            send(next);
        }
        if (!retries.isEmpty()) {
            LockSupport.parkNanos(this, RETRY_BACKOFF_NANOS);
            retries.forEach(PendingBatch::restore);
            send(retries);
        }
    }

    private void complete(PendingBatch delivery, Appended result, List<PendingBatch> next) {
        delivery.complete(result);
        synchronized (this) {
            Queue<PendingBatch> queue = queues.get(delivery.partition());
            queue.remove();
            if (queue.isEmpty()) {
                queues.remove(delivery.partition());
            } else {
                next.add(queue.element());
            }
        }
    }

    /** Whether a retry may succeed, possibly with another leader. */
    private boolean isRetriable(PendingBatch delivery, Appended result) {
        Errors error = Errors.forCode(result.error());
        return error == Errors.UNKNOWN_TOPIC_OR_PARTITION
                ? nodes.exists(delivery.partition())
                : error.exception() instanceof RetriableException;
    }

    private List<Appended> authorizeAndProduce(int leader, List<PendingBatch> batches) {
        Map<String, Appended> denied = new HashMap<>();
        for (PendingBatch delivery : batches) {
            String topic = delivery.partition().topic();
            try {
                nodes.authorize(
                        leader,
                        AclOperation.WRITE,
                        ResourceType.TRANSACTIONAL_ID,
                        requests.transactionalId(),
                        ApiKeys.PRODUCE);
                nodes.authorize(leader, AclOperation.WRITE, ResourceType.TOPIC, topic, ApiKeys.PRODUCE);
            } catch (ApiException e) {
                denied.put(topic, failed(Errors.forException(e), e.getMessage()));
            }
        }
        List<PendingBatch> allowed = batches.stream()
                .filter(delivery -> !denied.containsKey(delivery.partition().topic()))
                .toList();
        Iterator<Appended> results = (allowed.isEmpty() ? List.<Appended>of() : produce(leader, allowed)).iterator();
        return batches.stream()
                .map(delivery -> denied.containsKey(delivery.partition().topic())
                        ? denied.get(delivery.partition().topic())
                        : results.next())
                .toList();
    }

    private List<Appended> produce(int leader, List<PendingBatch> batches) {
        ProduceRequest request =
                requests.append(batches.stream().map(PendingBatch::batch).toList());
        try {
            return requests.appended(
                    batches.stream().map(PendingBatch::batch).toList(), (ProduceResponse) nodes.send(leader, request));
        } catch (IOException e) {
            LOG.debug("{}: node {} does not respond: {}", requests.transactionalId(), leader, e.toString());
            return failAll(
                    batches,
                    nodes.exists(batches.getFirst().partition())
                            ? Errors.NETWORK_EXCEPTION
                            : Errors.UNKNOWN_TOPIC_OR_PARTITION,
                    e.getMessage());
        } catch (InterruptedException | RuntimeException e) {
            LOG.error("{}: cannot send batches to node {}", requests.transactionalId(), leader, e);
            return failAll(batches, Errors.UNKNOWN_SERVER_ERROR, e.toString());
        }
    }

    private static List<Appended> failAll(List<PendingBatch> batches, Errors error, String message) {
        return Collections.nCopies(batches.size(), failed(error, message));
    }

    private static Appended failed(Errors error, String message) {
        return new Appended(error.code(), message, -1, RecordBatch.NO_TIMESTAMP);
    }

    /** Stops all retries. */
    void close() {
        closed = true;
    }
}
