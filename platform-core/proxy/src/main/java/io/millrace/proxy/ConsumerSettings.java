package io.millrace.proxy;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A v2 request to create a consumer. Pure.
 *
 * @param name        null to generate one
 * @param defaultWait the poll timeout of a request for records that specifies none
 * @param client      the settings that are passed to the Kafka consumer
 */
record ConsumerSettings(
        String name, Format format, boolean autoCommit, Duration defaultWait, Map<String, Object> client) {

    private static final Duration DEFAULT_WAIT = Duration.ofSeconds(5);
    private static final String MIN_BYTES = "fetch.min.bytes";
    private static final String TIMEOUT = "consumer.request.timeout.ms";

    static ConsumerSettings of(JsonNode body) {
        Fields request = new Fields(
                body,
                "",
                ProxyError.INVALID_SETTING,
                "name",
                "id",
                "format",
                "auto.offset.reset",
                "auto.commit.enable",
                MIN_BYTES,
                TIMEOUT,
                "isolation.level");
        Map<String, Object> client = new HashMap<>();
        for (String key : List.of("auto.offset.reset", "isolation.level")) {
            if (request.has(key)) {
                client.put(key, request.text(key));
            }
        }
        // Confluent's default for both is -1.
        Integer minBytes = request.integer(MIN_BYTES, -1);
        if (minBytes != null && minBytes >= 0) {
            client.put(MIN_BYTES, minBytes);
        }
        Integer timeout = request.integer(TIMEOUT, -1);
        // The deprecated id takes precedence, as in Confluent's proxy.
        String name = request.scalar(request.has("id") ? "id" : "name");
        return new ConsumerSettings(
                name == null || name.isBlank() ? null : name,
                Format.named(request.has("format") ? request.text("format") : "binary"),
                request.flag("auto.commit.enable", true),
                timeout == null || timeout < 0 ? DEFAULT_WAIT : Duration.ofMillis(timeout),
                client);
    }
}
