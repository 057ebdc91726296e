package io.millrace.hosted.rows;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import org.apache.kafka.common.errors.SerializationException;

/** Runs streaming JSON code on byte arrays, and adds the topic to its errors. */
final class JsonBytes {

    /** PostgreSQL's numeric has up to 131,072 digits before the decimal point and 16,383 after it. */
    private static final int MAX_NUMBER_LENGTH = 150_000;

    private static final JsonFactory FACTORY = JsonFactory.builder()
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxStringLength(Integer.MAX_VALUE)
                    .maxNumberLength(MAX_NUMBER_LENGTH)
                    .build())
            .build();

    /** Reads the value that starts at the parser's current token, and leaves the parser on its last token. */
    interface Reader<T> {
        T read(JsonParser in) throws IOException;
    }

    interface Writer {
        void write(JsonGenerator out) throws IOException;
    }

    private JsonBytes() {}

    /** Reads the one value that starts at the offset. */
    static <T> T read(String topic, byte[] bytes, int offset, Reader<T> reader) {
        try (JsonParser in = FACTORY.createParser(bytes, offset, bytes.length - offset)) {
            if (in.nextToken() == null) {
                throw new RowException("the data is empty");
            }
            return reader.read(in);
        } catch (JsonProcessingException e) {
            throw new SerializationException("topic " + topic + ": invalid JSON: " + e.getOriginalMessage());
        } catch (IOException | RowException e) {
            throw new SerializationException("topic " + topic + ": " + e.getMessage());
        }
    }

    static byte[] write(String topic, Writer writer) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream(128);
        try (JsonGenerator out = FACTORY.createGenerator(bytes)) {
            writer.write(out);
        } catch (IOException | RowException e) {
            throw new SerializationException("topic " + topic + ": " + e.getMessage());
        }
        return bytes.toByteArray();
    }
}
