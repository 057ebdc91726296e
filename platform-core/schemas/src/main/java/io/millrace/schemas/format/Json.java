package io.millrace.schemas.format;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.ValueNode;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.ByteBuffer;

/** JSON with bounded nesting and exponents, whose numbers keep all their digits. */
public final class Json {

    /** Keeps the recursive algorithms on schemas and data far from the end of a thread's stack. */
    public static final int MAX_DEPTH = 200;

    /** The validator prints numbers without an exponent, for which 1e999999999 would take gigabytes. */
    private static final int MAX_EXPONENT = 1000;

    private static final ObjectMapper MAPPER = new ObjectMapper(JsonFactory.builder()
                    .streamReadConstraints(StreamReadConstraints.builder()
                            .maxNestingDepth(MAX_DEPTH)
                            .build())
                    .build())
            .setNodeFactory(new BoundedNumbers())
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
            .configure(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES, false);
    private static final ObjectReader READER = MAPPER.reader();

    private static final class BoundedNumbers extends JsonNodeFactory {

        @Override
        public ValueNode numberNode(BigDecimal number) {
            if (number != null && Math.abs((long) number.scale()) > MAX_EXPONENT) {
                throw new InvalidDataException("the exponent of " + number + " is beyond " + MAX_EXPONENT);
            }
            return super.numberNode(number);
        }
    }

    private Json() {}

    public static ObjectNode object() {
        return MAPPER.createObjectNode();
    }

    public static ArrayNode array() {
        return MAPPER.createArrayNode();
    }

    /** @throws InvalidDataException unless the bytes are exactly one JSON value */
    public static JsonNode parse(byte[] bytes) {
        return parse(ByteBuffer.wrap(bytes));
    }

    /** @throws InvalidDataException unless the remaining bytes are exactly one JSON value */
    public static JsonNode parse(ByteBuffer bytes) {
        return parse(READER, bytes);
    }

    /** Like {@link #parse(String)}, but skips comments in the style of Java. */
    public static JsonNode parseWithComments(String text) {
        return parse(READER.with(JsonReadFeature.ALLOW_JAVA_COMMENTS), ByteBuffer.wrap(text.getBytes(UTF_8)));
    }

    private static JsonNode parse(ObjectReader reader, ByteBuffer bytes) {
        try {
            JsonNode value = reader.readTree(bytes.array(), bytes.arrayOffset() + bytes.position(), bytes.remaining());
            if (value.isMissingNode()) {
                throw new InvalidDataException("invalid JSON: it is empty");
            }
            return value;
        } catch (IOException e) {
            String reason = e instanceof JsonProcessingException json ? json.getOriginalMessage() : e.getMessage();
            throw new InvalidDataException("invalid JSON: " + reason, e);
        } catch (NumberFormatException e) {
            // Jackson passes on BigDecimal's exception for an exponent that overflows an int.
            throw new InvalidDataException("the exponent of a number is beyond " + MAX_EXPONENT, e);
        }
    }

    /** @throws InvalidDataException unless the text is exactly one JSON value */
    public static JsonNode parse(String text) {
        return parse(text.getBytes(UTF_8));
    }

    /** Counts the names, values and brackets before the first syntax error, without building a tree. */
    public static long countTokens(byte[] json) {
        long count = 0;
        try (JsonParser parser = MAPPER.createParser(json)) {
            while (parser.nextToken() != null) {
                count++;
            }
        } catch (IOException _) {
            // parse() stops at the same place and reports it.
        }
        return count;
    }

    public static byte[] bytes(JsonNode value) {
        try {
            return MAPPER.writeValueAsBytes(value);
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("a tree is always valid JSON", e);
        }
    }
}
