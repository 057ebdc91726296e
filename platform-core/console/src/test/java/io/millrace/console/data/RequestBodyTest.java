package io.millrace.console.data;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.api.http.HttpCall;
import io.millrace.api.http.HttpError;
import io.millrace.caller.Json;
import java.io.ByteArrayInputStream;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RequestBodyTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        {"a":                | is not valid JSON
        [1]                  | must be a JSON object
        {"a":1e99999999999}  | exponent is out of range
        {"a":1e-99999999999} | exponent is out of range
        """)
    void anUnreadableBodyIsABadRequest(String body, String reason) {
        HttpCall call =
                new HttpCall("POST", List.of(), Map.of(), Map.of(), new ByteArrayInputStream(body.getBytes(UTF_8)));
        assertThatThrownBy(() -> Json.body(call))
                .hasMessageContaining(reason)
                .isInstanceOfSatisfying(
                        HttpError.class, error -> assertThat(error.status()).isEqualTo(400));
    }
}
