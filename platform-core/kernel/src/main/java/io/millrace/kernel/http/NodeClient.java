package io.millrace.kernel.http;

import io.millrace.api.http.HttpError;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublisher;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLContext;

/** The HTTP client for node-to-node requests. Turns connection failures into readable messages. Thread-safe. */
final class NodeClient implements AutoCloseable {

    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(3);
    private static final Duration PROBE_INTERVAL = Duration.ofSeconds(2);
    /** Longer than a normal pause of a healthy node. */
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(3);

    /** Uses HTTP/1.1, because the server cannot upgrade and would be asked to each time. Bypasses proxies. */
    private final HttpClient client;

    private final Duration probeInterval;
    private final Duration probeTimeout;

    /** @param certificates null for the JDK's default trust store */
    NodeClient(SSLContext certificates) {
        this(certificates, PROBE_INTERVAL, PROBE_TIMEOUT);
    }

    /**
     * @param certificates  null for the JDK's default trust store
     * @param probeInterval the wait for a response before each liveness probe
     * @param probeTimeout  the timeout of a liveness probe
     */
    NodeClient(SSLContext certificates, Duration probeInterval, Duration probeTimeout) {
        HttpClient.Builder builder = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .connectTimeout(CONNECT_TIMEOUT)
                .proxy(HttpClient.Builder.NO_PROXY);
        this.client = (certificates == null ? builder : builder.sslContext(certificates)).build();
        this.probeInterval = probeInterval;
        this.probeTimeout = probeTimeout;
    }

    /**
     * @param node    the node's name for messages
     * @param timeout applies to a live node; a request to a node that fails a probe, such as a paused one, ends earlier
     */
    HttpResponse<byte[]> send(
            String node,
            String address,
            String method,
            String target,
            Map<String, String> headers,
            BodyPublisher body,
            Duration timeout)
            throws IOException, InterruptedException {
        String url = (address.contains("://") ? "" : "http://") + address;
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(url + target))
                .timeout(timeout)
                .method(method, body);
        headers.forEach(request::setHeader);
        CompletableFuture<HttpResponse<byte[]>> response =
                client.sendAsync(request.build(), BodyHandlers.ofByteArray());
        try {
            while (true) {
                try {
                    return response.get(probeInterval.toMillis(), TimeUnit.MILLISECONDS);
                } catch (TimeoutException e) {
                    if (!response.isDone() && !isAlive(url)) {
                        throw new IOException(node + " stopped responding at " + address, e);
                    }
                }
            }
        } catch (ExecutionException e) {
            throw describeFailure(node, address, e.getCause());
        } finally {
            response.cancel(true);
        }
    }

    /** Probes with a TRACE request, which the listener rejects for every caller. Any response counts. */
    private boolean isAlive(String url) throws InterruptedException {
        HttpRequest probe = HttpRequest.newBuilder(URI.create(url + "/"))
                .timeout(probeTimeout)
                .method("TRACE", BodyPublishers.noBody())
                .build();
        try {
            client.send(probe, BodyHandlers.discarding());
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    private static IOException describeFailure(String node, String address, Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof HttpError error) {
                throw error;
            }
        }
        String reason = switch (failure) {
            case HttpTimeoutException _ -> " did not respond at " + address + " in time";
            case ConnectException _ -> " is unreachable at " + address;
            default ->
                " did not respond at " + address + ": " + Objects.toString(failure.getMessage(), "connection lost");
        };
        return new IOException(node + reason, failure);
    }

    @Override
    public void close() {
        client.shutdownNow();
    }
}
