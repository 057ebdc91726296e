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
final class SpreadWriter implements LogWriter {

    private static final int MOST_BYTES = 8 << 20;

    /** Finds the partitions that hold the coordinators' state. */
    interface Keepers {
        /** The partition whose leader coordinates the group. */
        TopicPartition ofGroup(String group);

        TopicPartition ofTransactions(String transactionalId);
    }

    private final WriterRequests requests;
    private final Nodes nodes;
    private final Keepers keepers;
    private final Function<String, Optional<Topic>> topics;
    private final Consumer<LogWriter> ended;
    private final Deliveries deliveries;
    /** One per pending result; each fails its result when the writer is closed. */
    private final Set<Runnable> refusals = ConcurrentHashMap.newKeySet();
    /** Limits the bytes in flight. */
    private final Semaphore room = new Semaphore(MOST_BYTES);
    private volatile boolean closed;

    /** @param ended called when the writer is closed */
    SpreadWriter(String transactionalId, Nodes nodes, Keepers keepers, Function<String, Optional<Topic>> topics, Consumer<LogWriter> ended) {
        this.requests = new WriterRequests(transactionalId);
        this.nodes = nodes;
        this.keepers = keepers;
        this.topics = topics;
        this.ended = ended;
        this.deliveries = new Deliveries(nodes, requests);
    }

    @Override
    public Optional<Topic> topic(String name) {
        return topics.apply(name);
    }

    @Override
    public CompletableFuture<Void> create(String topic) {
        return ask(nodes::self, requests.create(topic), List.of());
    }

    @Override
    public CompletableFuture<Producer> open(Duration timeout) {
        return ask(this::coordinator, requests.open(timeout), List.of(transactions()));
    }

    @Override
    public CompletableFuture<Void> commit(Producer producer, Committer committer, List<Position> positions) {
        List<Right> rights = new ArrayList<>(List.of(transactions(), new Right(AclOperation.READ, ResourceType.GROUP, committer.group())));
        positions.stream().map(Position::topic).distinct().forEach(topic -> rights.add(new Right(AclOperation.READ, ResourceType.TOPIC, topic)));
        return ask(() -> nodes.leader(keepers.ofGroup(committer.group())), requests.commit(producer, committer, positions), rights);
    }

    @Override
    public CompletableFuture<Producer> end(Producer producer, boolean commit) {
        return ask(this::coordinator, requests.end(producer, commit), List.of(transactions()));
    }

    private int coordinator() {
        return nodes.leader(keepers.ofTransactions(requests.transactionalId()));
    }

    /** A permission that a request needs. */
    private record Right(AclOperation wish, ResourceType type, String resource) {}

    private Right transactions() {
        return new Right(AclOperation.WRITE, ResourceType.TRANSACTIONAL_ID, requests.transactionalId());
    }

    private <T> CompletableFuture<T> ask(Supplier<Integer> whom, Question<T> question, List<Right> rights) {
        Thread.ofVirtual().name("writer of " + requests.transactionalId()).start(() -> {
            try {
                int node = whom.get();
                rights.forEach(right -> nodes.check(node, right.wish(), right.type(), right.resource(), question.request().apiKey()));
                question.read(nodes.ask(node, question.request()));
            } catch (IOException e) {
                refuse(question.result(), Errors.NETWORK_EXCEPTION, e.getMessage());
            } catch (ApiException e) {
                refuse(question.result(), Errors.forException(e), e.getMessage());
            } catch (InterruptedException | RuntimeException e) {
                refuse(question.result(), Errors.UNKNOWN_SERVER_ERROR, e.toString());
            }
        });
        return kept(question.result());
    }

    private static void refuse(CompletableFuture<?> answer, Errors error, String message) {
        answer.completeExceptionally(new RefusedWriteException(error.code(), message));
    }

    private <T> CompletableFuture<T> kept(CompletableFuture<T> answer) {
        Runnable refusal = () -> refuse(answer, Errors.UNKNOWN_SERVER_ERROR, "the writer is closed");
        refusals.add(refusal);
        if (closed) {
            refusal.run();
        }
        return answer.whenComplete((_, _) -> refusals.remove(refusal));
    }

    @Override
    public CompletableFuture<List<Appended>> append(List<Batch> batches, Duration patience) throws InterruptedException {
        int bytes = (int) Math.min(MOST_BYTES, batches.stream().mapToLong(batch -> batch.records().remaining()).sum());
        if (!room.tryAcquire(bytes, patience.toNanos(), TimeUnit.NANOSECONDS)) {
            return CompletableFuture.failedFuture(new RefusedWriteException(Errors.REQUEST_TIMED_OUT.code(), "batches of " + MOST_BYTES
                    + " bytes were not acknowledged within " + patience.toMillis() + " ms"));
        }
        long deadline = System.nanoTime() + patience.toNanos();
        List<Delivery> sent = batches.stream().map(batch -> new Delivery(batch, deadline)).toList();
        CompletableFuture<List<Appended>> all = CompletableFuture.allOf(sent.stream().map(Delivery::answer).toArray(CompletableFuture[]::new))
                .thenApply(_ -> {
                    room.release(bytes);
                    return sent.stream().map(delivery -> delivery.answer().join()).toList();
                });
        deliveries.add(sent);
        return kept(all);
    }

    @Override
    public void close() {
        closed = true;
        nodes.close();
        deliveries.close();
        room.release(MOST_BYTES);
        refusals.forEach(Runnable::run);
        ended.accept(this);
    }
}
