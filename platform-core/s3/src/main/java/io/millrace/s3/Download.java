package io.millrace.s3;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import software.amazon.awssdk.core.ResponseInputStream;
import software.amazon.awssdk.core.exception.SdkException;

/** The body of a ranged read. Fails if it ends early. */
final class Download extends InputStream {

    private final String url;
    private final ResponseInputStream<?> body;
    private long remaining;

    Download(String url, ResponseInputStream<?> body, long length) {
        this.url = url;
        this.body = body;
        this.remaining = length;
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
        if (length == 0 || remaining == 0) {
            return length == 0 ? 0 : -1;
        }
        try {
            int read = body.read(bytes, offset, (int) Math.min(length, remaining));
            if (read < 0) {
                throw new EOFException("the response ended " + remaining + " bytes early");
            }
            remaining -= read;
            return read;
        } catch (IOException | SdkException e) {
            throw new IOException("cannot read " + url + ": " + S3Errors.describe(e), e);
        }
    }

    /** Closing alone would download the rest, to keep the connection. */
    @Override
    public void close() throws IOException {
        if (remaining > 0) {
            body.abort();
        } else {
            body.close();
        }
    }
}
