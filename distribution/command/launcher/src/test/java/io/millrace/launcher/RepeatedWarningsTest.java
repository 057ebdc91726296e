package io.millrace.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.spi.FilterReply;
import org.junit.jupiter.api.Test;

class RepeatedWarningsTest {

    private static final String CLIENT = "org.apache.kafka.clients.NetworkClient";
    private static final String CONNECTION_FAILED =
            "[Consumer clientId=%s, groupId=connect-out] Connection to node %d (/10.0.0.%d:9092) could not be"
                    + " established. Node may not be available.";

    private final RepeatedWarnings filter = new RepeatedWarnings();

    private boolean passes(long seconds, Level level, String logger, String message) {
        LoggingEvent event = new LoggingEvent();
        event.setTimeStamp(1_800_000_000_000L + seconds * 1_000);
        event.setLevel(level);
        event.setLoggerName(logger);
        event.setMessage(message);
        return filter.decide(event) != FilterReply.DENY;
    }

    @Test
    void logsAConnectionFailureOnceAMinuteAcrossClients() {
        assertThat(passes(0, Level.WARN, CLIENT, CONNECTION_FAILED.formatted("one", -1, 1)))
                .isTrue();
        assertThat(passes(1, Level.WARN, CLIENT, CONNECTION_FAILED.formatted("two", 3, 2)))
                .isFalse();
        assertThat(passes(59, Level.WARN, CLIENT, CONNECTION_FAILED.formatted("one", -1, 1)))
                .isFalse();
        assertThat(passes(60, Level.WARN, CLIENT, CONNECTION_FAILED.formatted("two", -1, 1)))
                .isTrue();
        assertThat(passes(61, Level.WARN, CLIENT, CONNECTION_FAILED.formatted("one", -1, 1)))
                .isFalse();
    }

    @Test
    void otherMessagesPass() {
        assertThat(passes(0, Level.WARN, CLIENT, CONNECTION_FAILED.formatted("one", 1, 1)))
                .isTrue();
        assertThat(passes(
                        0,
                        Level.WARN,
                        CLIENT,
                        "[Consumer clientId=one] Connection to node 1 (/10.0.0.1:9092) failed authentication"
                                + " due to: no such user"))
                .isTrue();
        for (int i = 0; i < 2; i++) {
            assertThat(passes(0, Level.INFO, CLIENT, "[Consumer clientId=one] Node 1 disconnected."))
                    .isTrue();
            assertThat(passes(0, Level.WARN, "io.millrace.remote.RemoteCluster", "nobody answers"))
                    .isTrue();
        }
    }
}
