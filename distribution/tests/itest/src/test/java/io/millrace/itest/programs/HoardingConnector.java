package io.millrace.itest.programs;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.connect.connector.Task;
import org.apache.kafka.connect.source.SourceConnector;
import org.apache.kafka.connect.source.SourceTask;

/** Fills the heap for good, shortly after it has started. */
public final class HoardingConnector extends SourceConnector {

    private static Object[] hoard;

    @Override
    public void start(Map<String, String> config) {
        Thread.ofPlatform().daemon().start(() -> {
            // Lets the request that creates the connector complete.
            LockSupport.parkNanos(Duration.ofSeconds(3).toNanos());
            while (true) {
                try {
                    hoard = new Object[] {hoard, new byte[1000]};
                } catch (OutOfMemoryError _) {
                    // It takes whatever becomes free.
                }
            }
        });
    }

    @Override
    public Class<? extends Task> taskClass() {
        return SourceTask.class;
    }

    @Override
    public List<Map<String, String>> taskConfigs(int maxTasks) {
        return List.of();
    }

    @Override
    public void stop() {}

    @Override
    public ConfigDef config() {
        return new ConfigDef();
    }

    @Override
    public String version() {
        return "1";
    }
}
