package io.millrace.kernel.http;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.sun.net.httpserver.Filter;
import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import io.millrace.api.cluster.Cluster;
import io.millrace.api.http.HttpError;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.Instant;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Applies a worker's authentication, response headers and route restrictions to each request. Thread-safe. */
final class WorkerFilter extends Filter {

    private static final int UNAUTHORIZED = 401;
    /** Slows down password guessing. */
    private static final Duration FAILURE_DELAY = Duration.ofMillis(100);

    /**
     * @param jaas           checks users
     * @param operatorSecret the bearer token of commands that can read the data directory
     */
    record Login(JaasLogin jaas, String operatorSecret) {

        boolean accepts(String authorization) {
            return MessageDigest.isEqual(
                            authorization.getBytes(StandardCharsets.UTF_8),
                            ("Bearer " + operatorSecret).getBytes(StandardCharsets.UTF_8))
                    || jaas.accepts(authorization);
        }
    }

    private final Login login;
    private final ResponseHeaders responseHeaders;
    private final Consumer<URI> restrictions;
    private final Supplier<Cluster> cluster;

    /**
     * @param login        null if none is required
     * @param restrictions throws an {@link HttpError} for a path that this listener does not serve
     * @param cluster      returns null until the node has joined its group
     */
    WorkerFilter(Login login, ResponseHeaders responseHeaders, Consumer<URI> restrictions, Supplier<Cluster> cluster) {
        this.login = login;
        this.responseHeaders = responseHeaders;
        this.restrictions = restrictions;
        this.cluster = cluster;
    }

    @Override
    public String description() {
        return "the REST settings of a Kafka Connect worker";
    }

    @Override
    public void doFilter(HttpExchange exchange, Chain chain) throws IOException {
        responseHeaders.addTo(exchange.getResponseHeaders(), Instant.now());
        try {
            if (!isFromNode(exchange.getRequestHeaders())) {
                authenticate(exchange.getRequestHeaders().getFirst("Authorization"));
                restrictions.accept(exchange.getRequestURI());
            }
        } catch (HttpError e) {
            reject(exchange, e);
            return;
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the listener is closing");
        }
        chain.doFilter(exchange);
    }

    private boolean isFromNode(Headers request) throws InterruptedException {
        String token = request.getFirst(NodeTokens.HEADER);
        Cluster joined = token == null ? null : cluster.get();
        return joined != null && NodeTokens.isKnown(joined, token);
    }

    private void authenticate(String authorization) throws InterruptedException {
        if (login == null) {
            return;
        }
        if (authorization == null) {
            throw new HttpError(UNAUTHORIZED, "authentication is required; send a user name and password (HTTP Basic)");
        }
        if (!login.accepts(authorization)) {
            Thread.sleep(FAILURE_DELAY);
            throw new HttpError(UNAUTHORIZED, "wrong user name or password");
        }
    }

    private static void reject(HttpExchange exchange, HttpError error) throws IOException {
        byte[] body = JsonNodeFactory.instance
                .objectNode()
                .put("error_code", error.status())
                .put("message", error.getMessage())
                .toString()
                .getBytes(StandardCharsets.UTF_8);
        try (exchange) {
            exchange.getResponseHeaders().set("Content-Type", "application/json");
            if (error.status() == UNAUTHORIZED) {
                exchange.getResponseHeaders().set("WWW-Authenticate", "Basic realm=\"Millrace\", charset=\"UTF-8\"");
            }
            boolean isHead = exchange.getRequestMethod().equals("HEAD");
            LingeringClose.prepare(exchange);
            exchange.sendResponseHeaders(error.status(), isHead ? -1 : body.length);
            if (!isHead) {
                exchange.getResponseBody().write(body);
            }
            LingeringClose.drain(exchange);
        }
    }
}
