package io.millrace.kernel.http;

import io.millrace.api.http.HttpError;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Bounds the heap that request bodies take once they are parsed. Two bytes of JSON can become a hundred, so the size is
 * estimated from the punctuation while a body is read. Punctuation in strings counts too, because strings hold schemas
 * and records that are parsed in turn. Thread-safe.
 */
final class BodyMemory {

    /** All listeners share one heap. */
    static final BodyMemory OF_NODE = new BodyMemory(Runtime.getRuntime().maxMemory() / 4);
    /** What a request may take without drawing on the shared memory, so that large requests cannot block small ones. */
    static final int UNSHARED_BYTES = 128 << 10;

    private static final int PER_BYTE = 4;
    private static final int PER_ELEMENT = 32;
    private static final int PER_FIELD = 96;
    private static final int PER_CONTAINER = 128;

    private final long capacity;
    private final AtomicLong used = new AtomicLong();

    BodyMemory(long capacity) {
        this.capacity = capacity;
    }

    /** @param isTrusted false for a request without authentication, which gets none of the shared memory */
    Account open(boolean isTrusted) {
        return new Account(isTrusted ? capacity : 0);
    }

    /** The memory of one request. One thread reads its body, and another may release it. */
    final class Account implements AutoCloseable {

        private final long limit;
        private long size;

        private Account(long limit) {
            this.limit = limit;
        }

        /** @param isFinite whether the client sends the whole body before it reads the response */
        InputStream meter(InputStream body, boolean isFinite) {
            return new InputStream() {
                @Override
                public int read() throws IOException {
                    byte[] one = new byte[1];
                    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
                }

                @Override
                public int read(byte[] target, int offset, int length) throws IOException {
                    int count = body.read(target, offset, length);
                    try {
                        charge(parsedSize(target, offset, count));
                    } catch (HttpError rejection) {
                        // Closing a connection with unread input resets it, and the client would not get the reason.
                        if (isFinite) {
                            body.transferTo(OutputStream.nullOutputStream());
                        }
                        throw rejection;
                    }
                    return count;
                }

                @Override
                public int available() throws IOException {
                    return body.available();
                }
            };
        }

        private synchronized void charge(long bytes) {
            long before = shared();
            size += bytes;
            long after = shared();
            long total = used.addAndGet(after - before);
            if (after > limit) {
                release();
                throw new HttpError(
                        413,
                        limit == 0
                                ? "the request body has too many JSON values for this route"
                                : "the request body would take more than " + (limit >> 20)
                                        + " MiB once parsed, which is a"
                                        + " quarter of the heap; split the request, or give the node a larger heap");
            }
            if (after > before && total > capacity) {
                release();
                throw new HttpError(
                        503, "other large requests use the memory for request bodies; try again in a moment");
            }
        }

        private long shared() {
            return Math.max(0, size - UNSHARED_BYTES);
        }

        /** Returns what has been read so far; reading may continue. */
        synchronized void release() {
            used.addAndGet(-shared());
            size = 0;
        }

        @Override
        public void close() {
            release();
        }
    }

    private static long parsedSize(byte[] bytes, int offset, int count) {
        long size = 0;
        for (int i = offset; i < offset + count; i++) {
            size += switch (bytes[i]) {
                case '{', '[' -> PER_CONTAINER;
                case ':' -> PER_FIELD;
                case ',' -> PER_ELEMENT;
                default -> PER_BYTE;
            };
        }
        return size;
    }
}
