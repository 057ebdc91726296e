package io.millrace.cdc;

import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.apache.kafka.connect.errors.RetriableException;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.source.SourceTaskContext;
import org.apache.kafka.connect.storage.OffsetStorageReader;

/** A connector whose runtime the test plays: it stores positions with the records, and starts and stops the task. */
final class Capture implements AutoCloseable {

    private static final Duration LIMIT = Duration.ofSeconds(30);

    private final Map<String, String> given;
    /** What a runtime would have committed with the records. */
    private final Map<Map<String, ?>, Map<String, ?>> offsets = new HashMap<>();
    private final List<SourceRecord> records = new ArrayList<>();
    private CdcSourceConnector connector;
    private CdcSourceTask task;

    /** @param more settings beside the name, the database and the prefix, which is the name */
    Capture(String name, Map<String, String> more) {
        given = new HashMap<>(Map.of("name", name, "topic.prefix", name, CaptureConfig.URL, Server.url("postgres")));
        given.putAll(more);
    }

    static Capture of(String name, String tables) {
        return new Capture(name, Map.of(CaptureConfig.TABLES, tables));
    }

    /** The same connector with other settings, as after an update; empty ones are taken out. */
    Capture with(Map<String, String> others) {
        given.putAll(others);
        given.values().removeIf(String::isEmpty);
        return this;
    }

    /** What is wrong with which settings, as whoever makes the connector is told. */
    String problems() {
        StringBuilder messages = new StringBuilder();
        new CdcSourceConnector().validate(given).configValues().forEach(value -> value.errorMessages().forEach(message -> messages.append(value.name()).append(": ").append(message)));
        return messages.toString();
    }

    /** What whoever makes the connector is told that it does to the server. */
    String told() {
        return new CdcSourceConnector().validate(given).configValues().stream().filter(value -> value.name().equals(CaptureConfig.CHANGES)).findFirst().orElseThrow()
                .value().toString();
    }

    Map<String, String> debezium() {
        return CaptureConfig.toDebezium(given, "");
    }

    List<String> warnings() {
        return task.taskWarnings();
    }

    void signal(Map<String, Object> signal) {
        connector.connectorSignal(given, signal);
    }

    Capture start() {
        connector = new CdcSourceConnector();
        connector.start(given);
        task = new CdcSourceTask();
        Map<String, String> properties = connector.taskConfigs(1).getFirst();
        task.initialize((SourceTaskContext) Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {SourceTaskContext.class},
                (_, method, _) -> switch (method.getName()) {
                    case "offsetStorageReader" -> reader();
                    case "configs" -> properties;
                    default -> null;
                }));
        task.start(properties);
        return this;
    }

    private OffsetStorageReader reader() {
        return (OffsetStorageReader) Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {OffsetStorageReader.class}, (_, method, arguments) -> {
            if (method.getName().equals("offset")) {
                return offsets.get(arguments[0]);
            }
            Map<Object, Object> found = new HashMap<>();
            for (Object partition : (Iterable<?>) arguments[0]) {
                found.put(partition, offsets.get(partition));
            }
            return found;
        });
    }

    /** Polls and commits, as a runtime does, until something is so. */
    void runUntil(BooleanSupplier done) throws InterruptedException {
        long end = System.nanoTime() + LIMIT.toNanos();
        while (!done.getAsBoolean()) {
            if (System.nanoTime() > end) {
                throw new AssertionError("not within " + LIMIT + "; records: " + records);
            }
            List<SourceRecord> polled;
            try {
                polled = task.poll();
            } catch (RetriableException _) {
                continue;
            }
            if (polled == null) {
                continue;
            }
            for (SourceRecord record : polled) {
                offsets.put(record.sourcePartition(), record.sourceOffset());
                task.commitRecord(record, null);
            }
            records.addAll(polled);
            task.commit();
        }
    }

    /** Records of one topic that came since the last call, at least this many. */
    List<SourceRecord> take(String topic, int count) throws InterruptedException {
        runUntil(() -> records.stream().filter(record -> topic.equals(record.topic())).count() >= count);
        List<SourceRecord> taken = records.stream().filter(record -> topic.equals(record.topic())).toList();
        records.removeAll(taken);
        return taken;
    }

    /** All that came and was not taken. */
    List<SourceRecord> rest() {
        return List.copyOf(records);
    }

    Capture stop() {
        task.stop();
        task = null;
        connector.stop();
        return this;
    }

    /** For good. */
    void delete() {
        if (new CdcSourceConnector().connectorDeleted(given)) {
            offsets.clear();
        }
    }

    @Override
    public void close() {
        if (task != null) {
            stop();
        }
        delete();
    }
}
