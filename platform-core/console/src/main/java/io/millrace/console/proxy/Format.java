package io.millrace.console.proxy;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BinaryNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.POJONode;
import com.fasterxml.jackson.databind.node.TextNode;
import com.fasterxml.jackson.databind.util.RawValue;
import io.millrace.api.http.HttpCall;
import io.millrace.console.route.Json;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Locale;

/** How keys and values stand in the JSON of version 2. */
enum Format {

    BINARY, JSON;

    static final String PLAIN = "application/vnd.kafka.v2+json";

    /** By the content type of a request; binary if it does not say. */
    static Format of(HttpCall call) {
        String type = call.headers().getOrDefault("content-type", "").split(";")[0].strip().toLowerCase(Locale.ROOT);
        if (type.matches("application/vnd\\.kafka\\.json(\\.v[12])?(\\+json)?")) {
            return JSON;
        }
        if (type.isEmpty() || type.matches("application/(json|octet-stream|vnd\\.kafka(\\.binary)?(\\.v[12])?(\\+json)?)")) {
            return BINARY;
        }
        throw new ProxyError(415, "content type " + type + " is not served; there are application/vnd.kafka.json.v2+json and"
                + " application/vnd.kafka.binary.v2+json, and no schemas");
    }

    /** @param name as who makes a consumer gives it */
    static Format named(String name) {
        return switch (name.toLowerCase(Locale.ROOT)) {
            case "binary" -> BINARY;
            case "json" -> JSON;
            default -> throw new ProxyError(ProxyError.INVALID_SETTING, "format must be binary or json, not " + name + "; there are no schemas");
        };
    }

    String type() {
        return "application/vnd.kafka." + name().toLowerCase(Locale.ROOT) + ".v2+json";
    }

    /** @return the bytes that a payload field stands for; null if it is absent */
    byte[] bytes(Fields fields, String name) {
        JsonNode data = fields.node(name);
        if (!fields.has(name)) {
            return null;
        }
        if (this == JSON) {
            return data instanceof BinaryNode copied ? copied.binaryValue() : Json.bytes(data);
        }
        try {
            if (data.isTextual()) {
                return Base64.getDecoder().decode(data.textValue());
            }
        } catch (IllegalArgumentException _) {
            // Refused below, like what is no string.
        }
        throw fields.invalid(name, "must be a string in base64");
    }

    /** JSON is passed on as it is stored, and other text as a JSON string. @param where for the error if it is neither */
    JsonNode read(byte[] bytes, String where) {
        if (bytes == null) {
            return NullNode.getInstance();
        }
        if (this == BINARY) {
            return BinaryNode.valueOf(bytes);
        }
        String text = text(bytes, where);
        String json = text.startsWith("\uFEFF") ? text.substring(1) : text;
        return isJson(json) ? new POJONode(new RawValue(json)) : TextNode.valueOf(text);
    }

    private static boolean isJson(String text) {
        try (JsonParser parser = Json.MAPPER.getFactory().createParser(text)) {
            return parser.nextToken() != null && parser.skipChildren().nextToken() == null;
        } catch (IOException _) {
            return false;
        }
    }

    private static String text(byte[] bytes, String where) {
        try {
            return StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
        } catch (CharacterCodingException e) {
            throw new ProxyError(ProxyError.INVALID_PAYLOAD, where + " is neither JSON nor text; read it with a consumer of format binary, or go past it with /positions");
        }
    }
}
