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
final class Wire {

    private static final ObjectMapper JSON = new ObjectMapper().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);
    /** Far larger than any group metadata record. */
    private static final int MOST = 64 << 20;

    private Wire() {}

    static ByteBuffer pack(Object told) {
        ByteArrayOutputStream packed = new ByteArrayOutputStream();
        try (GZIPOutputStream zip = new GZIPOutputStream(packed)) {
            zip.write(JSON.writeValueAsBytes(told));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return ByteBuffer.wrap(packed.toByteArray());
    }

    static <T> T unpack(ByteBuffer packed, TypeReference<T> type) {
        byte[] bytes = new byte[packed.remaining()];
        packed.duplicate().get(bytes);
        return unpack(bytes, type);
    }

    static <T> T unpack(byte[] packed, TypeReference<T> type) {
        try (GZIPInputStream zip = new GZIPInputStream(new ByteArrayInputStream(packed))) {
            return JSON.readValue(zip.readNBytes(MOST), type);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot parse the data of another group member, which may run another version: " + e.getMessage(), e);
        }
    }
}
