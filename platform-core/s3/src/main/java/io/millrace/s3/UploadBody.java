package io.millrace.s3;

import io.millrace.api.objects.ObjectStore.Content;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.function.Consumer;
import java.util.zip.CRC32C;
import software.amazon.awssdk.core.sync.RequestBody;

/** An object's content, read once for the checksum that the store verifies, and then once for each attempt. */
final class UploadBody implements AutoCloseable {

    static final int BUFFER_BYTES = 128 * 1024;

    private final long length;
    private final Content content;
    private InputStream open = InputStream.nullInputStream();

    UploadBody(long length, Content content) {
        this.length = length;
        this.content = content;
    }

    String crc32c() throws IOException {
        CRC32C crc = new CRC32C();
        scan(crc::update);
        return Base64.getEncoder()
                .encodeToString(
                        ByteBuffer.allocate(4).putInt((int) crc.getValue()).array());
    }

    String md5() throws IOException {
        try {
            MessageDigest digest = MessageDigest.getInstance("MD5");
            scan(digest::update);
            return Base64.getEncoder().encodeToString(digest.digest());
        } catch (NoSuchAlgorithmException e) {
            throw new IOException("this JVM has no MD5; use a store that supports CRC32C checksums", e);
        }
    }

    private void scan(Consumer<ByteBuffer> checksum) throws IOException {
        long total = 0;
        try (InputStream in = content.open()) {
            byte[] buffer = new byte[bufferBytes()];
            for (int read; total <= length && (read = in.read(buffer)) >= 0; total += read) {
                checksum.accept(ByteBuffer.wrap(buffer, 0, read));
            }
        }
        if (total != length) {
            throw new IOException("the content does not have the declared " + length + " bytes");
        }
    }

    RequestBody requestBody() {
        return RequestBody.fromContentProvider(this::reopen, length, "application/octet-stream");
    }

    private InputStream reopen() {
        try {
            close();
            open = new BufferedInputStream(content.open(), bufferBytes());
            return open;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private int bufferBytes() {
        return Math.clamp(length, 1, BUFFER_BYTES);
    }

    @Override
    public void close() throws IOException {
        open.close();
    }
}
