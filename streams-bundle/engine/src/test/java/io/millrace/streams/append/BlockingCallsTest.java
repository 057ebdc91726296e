package io.millrace.streams.append;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.errors.TimeoutException;
import org.junit.jupiter.api.Test;

class BlockingCallsTest {

    @Test
    void aTimeoutNamesTheRequestAndHasNoCauseThatWouldHideIt() {
        BlockingCalls calls = new BlockingCalls(Duration.ZERO);
        assertThatThrownBy(() -> calls.call("EndTxn", CompletableFuture::new, IllegalStateException::new))
                .isInstanceOf(TimeoutException.class)
                .hasMessage("Timeout expired after 0ms while awaiting EndTxn")
                .hasNoCause();
    }
}
