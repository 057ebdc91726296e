package io.millrace.backup;

import io.millrace.api.objects.ObjectStore;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.NoSuchFileException;
import java.time.Instant;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Supplier;

/** One client's view of objects in memory. Every request passes {@link #request}, where a test can interfere. */
class MemoryStore implements ObjectStore {

    final NavigableMap<String, byte[]> objects;
    long requests;
    long writtenBytes;

    MemoryStore() {
        this(new ConcurrentSkipListMap<>());
    }

    MemoryStore(NavigableMap<String, byte[]> objects) {
        this.objects = objects;
    }

    <T> T request(boolean writes, Supplier<T> effect) throws IOException {
        requests++;
        return effect.get();
    }

    @Override
    public String url() {
        return "s3://bucket/backups";
    }

    @Override
    public void put(String key, long length, Content content) throws IOException {
        byte[] bytes = content.open().readAllBytes();
        writtenBytes += length;
        request(true, () -> objects.put(key, bytes));
    }

    @Override
    public Optional<String> compareAndSet(String key, String expected, byte[] bytes) throws IOException {
        writtenBytes += bytes.length;
        return request(true, () -> {
            if (!Objects.equals(expected, objects.containsKey(key) ? Blob.sha256(objects.get(key)) : null)) {
                return Optional.empty();
            }
            objects.put(key, bytes);
            return Optional.of(Blob.sha256(bytes));
        });
    }

    @Override
    public Optional<Versioned> get(String key) throws IOException {
        return request(
                false,
                () -> Optional.ofNullable(objects.get(key)).map(bytes -> new Versioned(bytes, Blob.sha256(bytes))));
    }

    @Override
    public InputStream read(String key, long position, long length) throws IOException {
        byte[] bytes = request(false, () -> objects.get(key));
        if (bytes == null) {
            throw new NoSuchFileException(key);
        }
        if (position + length > bytes.length) {
            throw new EOFException(key);
        }
        return new ByteArrayInputStream(bytes, (int) position, (int) length);
    }

    @Override
    public List<Entry> list(String prefix) throws IOException {
        return request(
                false,
                () -> objects.subMap(prefix, prefix + "~").entrySet().stream()
                        .map(object -> new Entry(object.getKey(), object.getValue().length, Instant.EPOCH))
                        .toList());
    }

    @Override
    public void delete(String key) throws IOException {
        request(true, () -> objects.remove(key));
    }

    @Override
    public List<String> directories(String prefix) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void copy(String from, String to) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void close() {}
}
