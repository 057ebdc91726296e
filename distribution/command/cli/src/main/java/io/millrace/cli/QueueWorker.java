package io.millrace.cli;

import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.ShareConsumer;
import org.apache.kafka.common.KafkaException;

/** Runs a shell command for each record of a queue, and acknowledges the record by the exit code. Not thread-safe. */
final class QueueWorker implements QueueReader.Handler {

    /** EX_DATAERR of sysexits.h. */
    private static final int REJECT = 65;
    /** The shell's codes for a command that is not executable or not found. */
    private static final List<Integer> CANNOT_RUN = List.of(126, 127);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
    /** The shortest lock that a group can have. */
    private static final int MIN_LOCK_MS = 1_000;

    /** Formats a record for the command's standard input. */
    interface Input {
        byte[] of(ConsumerRecord<byte[], byte[]> record) throws IOException;
    }

    private final String command;
    private final Input input;
    private long remaining;

    /** @param count after how many deliveries it is done */
    QueueWorker(String command, Input input, long count) {
        this.command = command;
        this.input = input;
        this.remaining = count;
    }

    @Override
    public boolean isDone() {
        return remaining <= 0;
    }

    /** @param records at most one, because only one lock is extended */
    @Override
    public void handle(ShareConsumer<byte[], byte[]> consumer, ConsumerRecords<byte[], byte[]> records)
            throws IOException, InterruptedException {
        for (ConsumerRecord<byte[], byte[]> record : records) {
            remaining--;
            byte[] bytes;
            try {
                bytes = input.of(record);
            } catch (IOException e) {
                finish(consumer, record, AcknowledgeType.RELEASE, e.getMessage());
                continue;
            }
            run(consumer, record, bytes);
        }
    }

    private void run(ShareConsumer<byte[], byte[]> consumer, ConsumerRecord<byte[], byte[]> record, byte[] bytes)
            throws IOException, InterruptedException {
        Process process = start(record, bytes);
        // The record goes to another member as soon as this process ends.
        Thread stop = new Thread(() -> {
            List<ProcessHandle> children = process.descendants().toList();
            process.destroy();
            children.forEach(ProcessHandle::destroy);
        });
        Runtime.getRuntime().addShutdownHook(stop);
        boolean locked = true;
        while (!process.waitFor(consumer.acquisitionLockTimeoutMs().orElse(MIN_LOCK_MS) / 3, TimeUnit.MILLISECONDS)) {
            locked = locked && extend(consumer, record);
        }
        try {
            Runtime.getRuntime().removeShutdownHook(stop);
        } catch (IllegalStateException _) {
            // The hook has ended the command, so its exit code says nothing about the record.
            remaining = 0;
            return;
        }
        int code = process.exitValue();
        if (locked) {
            AcknowledgeType type = code == 0
                    ? AcknowledgeType.ACCEPT
                    : code == REJECT ? AcknowledgeType.REJECT : AcknowledgeType.RELEASE;
            finish(consumer, record, type, "exit code " + code);
        }
        if (CANNOT_RUN.contains(code)) {
            // It would use up the attempts of all records.
            throw new IOException(
                    "the command of --exec cannot be run (exit code " + code + "); check its path and mode");
        }
    }

    private Process start(ConsumerRecord<byte[], byte[]> record, byte[] bytes) throws IOException {
        ProcessBuilder builder = new ProcessBuilder("/bin/sh", "-c", command)
                .redirectOutput(ProcessBuilder.Redirect.INHERIT)
                .redirectError(ProcessBuilder.Redirect.INHERIT);
        Map<String, String> environment = builder.environment();
        environment.put("RECORD_TOPIC", record.topic());
        environment.put("RECORD_PARTITION", Integer.toString(record.partition()));
        environment.put("RECORD_OFFSET", Long.toString(record.offset()));
        environment.put(
                "RECORD_DELIVERY_COUNT",
                record.deliveryCount().orElse((short) 1).toString());
        Process process = builder.start();
        // The lock must be extended while a slow command has not read its input.
        Thread.ofPlatform().daemon().start(() -> {
            try (OutputStream in = process.getOutputStream()) {
                in.write(bytes);
            } catch (IOException _) {
                // The command need not read it.
            }
        });
        return process;
    }

    /** Returns whether the member still holds the record. */
    private static boolean extend(ShareConsumer<byte[], byte[]> consumer, ConsumerRecord<byte[], byte[]> record) {
        if (!acknowledge(consumer, record, AcknowledgeType.RENEW)) {
            return false;
        }
        // The consumer returns a renewed record again, and only then takes another acknowledgement of it.
        ConsumerRecords<byte[], byte[]> renewed;
        do {
            renewed = consumer.poll(POLL_INTERVAL);
        } while (renewed.isEmpty());
        return true;
    }

    private static void finish(
            ShareConsumer<byte[], byte[]> consumer,
            ConsumerRecord<byte[], byte[]> record,
            AcknowledgeType type,
            String reason) {
        if (acknowledge(consumer, record, type) && type != AcknowledgeType.ACCEPT) {
            System.err.println(
                    name(record) + (type == AcknowledgeType.REJECT ? " rejected: " : " released: ") + reason);
        }
    }

    private static boolean acknowledge(
            ShareConsumer<byte[], byte[]> consumer, ConsumerRecord<byte[], byte[]> record, AcknowledgeType type) {
        consumer.acknowledge(record, type);
        Optional<KafkaException> failure = consumer.commitSync().values().stream()
                .flatMap(Optional::stream)
                .findFirst();
        failure.ifPresent(
                e -> System.err.println("warning: " + name(record) + " may be delivered again: " + e.getMessage()));
        return failure.isEmpty();
    }

    private static String name(ConsumerRecord<?, ?> record) {
        return "offset " + record.offset() + " of " + record.topic() + "-" + record.partition();
    }
}
