package io.millrace.itest.connect;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.Config;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.connect.connector.Task;
import org.apache.kafka.connect.sink.SinkConnector;
import org.apache.kafka.connect.sink.SinkTask;

/** A connector without tasks. Its validation connects to the loopback port {@code gate}, and waits for a close. */
public final class GatedSink extends SinkConnector {

    @Override
    public Config validate(Map<String, String> settings) {
        if (settings.containsKey("gate")) {
            try (Socket gate = new Socket(InetAddress.getLoopbackAddress(), Integer.parseInt(settings.get("gate")))) {
                gate.getInputStream().readAllBytes();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        return super.validate(settings);
    }

    @Override
    public String version() {
        return "1.0.0";
    }

    @Override
    public ConfigDef config() {
        return new ConfigDef();
    }

    @Override
    public void start(Map<String, String> settings) {}

    @Override
    public Class<? extends Task> taskClass() {
        return SinkTask.class;
    }

    @Override
    public List<Map<String, String>> taskConfigs(int max) {
        return List.of();
    }

    @Override
    public void stop() {}
}
