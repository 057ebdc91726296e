package io.millrace.itest.mirror;

import io.millrace.itest.support.Pause;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Writes transactions until it is closed, and aborts every third. Each has a record in every partition of {@code
 * payments}, and one in the compacted topic {@code balances}, which is sometimes a tombstone.
 */
final class Payments implements AutoCloseable {

    static final int PARTITIONS = 3;

    private final List<String> committed = new CopyOnWriteArrayList<>();
    private final FutureTask<Void> writing;
    private volatile boolean closed;

    /** @param name starts all values, and must be unique */
    Payments(String bootstrap, String transactionalId, String name) {
        writing = new FutureTask<>(() -> {
            try (KafkaProducer<String, String> producer = producer(bootstrap, transactionalId)) {
                for (int number = 0; !closed; number++) {
                    write(producer, name + "-" + number, number);
                    Pause.ofWriter(30_000_000);
                }
            }
            return null;
        });
        Thread.ofPlatform().daemon().start(writing);
    }

    static KafkaProducer<String, String> producer(String bootstrap, String transactionalId) {
        KafkaProducer<String, String> producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", bootstrap, "transactional.id", transactionalId, "compression.type", "zstd"),
                new StringSerializer(),
                new StringSerializer());
        producer.initTransactions();
        return producer;
    }

    private void write(KafkaProducer<String, String> producer, String id, int number) throws Exception {
        producer.beginTransaction();
        for (int partition = 0; partition < PARTITIONS; partition++) {
            producer.send(new ProducerRecord<>("payments", partition, id, id + "/" + partition))
                    .get();
        }
        producer.send(new ProducerRecord<>("balances", "account-" + number % 7, number % 5 == 4 ? null : id))
                .get();
        if (number % 3 == 2) {
            producer.abortTransaction();
        } else {
            producer.commitTransaction();
            for (int partition = 0; partition < PARTITIONS; partition++) {
                committed.add(id + "/" + partition);
            }
        }
    }

    /** Returns the values in {@code payments} whose commit was acknowledged. */
    List<String> committed() {
        return List.copyOf(committed);
    }

    @Override
    public void close() throws ExecutionException, InterruptedException {
        closed = true;
        writing.get();
    }
}
