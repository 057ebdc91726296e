package io.millrace.api.objects;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Opens object stores by URL. */
public final class ObjectStores {

    private static final Pattern S3_URL = Pattern.compile("s3://([\\w][\\w.-]*)(?:/([^?#]*?)/?)?");

    private ObjectStores() {}

    /**
     * Opens a store without contacting it. A bucket must exist. A directory is created by the first write, such as
     * that of {@link #check}; reading one that does not exist fails.
     *
     * @param url {@code s3://bucket/prefix}, {@code file:///directory} or a path
     * @param options only for S3, all optional: {@code endpoint}, {@code region}, {@code access.key},
     *     {@code secret.key}, {@code path.style} and {@code timeout.ms}
     * @throws IllegalArgumentException if the URL or an option is invalid
     */
    public static ObjectStore open(String url, Map<String, String> options) throws IOException {
        if (url.startsWith("s3:")) {
            Matcher s3 = S3_URL.matcher(url);
            if (!s3.matches()) {
                throw invalidUrl("has no valid bucket name, or has a query");
            }
            String prefix = s3.group(2) == null || s3.group(2).isEmpty() ? "" : Keys.check(s3.group(2)) + "/";
            return S3Loader.open(s3.group(1), prefix, options);
        }
        Path directory = directory(url);
        if (!options.isEmpty()) {
            throw new IllegalArgumentException("the S3 options " + new TreeSet<>(options.keySet())
                    + " do not apply to the directory " + directory + "; remove them, or use an s3:// URL");
        }
        return new DirectoryStore(directory);
    }

    private static Path directory(String url) {
        if (url.isBlank()) {
            throw invalidUrl("is empty");
        }
        if (url.startsWith("file:")) {
            try {
                return Path.of(URI.create(url.replace(" ", "%20")));
            } catch (IllegalArgumentException _) {
                throw invalidUrl("is not a file URL with an absolute path");
            }
        }
        if (url.matches("(?s)[A-Za-z][A-Za-z0-9+.-]+:/.*")) {
            throw invalidUrl("starts with " + url.substring(0, url.indexOf('/') + 1));
        }
        return Path.of(url);
    }

    /** Does not repeat the URL, which may hold a password. */
    private static IllegalArgumentException invalidUrl(String problem) {
        return new IllegalArgumentException(
                "the object store's URL " + problem + "; use s3://bucket/prefix, file:///directory or a path");
    }

    /**
     * Proves that the store can be written, read and cleaned up, and that it honors conditional writes. Uses and
     * removes one small object under {@code checks/}.
     */
    public static void check(ObjectStore store) throws IOException {
        String key = "checks/" + UUID.randomUUID();
        String first = write(store, key, null, new byte[] {1});
        try {
            byte[] second = {2};
            write(store, key, first, second);
            if (store.compareAndSet(key, null, new byte[] {3}).isPresent()
                    || store.compareAndSet(key, first, new byte[] {4}).isPresent()) {
                throw unconditional(store);
            }
            versionOf(store, key, second);
        } finally {
            store.delete(key);
        }
    }

    private static String write(ObjectStore store, String key, String expected, byte[] bytes) throws IOException {
        Optional<String> version = store.compareAndSet(key, expected, bytes);
        // A retry loses against its own first attempt.
        return version.isPresent() ? version.get() : versionOf(store, key, bytes);
    }

    private static String versionOf(ObjectStore store, String key, byte[] bytes) throws IOException {
        return store.get(key)
                .filter(stored -> Arrays.equals(stored.bytes(), bytes))
                .orElseThrow(() -> unconditional(store))
                .version();
    }

    private static IOException unconditional(ObjectStore store) {
        return new IOException(store.url()
                + " does not honor conditional writes; use a store that supports If-Match and If-None-Match on PUT");
    }
}
