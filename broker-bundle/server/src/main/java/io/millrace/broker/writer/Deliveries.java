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
final class Deliveries {

    private static final Logger LOG = LoggerFactory.getLogger(Deliveries.class);
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private final Nodes nodes;
    private final WriterRequests requests;
    /** By partition; the head of each queue is in flight. Guarded by {@code this}. */
    private final Map<TopicPartition, Queue<Delivery>> queues = new HashMap<>();
    private volatile boolean closed;

    Deliveries(Nodes nodes, WriterRequests requests) {
        this.nodes = nodes;
        this.requests = requests;
    }

    void add(Collection<Delivery> deliveries) {
        List<Delivery> first = new ArrayList<>();
        synchronized (this) {
            for (Delivery delivery : deliveries) {
                Queue<Delivery> queue = queues.computeIfAbsent(delivery.partition(), _ -> new ArrayDeque<>());
                queue.add(delivery);
                if (queue.size() == 1) {
                    first.add(delivery);
                }
            }
        }
        send(first);
    }

    /** Sends one request per node, each on its own thread, which is never interrupted. */
    private void send(Collection<Delivery> deliveries) {
        Map<Integer, List<Delivery>> byLeader = new HashMap<>();
        deliveries.forEach(delivery -> byLeader.computeIfAbsent(nodes.leader(delivery.partition()), _ -> new ArrayList<>()).add(delivery));
        byLeader.forEach((leader, together) -> Thread.ofVirtual().name("writer of " + requests.transactionalId() + " to node " + leader)
                .start(() -> deliver(leader, together)));
    }

    private void deliver(int leader, List<Delivery> together) {
        List<Appended> answers = ask(leader, together);
        List<Delivery> again = new ArrayList<>();
        List<Delivery> next = new ArrayList<>();
        for (int i = 0; i < answers.size(); i++) {
            Delivery delivery = together.get(i);
            if (passes(delivery, answers.get(i)) && !delivery.isOverdue() && !closed) {
                again.add(delivery);
            } else {
                done(delivery, answers.get(i), next);
            }
        }
        if (!next.isEmpty()) {
            send(next);
        }
        if (!again.isEmpty()) {
            LockSupport.parkNanos(this, PAUSE_NANOS);
            again.forEach(Delivery::restore);
            send(again);
        }
    }

    private void done(Delivery delivery, Appended answer, List<Delivery> next) {
        delivery.answered(answer);
        synchronized (this) {
            Queue<Delivery> queue = queues.get(delivery.partition());
            queue.remove();
            if (queue.isEmpty()) {
                queues.remove(delivery.partition());
            } else {
                next.add(queue.element());
            }
        }
    }

    /** Whether a retry may succeed, possibly with another leader. */
    private boolean passes(Delivery delivery, Appended answer) {
        Errors error = Errors.forCode(answer.error());
        return error == Errors.UNKNOWN_TOPIC_OR_PARTITION ? nodes.exists(delivery.partition()) : error.exception() instanceof RetriableException;
    }

    private List<Appended> ask(int leader, List<Delivery> together) {
        Map<String, Appended> denied = new HashMap<>();
        for (Delivery delivery : together) {
            String topic = delivery.partition().topic();
            try {
                nodes.check(leader, AclOperation.WRITE, ResourceType.TRANSACTIONAL_ID, requests.transactionalId(), ApiKeys.PRODUCE);
                nodes.check(leader, AclOperation.WRITE, ResourceType.TOPIC, topic, ApiKeys.PRODUCE);
            } catch (ApiException e) {
                denied.put(topic, failed(Errors.forException(e), e.getMessage()));
            }
        }
        List<Delivery> allowed = together.stream().filter(delivery -> !denied.containsKey(delivery.partition().topic())).toList();
        Iterator<Appended> answers = (allowed.isEmpty() ? List.<Appended>of() : request(leader, allowed)).iterator();
        return together.stream().map(delivery -> denied.containsKey(delivery.partition().topic()) ? denied.get(delivery.partition().topic()) : answers.next()).toList();
    }

    private List<Appended> request(int leader, List<Delivery> together) {
        ProduceRequest request = requests.append(together.stream().map(Delivery::batch).toList());
        try {
            return requests.appended(together.stream().map(Delivery::batch).toList(), (ProduceResponse) nodes.ask(leader, request));
        } catch (IOException e) {
            LOG.debug("{}: node {} does not respond: {}", requests.transactionalId(), leader, e.toString());
            return same(together, nodes.exists(together.getFirst().partition()) ? Errors.NETWORK_EXCEPTION : Errors.UNKNOWN_TOPIC_OR_PARTITION, e.getMessage());
        } catch (InterruptedException | RuntimeException e) {
            LOG.error("{}: cannot send batches to node {}", requests.transactionalId(), leader, e);
            return same(together, Errors.UNKNOWN_SERVER_ERROR, e.toString());
        }
    }

    private static List<Appended> same(List<Delivery> together, Errors error, String message) {
        return Collections.nCopies(together.size(), failed(error, message));
    }

    private static Appended failed(Errors error, String message) {
        return new Appended(error.code(), message, -1, RecordBatch.NO_TIMESTAMP);
    }

    /** Stops all retries. */
    void close() {
        closed = true;
    }
}
