package io.millrace.kernel.http;

import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.api.http.HttpError;
import io.millrace.kernel.http.BodyMemory.Account;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BodyMemoryTest {

    private static final int CAPACITY = 4 << 20;
    /** Takes more than half of the capacity. */
    private static final byte[] LARGE = "x".repeat(700_000).getBytes(UTF_8);

    private final BodyMemory memory = new BodyMemory(CAPACITY);

    private static byte[] read(Account account, byte[] body) throws IOException {
        return account.meter(new ByteArrayInputStream(body), true).readAllBytes();
    }

    private static void assertRejected(int status, Account account, byte[] body) {
        assertThatThrownBy(() -> read(account, body))
                .isInstanceOfSatisfying(
                        HttpError.class, error -> assertThat(error.status()).isEqualTo(status));
    }

    @ParameterizedTest
    @ValueSource(strings = {"{},", "[],", "1,", "\"\",", "\"a\":1,", "["})
    void manySmallValuesAreRejectedWhereAsManyBytesOfTextPass(String value) throws IOException {
        String body = value.repeat(LARGE.length / value.length());
        assertRejected(413, memory.open(true), body.getBytes(UTF_8));
        assertRejected(413, memory.open(true), body.getBytes(UTF_16LE));
        assertThat(read(memory.open(true), LARGE)).isEqualTo(LARGE);
    }

    @Test
    void largeRequestsShareTheMemoryAndDoNotBlockSmallOnes() throws IOException {
        try (Account first = memory.open(true)) {
            read(first, new byte[(CAPACITY + BodyMemory.UNSHARED_BYTES) / 4]);
            assertRejected(503, memory.open(true), LARGE);
            assertThat(read(memory.open(true), new byte[10_000])).hasSize(10_000);
        }
        assertThat(read(memory.open(true), LARGE)).isEqualTo(LARGE);
    }

    @Test
    void aStreamIsChargedForOneItemAtATime() throws IOException {
        Account stream = memory.open(true);
        for (int item = 0; item < 5; item++) {
            assertThat(read(stream, LARGE)).isEqualTo(LARGE);
            stream.release();
        }
    }

    @Test
    void anAnonymousRequestGetsNoSharedMemory() throws IOException {
        assertThat(read(memory.open(false), new byte[RouteMatch.LOGIN_BYTES])).hasSize(RouteMatch.LOGIN_BYTES);
        assertRejected(413, memory.open(false), "{},".repeat(2000).getBytes(UTF_8));
    }
}
