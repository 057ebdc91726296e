package io.millrace.api.objects;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The objects under one prefix of a bucket, or in a directory. Thread-safe. Every call blocks for a bounded time.
 *
 * <p>Keys are relative to the prefix, with slashes. A write is atomic, durable on return, and seen by every later read
 * and listing. <b>A write that throws may have taken effect, or may still do so later.</b>
 */
public interface ObjectStore extends AutoCloseable {

    /** The bytes of an object. May be opened several times: for a checksum, and for each attempt to store them. */
    @FunctionalInterface
    interface Content {
        InputStream open() throws IOException;
    }

    /** @param version opaque; equal versions have equal content, but equal content may recur */
    record Versioned(byte[] bytes, String version) {}

    record Entry(String key, long size, Instant modified) {}

    /** The store's address, without credentials. */
    String url();

    /** Creates or replaces an object. Stores nothing if the content fails or has another length. */
    void put(String key, long length, Content content) throws IOException;

    default void put(String key, byte[] bytes) throws IOException {
        put(key, bytes.length, () -> new ByteArrayInputStream(bytes));
    }

    /**
     * Writes an object only if it has the expected version.
     *
     * @param expected null if the object must not exist
     * @return the new version; empty if the object had another one, which a retry of this very call can cause
     */
    Optional<String> compareAndSet(String key, String expected, byte[] bytes) throws IOException;

    /** Reads a small object. Empty only if the store exists and lacks the key. */
    Optional<Versioned> get(String key) throws IOException;

    /**
     * Reads a range. The stream fails if it cannot deliver all of it.
     *
     * @throws java.nio.file.NoSuchFileException if the store exists and lacks the key
     */
    InputStream read(String key, long position, long length) throws IOException;

    /** Returns the objects under a key prefix that is empty or ends with a slash, at any depth, ordered by key. */
    List<Entry> list(String prefix) throws IOException;

    /**
     * Returns the names that follow such a prefix and precede another slash, in order. Some stores keep a name for a
     * while after its last object is deleted.
     */
    List<String> directories(String prefix) throws IOException;

    /** Copies an object without downloading it. */
    void copy(String from, String to) throws IOException;

    /** Does nothing if there is no such object. */
    void delete(String key) throws IOException;

    @Override
    void close();
}
