package io.millrace.itest.diary;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.connect.connector.Task;
import org.apache.kafka.connect.errors.RetriableException;
import org.apache.kafka.connect.sink.SinkConnector;
import org.apache.kafka.connect.sink.SinkRecord;
import org.apache.kafka.connect.sink.SinkTask;

/**
 * Keeps what it is given until it is to flush, and gives it up if that fails, as many connectors do. With {@code begins.at} it keeps offsets itself: it asks
 * for that one in {@code begins.in}, {@code start} or {@code open}. A value with "bad" in it makes its {@code put} fail.
 */
public final class BufferingSink extends SinkConnector {

    private Map<String, String> config;

    @Override
    public String version() {
        return "1.0.0";
    }

    @Override
    public ConfigDef config() {
        return new ConfigDef().define("diary", ConfigDef.Type.STRING, ConfigDef.NO_DEFAULT_VALUE, ConfigDef.Importance.HIGH, "The file.")
                .define("begins.at", ConfigDef.Type.LONG, -1L, ConfigDef.Importance.LOW, "An offset.")
                .define("begins.in", ConfigDef.Type.STRING, "open", ConfigDef.Importance.LOW, "The method that asks for it.");
    }

    @Override
    public void start(Map<String, String> settings) {
        config = settings;
    }

    @Override
    public Class<? extends Task> taskClass() {
        return Buffer.class;
    }

    @Override
    public List<Map<String, String>> taskConfigs(int max) {
        return Collections.nCopies(max, config);
    }

    @Override
    public void stop() {
        // Holds nothing.
    }

    /** The task. */
    public static final class Buffer extends SinkTask {

        private final List<String> values = new ArrayList<>();
        private Diary diary;
        private Map<String, String> settings;

        @Override
        public String version() {
            return "1.0.0";
        }

        @Override
        public void start(Map<String, String> newSettings) {
            settings = newSettings;
            diary = new Diary(settings, "buffer");
            seek("start");
        }

        @Override
        public void open(Collection<TopicPartition> partitions) {
            seek("open");
        }

        private void seek(String method) {
            long offset = Long.parseLong(settings.getOrDefault("begins.at", "-1"));
            if (offset >= 0 && method.equals(settings.getOrDefault("begins.in", "open"))) {
                context.offset(new TopicPartition(settings.get(TOPICS_CONFIG), 0), offset);
            }
        }

        @Override
        public void put(Collection<SinkRecord> records) {
            for (SinkRecord record : records) {
                if (record.value().toString().contains("bad")) {
                    throw new IllegalStateException("a bad value: " + record.value());
                }
            }
            records.forEach(record -> values.add(record.value().toString()));
        }

        @Override
        public void flush(Map<TopicPartition, OffsetAndMetadata> offsets) {
            List<String> flushed = List.copyOf(values);
            values.clear();
            if (diary.isThere("cannot-flush") && !flushed.isEmpty()) {
                diary.note("gives up " + flushed.size());
                throw new RetriableException("it cannot write now");
            }
            flushed.forEach(diary::note);
        }

        @Override
        public void stop() {
            // Holds nothing.
        }
    }
}
