package io.millrace.connect.converters;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Parses schemaless JSON into the same values as Kafka's converter, without its intermediate node tree. */
final class JsonReader {

    private static final JsonFactory JSON = JsonFactory.builder()
            .enable(JsonReadFeature.ALLOW_LEADING_ZEROS_FOR_NUMBERS)
            .enable(StreamReadFeature.USE_FAST_DOUBLE_PARSER)
            .build();

    private JsonReader() {}

    /**
     * @return maps, lists, strings, {@link Long}, {@link Double}, {@link Boolean} and null
     * @throws IOException if the input is empty or not valid JSON
     */
    static Object read(byte[] json) throws IOException {
        try (JsonParser parser = JSON.createParser(json)) {
            return readValue(parser, parser.nextToken());
        }
    }

    private static Object readValue(JsonParser parser, JsonToken token) throws IOException {
        return switch (token) {
            case START_OBJECT -> readObject(parser);
            case START_ARRAY -> readArray(parser);
            case VALUE_STRING -> parser.getText();
            case VALUE_NUMBER_INT ->
                parser.getNumberType() == JsonParser.NumberType.BIG_INTEGER
                        ? parser.getBigIntegerValue().longValue()
                        : parser.getLongValue();
            case VALUE_NUMBER_FLOAT -> readDouble(parser);
            case VALUE_TRUE -> true;
            case VALUE_FALSE -> false;
            case VALUE_NULL -> null;
            case null, default -> throw new IOException("expected a value but found " + token);
        };
    }

    /** Kafka's converter goes through {@link java.math.BigDecimal}, which has no negative zero and limits the range. */
    private static double readDouble(JsonParser parser) throws IOException {
        double value = parser.getDoubleValue();
        return value == 0 || Double.isInfinite(value) ? parser.getDecimalValue().doubleValue() : value;
    }

    private static Map<Object, Object> readObject(JsonParser parser) throws IOException {
        Map<Object, Object> object = new HashMap<>();
        for (String name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
            object.put(name, readValue(parser, parser.nextToken()));
        }
        return object;
    }

    private static List<Object> readArray(JsonParser parser) throws IOException {
        List<Object> array = new ArrayList<>();
        for (JsonToken token = parser.nextToken(); token != JsonToken.END_ARRAY; token = parser.nextToken()) {
            array.add(readValue(parser, token));
        }
        return array;
    }
}
