package io.millrace.s3;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import software.amazon.awssdk.http.ExecutableHttpRequest;
import software.amazon.awssdk.http.HttpExecuteRequest;
import software.amazon.awssdk.http.HttpExecuteResponse;
import software.amazon.awssdk.http.SdkHttpClient;

/**
 * Aborts an upload that makes no progress. A socket's timeout covers only reads, and a limit for the whole request would
 * be too short for a large segment on a slow link or too long to notice an outage.
 */
final class StallGuard implements SdkHttpClient {

    private final SdkHttpClient http;
    private final Duration timeout;
    private final ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(
            1, Thread.ofPlatform().name("s3-timeouts").daemon().factory());

    StallGuard(SdkHttpClient http, Duration timeout) {
        this.http = http;
        this.timeout = timeout;
        timer.setRemoveOnCancelPolicy(true);
    }

    @Override
    public ExecutableHttpRequest prepareRequest(HttpExecuteRequest request) {
        return request.contentStreamProvider().isPresent() ? new Upload(request) : http.prepareRequest(request);
    }

    @Override
    public void close() {
        timer.shutdownNow();
        http.close();
    }

    private final class Upload implements ExecutableHttpRequest {

        private final ExecutableHttpRequest sending;
        private volatile long progressNanos = System.nanoTime();
        private volatile boolean stalled;

        Upload(HttpExecuteRequest request) {
            sending = http.prepareRequest(HttpExecuteRequest.builder()
                    .request(request.httpRequest())
                    .contentStreamProvider(() ->
                            watch(request.contentStreamProvider().orElseThrow().newStream()))
                    .build());
        }

        private InputStream watch(InputStream body) {
            return new FilterInputStream(body) {
                @Override
                public int read(byte[] bytes, int offset, int length) throws IOException {
                    progressNanos = System.nanoTime();
                    return in.read(bytes, offset, length);
                }
            };
        }

        @Override
        public HttpExecuteResponse call() throws IOException {
            long period = timeout.toNanos() / 4;
            Future<?> watching =
                    timer.scheduleWithFixedDelay(this::abortIfStalled, period, period, TimeUnit.NANOSECONDS);
            try {
                return sending.call();
            } catch (IOException | RuntimeException e) {
                if (stalled) {
                    throw new SocketTimeoutException("the upload stalled for " + timeout.toMillis() + " ms");
                }
                throw e;
            } finally {
                watching.cancel(false);
            }
        }

        private void abortIfStalled() {
            if (System.nanoTime() - progressNanos > timeout.toNanos()) {
                stalled = true;
                abort();
            }
        }

        @Override
        public void abort() {
            sending.abort();
        }
    }
}
