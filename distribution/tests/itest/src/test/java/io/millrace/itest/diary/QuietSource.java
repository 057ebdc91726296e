package io.millrace.itest.diary;

import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.connect.connector.Task;
import org.apache.kafka.connect.errors.RetriableException;
import org.apache.kafka.connect.source.SourceConnector;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.source.SourceTask;

/** Has nothing to tell and notes what it is called for. While its file {@code away} is there, what it reads is away. */
public final class QuietSource extends SourceConnector {

    private Map<String, String> config;

    @Override
    public String version() {
        return "1.0.0";
    }

    @Override
    public ConfigDef config() {
        return new ConfigDef().define("diary", ConfigDef.Type.STRING, ConfigDef.NO_DEFAULT_VALUE, ConfigDef.Importance.HIGH, "The file.");
    }

    @Override
    public void start(Map<String, String> settings) {
        config = settings;
    }

    @Override
    public Class<? extends Task> taskClass() {
        return Listener.class;
    }

    @Override
    public List<Map<String, String>> taskConfigs(int max) {
        return List.of(config);
    }

    @Override
    public void stop() {
        // Holds nothing.
    }

    /** The task. */
    public static final class Listener extends SourceTask {

        private Diary diary;

        @Override
        public String version() {
            return "1.0.0";
        }

        @Override
        public void start(Map<String, String> settings) {
            diary = new Diary(settings, "task");
            diary.note("starts");
        }

        @Override
        public List<SourceRecord> poll() throws InterruptedException {
            Thread.sleep(5);
            if (diary.isThere("away")) {
                diary.note("polls in vain");
                throw new RetriableException("the database is away");
            }
            return null;
        }

        @Override
        public void commit() {
            diary.note("commits");
        }

        @Override
        public void stop() {
            // Holds nothing.
        }
    }
}
