package io.millrace.itest.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.itest.support.ClientSettings;
import io.millrace.itest.support.TopicTail;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.stream.LongStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * A causal chain across topics. Each round writes its number to two topics, one after the other, and then books it in a
 * transaction with a debit, a credit and a group offset. Every fifth transaction is aborted.
 */
final class BackupLedger implements AutoCloseable {

    static final String FIRST_STEPS = "first-steps";
    static final String SECOND_STEPS = "second-steps";
    static final String DEBITS = "debits";
    static final String CREDITS = "credits";
    static final List<String> TOPICS = List.of(FIRST_STEPS, SECOND_STEPS, DEBITS, CREDITS);

    private static final String GROUP = "ledger";
    private static final TopicPartition INPUT = new TopicPartition(SECOND_STEPS, 0);

    private final Producer<String, String> plain;
    private final Producer<String, String> transactional;
    private FutureTask<Void> background;
    private volatile long written;
    private volatile boolean closing;

    BackupLedger(String bootstrap) {
        plain = producer(bootstrap, Map.of());
        transactional = producer(bootstrap, Map.of("transactional.id", GROUP));
        transactional.initTransactions();
    }

    private static Producer<String, String> producer(String bootstrap, Map<String, Object> settings) {
        return new KafkaProducer<>(
                ClientSettings.of(bootstrap, Map.of("linger.ms", 0), settings),
                new StringSerializer(),
                new StringSerializer());
    }

    long written() {
        return written;
    }

    void startWriting() {
        background = new FutureTask<>(() -> {
            write(Long.MAX_VALUE);
            return null;
        });
        Thread.ofPlatform().daemon().start(background);
    }

    @SuppressWarnings("removal") // Without a consumer, there is no other way to name the group.
    void write(long rounds) throws ExecutionException, InterruptedException {
        for (long round = 0; round < rounds && !closing; round++) {
            String number = Long.toString(round);
            plain.send(new ProducerRecord<>(FIRST_STEPS, number)).get();
            plain.send(new ProducerRecord<>(SECOND_STEPS, number)).get();
            transactional.beginTransaction();
            transactional.send(new ProducerRecord<>(DEBITS, number)).get();
            transactional.send(new ProducerRecord<>(CREDITS, number)).get();
            transactional.sendOffsetsToTransaction(
                    Map.of(INPUT, new OffsetAndMetadata(round + 1)), new ConsumerGroupMetadata(GROUP));
            if (isAborted(round)) {
                transactional.abortTransaction();
            } else {
                transactional.commitTransaction();
            }
            written = round + 1;
        }
    }

    private static boolean isAborted(long round) {
        return round % 5 == 4;
    }

    /** @param acknowledged the number of rounds that had ended before the backup began */
    static void assertConsistent(String bootstrap, long acknowledged) throws Exception {
        try (Admin admin = Admin.create(ClientSettings.of(bootstrap, Map.of()))) {
            // As the restarted application would, which ends the transaction that was open.
            new BackupLedger(bootstrap).close();
            int first = TopicTail.committed(bootstrap, FIRST_STEPS).size();
            int second = TopicTail.committed(bootstrap, SECOND_STEPS).size();
            long offset = admin.listConsumerGroupOffsets(GROUP)
                    .partitionsToOffsetAndMetadata()
                    .get()
                    .get(INPUT)
                    .offset();
            assertThat(first - second).isBetween(0, 1);
            assertThat(second - offset).isBetween(0L, 2L);
            assertThat(offset).isGreaterThanOrEqualTo(acknowledged - 1);
            List<String> booked = LongStream.range(0, offset)
                    .filter(round -> !isAborted(round))
                    .mapToObj(Long::toString)
                    .toList();
            assertThat(TopicTail.committed(bootstrap, DEBITS)).isEqualTo(booked);
            assertThat(TopicTail.committed(bootstrap, CREDITS)).isEqualTo(booked);
        }
    }

    @Override
    public void close() throws ExecutionException, InterruptedException {
        closing = true;
        try {
            if (background != null) {
                background.get();
            }
        } finally {
            plain.close(Duration.ZERO);
            transactional.close(Duration.ZERO);
        }
    }
}
