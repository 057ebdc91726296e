package io.millrace.itest.console;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * A reverse proxy like nginx's {@code location /kafka/ { proxy_pass URL/; }}. It removes the prefix, sends the
 * upstream's own Host header and rewrites nothing.
 */
final class PrefixProxy implements AutoCloseable {

    private static final String PREFIX = "/kafka/";
    private static final Set<String> PER_CONNECTION =
            Set.of("host", "connection", "content-length", "transfer-encoding", "upgrade", "expect");

    private final HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    private final ExecutorService requests = Executors.newVirtualThreadPerTaskExecutor();

    PrefixProxy() throws IOException {
        server.setExecutor(requests);
        server.start();
    }

    /** Returns the proxy's URL, without a trailing slash. */
    String url() {
        return "http://localhost:" + server.getAddress().getPort() + "/kafka";
    }

    void forwardTo(String upstream, HttpClient.Builder builder) {
        HttpClient client = builder.version(HttpClient.Version.HTTP_1_1).build();
        server.createContext(PREFIX, exchange -> {
            try (exchange) {
                forward(exchange, client, upstream);
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
        });
    }

    private static void forward(HttpExchange exchange, HttpClient client, String upstream)
            throws IOException, InterruptedException {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(
                        upstream + "/" + exchange.getRequestURI().toString().substring(PREFIX.length())))
                .method(
                        exchange.getRequestMethod(),
                        HttpRequest.BodyPublishers.ofByteArray(
                                exchange.getRequestBody().readAllBytes()));
        exchange.getRequestHeaders()
                .forEach((name, values) ->
                        values.stream().filter(_ -> isForwarded(name)).forEach(value -> request.header(name, value)));
        HttpResponse<byte[]> response = client.send(request.build(), HttpResponse.BodyHandlers.ofByteArray());
        response.headers()
                .map()
                .forEach((name, values) -> values.stream()
                        .filter(_ -> isForwarded(name))
                        .forEach(value -> exchange.getResponseHeaders().add(name, value)));
        exchange.sendResponseHeaders(response.statusCode(), response.body().length == 0 ? -1 : response.body().length);
        exchange.getResponseBody().write(response.body());
    }

    private static boolean isForwarded(String header) {
        return !PER_CONNECTION.contains(header.toLowerCase(Locale.ROOT));
    }

    @Override
    public void close() {
        server.stop(0);
        requests.shutdownNow();
    }
}
