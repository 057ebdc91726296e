package io.millrace.proxy;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.BinaryNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.caller.Json;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Set;

/**
 * Reads the JSON values of a request body one after the other, without reading ahead. Users' data is not converted: a
 * payload field that is neither a string nor null becomes a binary node with its compact JSON, in which every number
 * is spelled as it was sent. Not thread-safe.
 */
final class RequestParser implements AutoCloseable {

    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

    private final JsonParser parser;
    private final Set<String> payloads;
    private String duplicate;

    /** @param payloads the names of the fields that hold users' data */
    RequestParser(InputStream body, Set<String> payloads) throws IOException {
        this.parser = Json.MAPPER.getFactory().createParser(body).disable(JsonParser.Feature.AUTO_CLOSE_SOURCE);
        this.payloads = payloads;
    }

    /** Parses a body with a single value; an empty body yields an empty object. */
    static JsonNode single(InputStream body, String... payloads) throws IOException {
        try (RequestParser values = new RequestParser(body, Set.of(payloads))) {
            JsonNode value = values.parser.nextToken() == null ? NODES.nullNode() : values.current();
            if (values.parser.nextToken() != null) {
                throw new ProxyError(ProxyError.BAD_REQUEST, "the body has more than one JSON value");
            }
            return value.isNull() ? NODES.objectNode() : value;
        } catch (JsonProcessingException e) {
            throw new ProxyError(ProxyError.BAD_REQUEST, "the body is not valid JSON: " + e.getOriginalMessage());
        }
    }

    /** Moves to the next value of a stream. The elements of a top-level array count as values of the stream. */
    boolean advance() throws IOException {
        JsonToken token = parser.nextToken();
        while (token == JsonToken.END_ARRAY
                || token == JsonToken.START_ARRAY
                        && parser.getParsingContext().getParent().inRoot()) {
            token = parser.nextToken();
        }
        return token != null;
    }

    /** @throws ProxyError if a field occurs twice; the next value can still be read */
    JsonNode current() throws IOException {
        duplicate = null;
        JsonNode value = value();
        if (duplicate != null) {
            throw new ProxyError(ProxyError.BAD_REQUEST, "the field " + Fields.quoted(duplicate) + " occurs twice");
        }
        return value;
    }

    private JsonNode value() throws IOException {
        return switch (parser.currentToken()) {
            case START_OBJECT -> object();
            case START_ARRAY -> {
                ArrayNode array = NODES.arrayNode();
                while (parser.nextToken() != JsonToken.END_ARRAY) {
                    array.add(value());
                }
                yield array;
            }
            case VALUE_STRING -> NODES.textNode(parser.getText());
            case VALUE_NUMBER_INT -> NODES.numberNode(parser.getBigIntegerValue());
            case VALUE_NUMBER_FLOAT -> NODES.numberNode(parser.getDoubleValue());
            case VALUE_TRUE, VALUE_FALSE -> NODES.booleanNode(parser.getBooleanValue());
            default -> NODES.nullNode();
        };
    }

    private ObjectNode object() throws IOException {
        ObjectNode object = NODES.objectNode();
        while (parser.nextToken() == JsonToken.FIELD_NAME) {
            String name = parser.currentName();
            JsonToken token = parser.nextToken();
            boolean isCopied =
                    payloads.contains(name) && token != JsonToken.VALUE_STRING && token != JsonToken.VALUE_NULL;
            if (object.replace(name, isCopied ? BinaryNode.valueOf(copy()) : value()) != null) {
                duplicate = name;
            }
        }
        return object;
    }

    private byte[] copy() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (JsonGenerator out = Json.MAPPER.getFactory().createGenerator(bytes)) {
            int depth = 0;
            do {
                JsonToken token = parser.currentToken();
                if (token.isNumeric()) {
                    out.writeNumber(parser.getText());
                } else {
                    out.copyCurrentEvent(parser);
                }
                depth += token.isStructStart() ? 1 : token.isStructEnd() ? -1 : 0;
            } while (depth > 0 && parser.nextToken() != null);
        }
        return bytes.toByteArray();
    }

    @Override
    public void close() throws IOException {
        parser.close();
    }
}
