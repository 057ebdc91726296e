package io.millrace.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class AddressTest {

    @ParameterizedTest
    @CsvSource({
        "broker:9094, broker:9094",
        "broker, broker:9092",
        "PLAINTEXT://broker:9094, broker:9094",
        "http://127.0.0.1:8083/, 127.0.0.1:8083",
        "::1, [::1]:9092",
        "[::1]:9094, [::1]:9094",
        "[::1], [::1]:9092"
    })
    void parsesCommonAddressFormats(String input, String expected) throws IOException {
        assertThat(Address.parse(input, 9092)).hasToString(expected);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", ":9092", "broker:", "broker:http", "broker:70000"})
    void rejectsInvalidAddresses(String input) {
        assertThatThrownBy(() -> Address.parse(input, 9092))
                .isInstanceOf(IOException.class)
                .hasMessageContainingAll("'" + input + "'", "HOST:PORT");
    }

    /** A node in a container listens on a wildcard address. */
    @Test
    void replacesAWildcardHost() throws IOException {
        assertThat(Address.parse("0.0.0.0:9092", 0).replaceWildcard("localhost"))
                .hasToString("localhost:9092");
        assertThat(Address.parse("[0:0:0:0:0:0:0:0]:8083", 0).replaceWildcard("localhost"))
                .hasToString("localhost:8083");
        assertThat(Address.parse("broker:9092", 0).replaceWildcard("localhost")).hasToString("broker:9092");
    }
}
