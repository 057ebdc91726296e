package io.millrace.s3;

import io.millrace.api.objects.ObjectStore;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.NoSuchFileException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import software.amazon.awssdk.core.ResponseBytes;
import software.amazon.awssdk.core.ResponseInputStream;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.CommonPrefix;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;
import software.amazon.awssdk.services.s3.model.PutObjectResponse;
import software.amazon.awssdk.services.s3.model.S3Exception;

/**
 * The objects under a prefix of a bucket. An object's version is its ETag. Each object is one PUT, which takes up to
 * 5 GB, so a failed upload leaves no parts behind.
 */
public final class S3Store implements ObjectStore {

    private static final int BAD_REQUEST = 400;
    private static final int PRECONDITION_FAILED = 412;
    private static final int RANGE_NOT_SATISFIABLE = 416;

    private final String bucket;
    private final UnaryOperator<String> objectName;
    private final UnaryOperator<String> namePrefix;
    private final S3Options options;
    private SdkHttpClient http;
    private S3Client client;
    private boolean closed;

    /** Learned from the first write, normally that of the store's check. MD5 is universal, but many times slower. */
    private volatile boolean ignoresCrc32c;

    /**
     * @param objectName validates a key and returns its name in the bucket
     * @param namePrefix does so for a key prefix
     */
    public S3Store(
            String bucket,
            UnaryOperator<String> objectName,
            UnaryOperator<String> namePrefix,
            Map<String, String> options) {
        this.bucket = bucket;
        this.objectName = objectName;
        this.namePrefix = namePrefix;
        this.options = new S3Options(options);
    }

    @Override
    public String url() {
        return urlOf(namePrefix.apply("")).replaceFirst("/$", "");
    }

    @Override
    public void put(String key, long length, Content content) throws IOException {
        upload(objectName.apply(key), length, content, PutObjectRequest.builder());
    }

    @Override
    public Optional<String> compareAndSet(String key, String expected, byte[] bytes) throws IOException {
        String name = objectName.apply(key);
        PutObjectRequest.Builder request = PutObjectRequest.builder();
        // MinIO closes the connection after a failed condition without saying so, which would fail its next request.
        request.overrideConfiguration(http -> http.putHeader("Connection", "close"));
        try {
            if (expected == null) {
                request.ifNoneMatch("*");
            } else {
                request.ifMatch(expected);
                if (options.endpoint().isPresent()) {
                    // MinIO ignores If-Match if the object is missing. A deletion right after this read still slips by.
                    requireObject(name);
                }
            }
            return Optional.of(upload(name, bytes.length, () -> new ByteArrayInputStream(bytes), request));
        } catch (IOException e) {
            if (hasStatus(e, PRECONDITION_FAILED) || e instanceof NoSuchFileException) {
                return Optional.empty();
            }
            throw e;
        }
    }

    private String upload(String name, long length, Content content, PutObjectRequest.Builder request)
            throws IOException {
        try (UploadBody body = new UploadBody(length, content)) {
            if (ignoresCrc32c) {
                request.contentMD5(body.md5());
            } else {
                request.checksumCRC32C(body.crc32c());
            }
            PutObjectRequest put = request.bucket(bucket).key(name).build();
            PutObjectResponse response = call("write", name, s3 -> s3.putObject(put, body.requestBody()));
            if (response.checksumCRC32C() == null) {
                ignoresCrc32c = true;
            }
            return response.eTag();
        }
    }

    @Override
    public Optional<Versioned> get(String key) throws IOException {
        String name = objectName.apply(key);
        try {
            ResponseBytes<GetObjectResponse> object = call(
                    "read",
                    name,
                    s3 -> s3.getObjectAsBytes(get -> get.bucket(bucket).key(name)));
            return Optional.of(
                    new Versioned(object.asByteArrayUnsafe(), object.response().eTag()));
        } catch (NoSuchFileException _) {
            return Optional.empty();
        }
    }

    @Override
    public InputStream read(String key, long position, long length) throws IOException {
        String name = objectName.apply(key);
        if (length == 0) {
            requireObject(name);
            return InputStream.nullInputStream();
        }
        String range = position + "-" + (position + length - 1);
        ResponseInputStream<GetObjectResponse> body = openRange(name, range);
        String delivered = body.response().contentRange();
        boolean whole = delivered == null
                && position == 0
                && Long.valueOf(length).equals(body.response().contentLength());
        if (!whole && !String.valueOf(delivered).startsWith("bytes " + range + "/")) {
            body.abort();
            throw new IOException(
                    "cannot read " + urlOf(name) + ": asked for bytes " + range + ", received " + delivered);
        }
        return new Download(urlOf(name), body, length);
    }

    /** Not by HEAD, whose response does not tell a missing key from a missing bucket. */
    private void requireObject(String name) throws IOException {
        try {
            openRange(name, "0-0").close();
        } catch (IOException e) {
            if (!hasStatus(e, RANGE_NOT_SATISFIABLE)) {
                throw e;
            }
        }
    }

    private ResponseInputStream<GetObjectResponse> openRange(String name, String range) throws IOException {
        return call(
                "read",
                name,
                s3 -> s3.getObject(get -> get.bucket(bucket).key(name).range("bytes=" + range)));
    }

    @Override
    public List<Entry> list(String prefix) throws IOException {
        String start = namePrefix.apply(prefix);
        int root = start.length() - prefix.length();
        return call(
                "list",
                start,
                s3 -> s3.listObjectsV2Paginator(list -> list.bucket(bucket).prefix(start)).contents().stream()
                        // Consoles create such markers for folders.
                        .filter(object -> !object.key().endsWith("/"))
                        .map(object -> new Entry(object.key().substring(root), object.size(), object.lastModified()))
                        .sorted(Comparator.comparing(Entry::key))
                        .toList());
    }

    @Override
    public List<String> directories(String prefix) throws IOException {
        String start = namePrefix.apply(prefix);
        return call(
                "list",
                start,
                s3 -> s3
                        .listObjectsV2Paginator(
                                list -> list.bucket(bucket).prefix(start).delimiter("/"))
                        .commonPrefixes()
                        .stream()
                        .map(CommonPrefix::prefix)
                        .map(name -> name.substring(start.length(), name.length() - 1))
                        .distinct()
                        .sorted()
                        .toList());
    }

    @Override
    public void copy(String from, String to) throws IOException {
        String source = objectName.apply(from);
        String target = objectName.apply(to);
        if (source.equals(target)) {
            requireObject(source);
            return;
        }
        try {
            call(
                    "copy",
                    source,
                    s3 -> s3.copyObject(copy -> copy.sourceBucket(bucket)
                            .sourceKey(source)
                            .destinationBucket(bucket)
                            .destinationKey(target)));
        } catch (IOException e) {
            // SeaweedFS reports a missing source as a bad request.
            if (hasStatus(e, BAD_REQUEST)) {
                requireObject(source);
            }
            throw e;
        }
    }

    @Override
    public void delete(String key) throws IOException {
        String name = objectName.apply(key);
        try {
            call(
                    "delete",
                    name,
                    s3 -> s3.deleteObject(delete -> delete.bucket(bucket).key(name)));
        } catch (NoSuchFileException _) {
            // Some compatible stores report what S3 ignores.
        }
    }

    @Override
    public synchronized void close() {
        closed = true;
        if (client != null) {
            client.close();
        }
        if (http != null) {
            http.close();
        }
    }

    /** The SDK finds its parts through the context class loader. */
    private <T> T call(String verb, String name, Function<S3Client, T> request) throws IOException {
        Thread thread = Thread.currentThread();
        ClassLoader previous = thread.getContextClassLoader();
        thread.setContextClassLoader(S3Store.class.getClassLoader());
        try {
            return request.apply(client());
        } catch (RuntimeException e) {
            if (S3Errors.isMissingKey(e) && !verb.equals("list")) {
                throw new NoSuchFileException(urlOf(name), null, "no such object");
            }
            String at = options.endpoint().map(endpoint -> " at " + endpoint).orElse("");
            throw new IOException("cannot " + verb + " " + urlOf(name) + at + ": " + S3Errors.describe(e), e);
        } finally {
            thread.setContextClassLoader(previous);
        }
    }

    private synchronized S3Client client() {
        if (closed) {
            throw new IllegalStateException("the store is closed");
        }
        if (http == null) {
            http = options.httpClient();
        }
        if (client == null) {
            client = options.client(http);
        }
        return client;
    }

    private String urlOf(String name) {
        return "s3://" + bucket + "/" + name;
    }

    private static boolean hasStatus(IOException failure, int status) {
        return failure.getCause() instanceof S3Exception e && e.statusCode() == status;
    }
}
