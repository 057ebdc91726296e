package io.millrace.remote.group;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/** Encodes member metadata and assignments as gzipped JSON: the coordinator stores them all in a single record. */
final class GroupCodec {

    private static final ObjectMapper JSON =
            new ObjectMapper().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);
    /** Far larger than any group metadata record. */
    private static final int MAX_BYTES = 64 << 20;

    private GroupCodec() {}

    static ByteBuffer encode(Object value) {
        ByteArrayOutputStream compressed = new ByteArrayOutputStream();
        try (GZIPOutputStream zip = new GZIPOutputStream(compressed)) {
            zip.write(JSON.writeValueAsBytes(value));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return ByteBuffer.wrap(compressed.toByteArray());
    }

    static <T> T decode(ByteBuffer compressed, TypeReference<T> type) {
        byte[] bytes = new byte[compressed.remaining()];
        compressed.duplicate().get(bytes);
        return decode(bytes, type);
    }

    static <T> T decode(byte[] compressed, TypeReference<T> type) {
        try (GZIPInputStream zip = new GZIPInputStream(new ByteArrayInputStream(compressed))) {
            return JSON.readValue(zip.readNBytes(MAX_BYTES), type);
        } catch (IOException e) {
            throw new UncheckedIOException(
                    "cannot parse the data of another group member, which may run another version: " + e.getMessage(),
                    e);
        }
    }
}
