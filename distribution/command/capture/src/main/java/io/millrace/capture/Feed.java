package io.millrace.capture;

import io.debezium.embedded.Connect;
import io.debezium.engine.ChangeEvent;
import io.debezium.engine.DebeziumEngine;
import io.millrace.cdc.CdcSourceConnector;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.apache.kafka.common.config.Config;
import org.apache.kafka.common.config.ConfigValue;
import org.apache.kafka.connect.json.JsonConverter;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.storage.MemoryOffsetBackingStore;

/** A capture without a broker: the same connector in Debezium's own engine. {@link #close} takes everything off the server that it made there. */
final class Feed implements Runnable, AutoCloseable {

    /** Whether lines are whole events. */
    static final String JSON = "json";

    private static final int STOP_SECONDS = 10;
    private static final Map<String, String> READABLE = Map.of("snapshot.mode", "no_data", "decimal.handling.mode", "string", "interval.handling.mode", "string",
            "time.precision.mode", "isostring", "tombstones.on.delete", "false");

    private final CdcSourceConnector connector;
    private final Map<String, String> settings;
    private final DebeziumEngine<ChangeEvent<SourceRecord, SourceRecord>> engine;
    private final CountDownLatch ended = new CountDownLatch(1);
    private final AtomicReference<String> failure = new AtomicReference<>();

    private Feed(CdcSourceConnector connector, Map<String, String> settings, Consumer<SourceRecord> printer, Consumer<String> remarks) {
        this.connector = connector;
        this.settings = settings;
        this.engine = DebeziumEngine.create(Connect.class).using(properties(settings)).notifying(event -> printer.accept(event.value()))
                .using((successful, message, cause) -> {
                    if (!successful) {
                        failure.set(cause == null || cause.getMessage() == null ? message : cause.getMessage());
                    }
                    ended.countDown();
                }).using(new DebeziumEngine.ConnectorCallback() {
                    @Override
                    public void taskStarted() {
                        remarks.accept("showing every change from now on; press Ctrl-C to stop");
                    }
                }).build();
    }

    /**
     * @param given   the connector's settings, and {@link #JSON}
     * @param lines   one of each change
     * @param remarks of what is captured and what is not
     * @throws IllegalArgumentException naming what the settings or the server lack
     */
    static Feed of(Map<String, String> given, Consumer<String> lines, Consumer<String> remarks) {
        Map<String, String> settings = new HashMap<>(READABLE);
        settings.putAll(given);
        boolean json = Boolean.parseBoolean(settings.remove(JSON));
        // Of this run alone: several may follow one server.
        settings.put("name", "watch_" + ProcessHandle.current().pid() + "_" + Long.toString(System.currentTimeMillis(), Character.MAX_RADIX));
        settings.put("topic.prefix", "capture");
        CdcSourceConnector connector = new CdcSourceConnector();
        checked(connector, settings);
        connector.leftOut(settings).forEach(remarks);
        return new Feed(connector, settings, json ? json(lines) : text(lines), remarks);
    }

    /**
     * @return what a connector of these settings would do to the server, and what that means, in sentences
     * @throws IllegalArgumentException naming what the settings or the server lack
     */
    static List<String> check(Map<String, String> given) {
        Map<String, String> settings = new HashMap<>(given);
        settings.remove(JSON);
        settings.putIfAbsent("name", "capture");
        settings.putIfAbsent("topic.prefix", "capture");
        CdcSourceConnector connector = new CdcSourceConnector();
        List<String> told = new ArrayList<>(checked(connector, settings).configValues().stream().filter(value -> value.name().equals("server.changes"))
                .flatMap(value -> String.valueOf(value.value()).lines()).toList());
        told.addAll(connector.leftOut(settings));
        return told;
    }

    private static Config checked(CdcSourceConnector connector, Map<String, String> settings) {
        Config checked = connector.validate(settings);
        List<String> problems = checked.configValues().stream().map(ConfigValue::errorMessages).flatMap(List::stream).distinct().toList();
        if (!problems.isEmpty()) {
            throw new IllegalArgumentException(String.join("; ", problems));
        }
        return checked;
    }

    private static Properties properties(Map<String, String> settings) {
        Properties properties = new Properties();
        properties.putAll(settings);
        properties.setProperty("connector.class", CdcSourceConnector.class.getName());
        properties.setProperty("offset.storage", MemoryOffsetBackingStore.class.getName());
        properties.setProperty("offset.flush.interval.ms", "1000");
        return properties;
    }

    /** Until it is closed or fails. */
    @Override
    public void run() {
        engine.run();
        if (failure.get() != null) {
            throw new IllegalStateException(failure.get());
        }
    }

    @Override
    public void close() {
        try {
            engine.close();
            ended.await(STOP_SECONDS, TimeUnit.SECONDS);
        } catch (IOException | IllegalStateException _) {
            // It has ended by itself, and what it made is there all the same.
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        connector.connectorDeleted(settings);
    }

    private static Consumer<SourceRecord> text(Consumer<String> lines) {
        ZoneId zone = ZoneId.systemDefault();
        return record -> {
            String line = ChangeLine.of(record, zone);
            if (line != null) {
                lines.accept(line);
            }
        };
    }

    private static Consumer<SourceRecord> json(Consumer<String> lines) {
        JsonConverter converter = new JsonConverter();
        converter.configure(Map.of("schemas.enable", "false", "converter.type", "value"), false);
        return record -> {
            if (record.topic() != null && record.value() != null) {
                lines.accept(new String(converter.fromConnectData(record.topic(), record.valueSchema(), record.value()), StandardCharsets.UTF_8));
            }
        };
    }
}
