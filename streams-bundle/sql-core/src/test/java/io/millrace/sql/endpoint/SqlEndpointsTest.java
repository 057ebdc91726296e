package io.millrace.sql.endpoint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.sql.session.MemoryBackend;
import io.millrace.sql.session.Sessions;
import io.millrace.sql.session.SqlLimits;
import io.millrace.sql.wire.Authenticator;
import io.millrace.sql.wire.SqlServer;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class SqlEndpointsTest {

    private static SqlServer listen(String address, boolean given) throws IOException {
        return SqlEndpoints.listen(
                address, given, Authenticator.NONE, new Sessions(_ -> new MemoryBackend(), SqlLimits.DEFAULT));
    }

    @Test
    void aTakenPortIsAnErrorOnlyIfItWasGiven() throws IOException {
        try (SqlServer first = listen("127.0.0.1:0", true)) {
            assertThat(listen("127.0.0.1:" + first.port(), false)).isNull();
            assertThatThrownBy(() -> listen("127.0.0.1:" + first.port(), true))
                    .hasMessageContaining("sql.listen=127.0.0.1:" + first.port() + " cannot be bound");
        }
    }

    @Test
    void aNodeThatIsNotSecuredListensOnlyOnLoopback() throws IOException {
        assertThatThrownBy(() -> listen("0.0.0.0:0", true)).hasMessageContaining("millrace secure");
        assertThat(listen("", true)).isNull();
    }
}
