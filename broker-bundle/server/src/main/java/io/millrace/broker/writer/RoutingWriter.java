package io.millrace.broker.writer;

import io.millrace.api.log.LogWriter;
import io.millrace.api.log.RefusedWriteException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourceType;

/** An in-process writer in a multi-node cluster. It routes each request to the current leader or coordinator. */
final class RoutingWriter implements LogWriter {

    private static final int MAX_IN_FLIGHT_BYTES = 8 << 20;

    /** Finds the partitions that hold the coordinators' state. */
    interface CoordinatorPartitions {
        /** The partition whose leader coordinates the group. */
        TopicPartition ofGroup(String group);

        TopicPartition ofTransactions(String transactionalId);
    }

    private final WriterRequests requests;
    private final RequestRouter nodes;
    private final CoordinatorPartitions coordinatorPartitions;
    private final Function<String, Optional<Topic>> topics;
    private final Consumer<LogWriter> onClose;
    private final BatchSender sender;
    /** One per pending result; each fails its result when the writer is closed. */
    private final Set<Runnable> cancellations = ConcurrentHashMap.newKeySet();
    /** Limits the bytes in flight. */
    private final Semaphore capacity = new Semaphore(MAX_IN_FLIGHT_BYTES);

    private volatile boolean closed;

    /** @param onClose called when the writer is closed */
    RoutingWriter(
            String transactionalId,
            RequestRouter nodes,
            CoordinatorPartitions coordinatorPartitions,
            Function<String, Optional<Topic>> topics,
            Consumer<LogWriter> onClose) {
        this.requests = new WriterRequests(transactionalId);
        this.nodes = nodes;
        this.coordinatorPartitions = coordinatorPartitions;
        this.topics = topics;
        this.onClose = onClose;
        this.sender = new BatchSender(nodes, requests);
    }

    @Override
    public Optional<Topic> topic(String name) {
        return topics.apply(name);
    }

    @Override
    public CompletableFuture<Void> create(String topic) {
        return send(nodes::self, requests.create(topic), List.of());
    }

    @Override
    public CompletableFuture<Producer> open(Duration timeout) {
        return send(this::coordinator, requests.open(timeout), List.of(transactionPermission()));
    }

    @Override
    public CompletableFuture<Void> commit(Producer producer, Committer committer, List<Position> positions) {
        List<Permission> permissions = new ArrayList<>(List.of(
                transactionPermission(), new Permission(AclOperation.READ, ResourceType.GROUP, committer.group())));
        positions.stream()
                .map(Position::topic)
                .distinct()
                .forEach(topic -> permissions.add(new Permission(AclOperation.READ, ResourceType.TOPIC, topic)));
        return send(
                () -> nodes.leader(coordinatorPartitions.ofGroup(committer.group())),
                requests.commit(producer, committer, positions),
                permissions);
    }

    @Override
    public CompletableFuture<Producer> end(Producer producer, boolean commit) {
        return send(this::coordinator, requests.end(producer, commit), List.of(transactionPermission()));
    }

    private int coordinator() {
        return nodes.leader(coordinatorPartitions.ofTransactions(requests.transactionalId()));
    }

    /** A permission that a request needs. */
    private record Permission(AclOperation operation, ResourceType type, String resource) {}

    private Permission transactionPermission() {
        return new Permission(AclOperation.WRITE, ResourceType.TRANSACTIONAL_ID, requests.transactionalId());
    }

    private <T> CompletableFuture<T> send(
            Supplier<Integer> target, SingleRequest<T> call, List<Permission> permissions) {
        Thread.ofVirtual().name("writer of " + requests.transactionalId()).start(() -> {
            try {
                int node = target.get();
                permissions.forEach(permission -> nodes.authorize(
                        node,
                        permission.operation(),
                        permission.type(),
                        permission.resource(),
                        call.request().apiKey()));
                call.complete(nodes.send(node, call.request()));
            } catch (IOException e) {
                fail(call.result(), Errors.NETWORK_EXCEPTION, e.getMessage());
            } catch (ApiException e) {
                fail(call.result(), Errors.forException(e), e.getMessage());
            } catch (InterruptedException | RuntimeException e) {
                fail(call.result(), Errors.UNKNOWN_SERVER_ERROR, e.toString());
            }
        });
        return failOnClose(call.result());
    }

    private static void fail(CompletableFuture<?> result, Errors error, String message) {
        result.completeExceptionally(new RefusedWriteException(error.code(), message));
    }

    private <T> CompletableFuture<T> failOnClose(CompletableFuture<T> result) {
        Runnable cancellation = () -> fail(result, Errors.UNKNOWN_SERVER_ERROR, "the writer is closed");
        cancellations.add(cancellation);
        if (closed) {
            cancellation.run();
        }
        return result.whenComplete((_, _) -> cancellations.remove(cancellation));
    }

    @Override
    public CompletableFuture<List<Appended>> append(List<Batch> batches, Duration timeout) throws InterruptedException {
        int bytes = (int) Math.min(
                MAX_IN_FLIGHT_BYTES,
                batches.stream().mapToLong(batch -> batch.records().remaining()).sum());
        if (!capacity.tryAcquire(bytes, timeout.toNanos(), TimeUnit.NANOSECONDS)) {
            return CompletableFuture.failedFuture(new RefusedWriteException(
                    Errors.REQUEST_TIMED_OUT.code(),
                    "batches of " + MAX_IN_FLIGHT_BYTES + " bytes were not acknowledged within " + timeout.toMillis()
                            + " ms"));
        }
        long deadline = System.nanoTime() + timeout.toNanos();
        List<PendingBatch> sent =
                batches.stream().map(batch -> new PendingBatch(batch, deadline)).toList();
        CompletableFuture<List<Appended>> all = CompletableFuture.allOf(
                        sent.stream().map(PendingBatch::result).toArray(CompletableFuture[]::new))
                .thenApply(_ -> {
                    capacity.release(bytes);
                    return sent.stream()
                            .map(delivery -> delivery.result().join())
                            .toList();
                });
        sender.add(sent);
        return failOnClose(all);
    }

    @Override
    public void close() {
        closed = true;
        nodes.close();
        sender.close();
        capacity.release(MAX_IN_FLIGHT_BYTES);
        cancellations.forEach(Runnable::run);
        onClose.accept(this);
    }
}
