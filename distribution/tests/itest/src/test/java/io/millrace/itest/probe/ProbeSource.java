package io.millrace.itest.probe;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.connect.connector.Task;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.source.SourceConnector;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.source.SourceTask;

/**
 * Writes records with a key, a value and a header to {@code topic}, and logs each call with its time in the file
 * {@code calls}. With {@code mode=fail} its task fails; with {@code mode=block} it polls until it is interrupted.
 */
public final class ProbeSource extends SourceConnector {

    private Map<String, String> config;

    @Override
    public String version() {
        return "1.0.0";
    }

    @Override
    public ConfigDef config() {
        return new ConfigDef();
    }

    @Override
    public void start(Map<String, String> settings) {
        config = settings;
    }

    @Override
    public Class<? extends Task> taskClass() {
        return Probe.class;
    }

    @Override
    public List<Map<String, String>> taskConfigs(int max) {
        return List.of(config);
    }

    @Override
    public void stop() {
        // Nothing to release.
    }

    /** The connector's only task. */
    public static final class Probe extends SourceTask {

        private Map<String, String> config;

        @Override
        public String version() {
            return "1.0.0";
        }

        @Override
        public void start(Map<String, String> settings) {
            config = settings;
            logCall("start");
        }

        @Override
        public List<SourceRecord> poll() throws InterruptedException {
            logCall("poll");
            String mode = config.getOrDefault("mode", "");
            if (mode.equals("fail")) {
                throw new IllegalStateException("the probe fails because of mode=fail");
            }
            try {
                Thread.sleep(mode.equals("block") ? Long.MAX_VALUE : 10);
            } catch (InterruptedException interrupted) {
                logCall("interrupted");
                throw interrupted;
            }
            SourceRecord record = new SourceRecord(
                    Map.of("probe", 0),
                    Map.of("at", 0),
                    config.get("topic"),
                    0,
                    Schema.STRING_SCHEMA,
                    "key",
                    Schema.STRING_SCHEMA,
                    "value");
            record.headers().addString("name", "header");
            return List.of(record);
        }

        @Override
        public void stop() {
            // Nothing to release.
        }

        private void logCall(String call) {
            // Uses a stream, because an interrupt would close a channel.
            try (OutputStream out = new FileOutputStream(config.get("calls"), true)) {
                out.write((call + " " + System.currentTimeMillis() + "\n").getBytes(UTF_8));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
