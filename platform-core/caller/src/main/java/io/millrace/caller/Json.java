package io.millrace.caller;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.api.http.HttpAnswer;
import io.millrace.api.http.HttpCall;
import io.millrace.api.http.HttpError;
import java.io.IOException;
import java.util.Map;

/** JSON request and response bodies. Numbers keep all their digits. */
public final class Json {

    public static final ObjectMapper MAPPER = new ObjectMapper()
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
            .configure(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES, false);

    private Json() {}

    public static ObjectNode object() {
        return MAPPER.createObjectNode();
    }

    public static HttpAnswer response(JsonNode body) {
        return response(200, "application/json", body);
    }

    public static HttpAnswer response(int status, String type, JsonNode body) {
        return new HttpAnswer(status, Map.of("Content-Type", type, "Cache-Control", "no-store"), bytes(body));
    }

    public static byte[] bytes(JsonNode body) {
        try {
            return MAPPER.writeValueAsBytes(body);
        } catch (JsonProcessingException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Parses the body as an object. An empty body yields an empty object. */
    public static ObjectNode body(HttpCall call) throws IOException {
        try {
            JsonNode body = MAPPER.readTree(call.body());
            if (body == null || body.isMissingNode()) {
                return object();
            }
            if (body instanceof ObjectNode object) {
                return object;
            }
        } catch (JsonProcessingException e) {
            throw new HttpError(400, "the body is not valid JSON: " + e.getOriginalMessage());
        } catch (NumberFormatException _) {
            throw new HttpError(400, "the body has a number whose exponent is out of range");
        }
        throw new HttpError(400, "the body must be a JSON object");
    }

    /** @throws HttpError unless the field is a non-blank string */
    public static String text(JsonNode object, String field) {
        JsonNode value = object.path(field);
        if (!value.isTextual() || value.textValue().isBlank()) {
            throw new HttpError(422, field + " is required and must be a string");
        }
        return value.textValue();
    }

    /** @throws HttpError unless the field is a non-negative integer */
    public static long number(JsonNode object, String field) {
        JsonNode value = object.path(field);
        if (!value.isIntegralNumber() || !value.canConvertToLong() || value.longValue() < 0) {
            throw new HttpError(
                    422, field + " must be a non-negative integer, not " + (value.isMissingNode() ? "missing" : value));
        }
        return value.longValue();
    }
}
