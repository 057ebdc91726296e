package io.millrace.broker.mirror.control;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.api.http.HttpCall;
import io.millrace.api.http.HttpError;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jose4j.json.JsonUtil;
import org.jose4j.lang.JoseException;

/** The JSON object of a request. Its methods throw an {@link HttpError} that names the field, but quotes no value. */
final class RequestBody {

    private final Map<String, Object> fields;

    private RequestBody(Map<String, Object> fields) {
        this.fields = fields;
    }

    static RequestBody of(HttpCall call, String... known) throws IOException {
        String text = new String(call.body().readAllBytes(), UTF_8);
        Map<String, Object> fields;
        try {
            fields = text.isBlank() ? Map.of() : JsonUtil.parseJson(text);
        } catch (JoseException _) {
            throw new HttpError(400, "the body must be a JSON object");
        }
        for (String name : fields.keySet()) {
            if (!List.of(known).contains(name)) {
                throw new HttpError(400, "unknown field " + name + "; the body may have " + String.join(", ", known));
            }
        }
        if (!call.query().isEmpty()) {
            throw new HttpError(400, "this route has no parameters; pass them as JSON in the body");
        }
        return new RequestBody(fields);
    }

    private <T> Optional<T> get(String name, Class<T> type, String expected) {
        if (fields.containsKey(name) && !type.isInstance(fields.get(name))) {
            throw new HttpError(400, name + " must be " + expected);
        }
        return Optional.ofNullable(type.cast(fields.get(name)));
    }

    String text(String name, String fallback) {
        return get(name, String.class, "a string").orElse(fallback);
    }

    boolean flag(String name) {
        return get(name, Boolean.class, "true or false").orElse(false);
    }

    long number(String name, long fallback) {
        long value = get(name, Long.class, "a whole number").orElse(fallback);
        if (value < 0 || value > Integer.MAX_VALUE) {
            throw new HttpError(400, name + " must be from 0 to " + Integer.MAX_VALUE);
        }
        return value;
    }

    Scope scope() {
        return new Scope(text("topics", null));
    }

    Optional<Map<String, String>> settings(String name) {
        return get(name, Map.class, "an object").map(map -> {
            Map<String, String> settings = new TreeMap<>();
            ((Map<?, ?>) map).forEach((key, value) -> {
                if (!(value instanceof String || value instanceof Long || value instanceof Boolean)) {
                    throw new HttpError(400, name + ": " + key + " must be a string");
                }
                settings.put(key.toString(), value.toString().strip());
            });
            return settings;
        });
    }
}
