package io.millrace.cdc;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.millrace.database.sql.Sql;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.slf4j.LoggerFactory;

/** The connection that the periodic checks of a slot and a publication open. */
@ExtendWith(Server.class)
class CheckConnectionIT {

    @Test
    void itHasTheDriverSettingsAndLogsNothing() throws Exception {
        Map<String, String> settings = new HashMap<>(CaptureConfig.connection(Server.url("postgres")));
        settings.put("driver.options", "-c work_mem=77kB");
        Logger debezium = (Logger) LoggerFactory.getLogger("io.debezium");
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.start();
        debezium.addAppender(log);
        debezium.setLevel(Level.INFO);
        try (Sql sql = CaptureConfig.connect(settings)) {
            assertThat(sql.text("SHOW work_mem")).isEqualTo("77kB");
        } finally {
            debezium.setLevel(null);
            debezium.detachAppender(log);
        }
        assertThat(log.list).isEmpty();
    }
}
