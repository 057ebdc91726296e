package io.millrace.kernel.http;

import com.fasterxml.jackson.core.io.JsonStringEncoder;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsExchange;
import com.sun.net.httpserver.HttpsParameters;
import com.sun.net.httpserver.HttpsServer;
import io.millrace.api.cluster.Cluster;
import io.millrace.api.http.HttpAnswer;
import io.millrace.api.http.HttpCall;
import io.millrace.api.http.HttpError;
import io.millrace.api.http.HttpResource;
import io.millrace.api.http.Permission;
import io.millrace.api.http.Route.Body;
import io.millrace.kernel.access.RestAuthorizer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import org.osgi.framework.BundleContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The listener: the JDK's HTTP server, one virtual thread a request. */
public final class HttpListener implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(HttpListener.class);
    private static final Set<String> METHODS = Set.of("GET", "HEAD", "POST", "PUT", "PATCH", "DELETE", "OPTIONS");
    /** Who it is. */
    private static final int UNKNOWN = 401;
    private static final int BACKLOG = 128;
    /** Free ports of one address to try at the others. */
    private static final int TRIES = 20;

    static {
        // The server reads these when its classes initialise. Without the first, small answers on a kept connection wait for a delayed ACK.
        setDefault("sun.net.httpserver.nodelay", "true");
        setDefault("sun.net.httpserver.maxReqTime", "600");
    }

    /** One for each address. */
    private final List<HttpServer> servers;
    private final ExecutorService requests;
    private final Router router;
    private final SameOrigin sameOrigin;
    private final long largestBody;
    private final PeerNodes neighbours;
    private final Door door;
    private final HttpTraffic traffic = new HttpTraffic();

    /**
     * How clients come in.
     *
     * @param encryption null for none
     */
    public record Door(RestAuthorizer entrance, SSLContext encryption, PublicUrl publicUrl, ListenerPolicy policy) {

        static final Door OPEN = new Door(RestAuthorizer.UNSECURED, null, PublicUrl.NONE);

        public Door(RestAuthorizer entrance, SSLContext encryption, PublicUrl publicUrl) {
            this(entrance, encryption, publicUrl, ListenerPolicy.NONE);
        }

        private String scheme() {
            return encryption == null ? "" : "https://";
        }
    }

    private HttpListener(List<HttpServer> servers, Router router, long largestBody, PeerNodes neighbours, Door door) {
        this.servers = servers;
        this.router = router;
        this.largestBody = largestBody;
        this.neighbours = neighbours;
        this.door = door;
        this.sameOrigin = new SameOrigin(servers.getFirst().getAddress().getAddress(), door.publicUrl());
        this.requests = Executors.newThreadPerTaskExecutor(Thread.ofVirtual().name("http-", 0).factory());
    }

    /**
     * Binds and serves.
     *
     * @param listen value of {@code http.listen}
     * @throws IOException naming the address and the mend, if it cannot be bound
     */
    public static HttpListener open(BundleContext context, String listen, long largestBody) throws IOException {
        return open(context, listen, largestBody, Door.OPEN);
    }

    /** As above, for clients that are not taken as they come. */
    public static HttpListener open(BundleContext context, String listen, long largestBody, Door door) throws IOException {
        HttpListener listener = new HttpListener(bind(listen, door), new Router(context), largestBody, new PeerNodes(context, door.entrance().isSecured() ? door.encryption() : null, door.policy()), door);
        listener.router.open();
        for (HttpServer server : listener.servers) {
            server.createContext("/", listener::serve).getFilters().addAll(door.policy().filters());
            server.setExecutor(listener.requests);
            server.start();
        }
        return listener;
    }

    private static List<HttpServer> bind(String listen, Door door) throws IOException {
        List<InetSocketAddress> addresses = ListenAddress.parse("http.listen", listen).socketAddresses();
        if (addresses.getFirst().isUnresolved()) {
            throw new IOException("http.listen=" + listen + ": host " + addresses.getFirst().getHostString() + " is unknown; use an address of this machine");
        }
        if (door.entrance().isSecured() && door.encryption() == null && addresses.stream().anyMatch(address -> !address.getAddress().isLoopbackAddress())) {
            throw new IOException("http.listen=" + listen + " would make clients send their passwords over the network unencrypted;"
                    + " set http.encrypt=true, or use a loopback address such as 127.0.0.1:8083");
        }
        for (int tries = 1; ; tries++) {
            List<HttpServer> servers = new ArrayList<>();
            try {
                for (InetSocketAddress address : addresses) {
                    // The port is the same at all of them, also if any will do.
                    int port = servers.isEmpty() ? address.getPort() : servers.getFirst().getAddress().getPort();
                    servers.add(bind(listen, new InetSocketAddress(address.getAddress(), port), door));
                }
                return List.copyOf(servers);
            } catch (IOException taken) {
                servers.forEach(server -> server.stop(0));
                if (servers.isEmpty() || addresses.getFirst().getPort() != 0 || tries == TRIES) {
                    throw taken;
                }
            }
        }
    }

    private static HttpServer bind(String listen, InetSocketAddress address, Door door) throws IOException {
        SSLContext encryption = door.encryption();
        try {
            if (encryption == null) {
                return HttpServer.create(address, BACKLOG);
            }
            HttpsServer server = HttpsServer.create(address, BACKLOG);
            server.setHttpsConfigurator(new HttpsConfigurator(new PlainHttpAwareContext(encryption)) {
                @Override
                public void configure(HttpsParameters parameters) {
                    SSLParameters taken = encryption.getDefaultSSLParameters();
                    // Other nodes show theirs.
                    taken.setWantClientAuth(true);
                    door.policy().configure(taken);
                    parameters.setSSLParameters(taken);
                }
            });
            return server;
        } catch (IOException e) {
            String where = address.getHostString().contains(":") ? " at [" + address.getHostString() + "]" : "";
            throw new IOException("http.listen=" + listen + " cannot be bound" + where + " (" + e.getMessage()
                    + "); stop the process that uses the port, or set http.listen to another port", e);
        }
    }

    /** For who is on this machine: the first address bound, {@code host:port}, after {@code https://} if it is encrypted; tells the port if 0 was asked for. */
    public String address() {
        return address("localhost");
    }

    /** @param host at which others reach this machine, for a listener at all of its addresses */
    public String address(String host) {
        return door.scheme() + ListenAddress.text(servers.getFirst().getAddress(), host);
    }

    public PeerNodes neighbours() {
        return neighbours;
    }

    /** Whether all bundles of the platform have started. */
    public boolean isComplete() {
        return router.isComplete();
    }

    public HttpTraffic traffic() {
        return traffic;
    }

    @Override
    public void close() {
        servers.forEach(server -> server.stop(0));
        requests.shutdownNow();
        router.close();
        neighbours.close();
    }

    private void serve(HttpExchange exchange) {
        long began = System.nanoTime();
        try (exchange) {
            Routed routed = new Routed();
            HttpAnswer answer = answerTo(exchange, routed);
            if (!ExchangeBody.isResponseStarted(exchange)) {
                answer(exchange, answer);
            }
            String method = METHODS.contains(exchange.getRequestMethod()) ? exchange.getRequestMethod() : "other";
            traffic.answered(routed.path, method, answer.status(), System.nanoTime() - began);
            LingeringClose.drain(exchange);
        } catch (IOException e) {
            LOG.debug("client {} disconnected: {}", exchange.getRemoteAddress(), e.getMessage());
        } catch (RuntimeException | LinkageError | OutOfMemoryError e) {
            LOG.error("{} {} failed", exchange.getRequestMethod(), exchange.getRequestURI(), e);
        }
    }

    /** Where a request was led. Confined to its thread. */
    private static final class Routed {
        private String path = "";
    }

    private HttpAnswer answerTo(HttpExchange exchange, Routed routed) {
        String method = exchange.getRequestMethod().toUpperCase(Locale.ROOT);
        URI uri = exchange.getRequestURI();
        try {
            // A prefix such as /console is ambiguous with a route, so the proxy must strip it.
            URI stripped = door.publicUrl().local(uri);
            boolean isStripped = !stripped.equals(uri) && !router.hasRoute(Target.of(uri).path());
            uri = isStripped ? stripped : uri;
            Map<String, String> headers = new HashMap<>();
            exchange.getRequestHeaders().forEach((name, values) -> headers.put(name.toLowerCase(Locale.ROOT), String.join(",", values)));
            Target target = Target.of(uri);
            sameOrigin.check(headers, isPageFile(method, target.path()));
            if (!METHODS.contains(method)) {
                throw new HttpError(405, "method " + method + " is not allowed");
            }
            if (isStripped && browses(method, headers) && door.publicUrl().lacksSlash(exchange.getRequestURI())) {
                return new HttpAnswer(303, Map.of("Location", exchange.getRequestURI().getRawPath() + "/"), new byte[0]);
            }
            headers.put(HttpCall.BASE_URL, door.publicUrl().orElse(directUrl(headers)));
            String right = method.equals("HEAD") ? "GET" : method;
            String host = exchange.getRemoteAddress().getAddress().getHostAddress();
            RouteMatch route = RouteMatch.of(router.route(target.path(), browses(method, headers)).orElse(null), right, target);
            // The route may be one that needs no authentication.
            if (route.resource() == null && !router.isComplete()) {
                throw new HttpError(503, "the node is still starting; /" + String.join("/", target.path()) + " is not available yet");
            }
            if (route.resource() == null && router.isStopping()) {
                throw new HttpError(503, "the node is stopping; ask another node, or retry after its restart");
            }
            if (exchange instanceof HttpsExchange encrypted && door.entrance().isNode(encrypted.getSSLSession())) {
                door.entrance().auditNodeRequest(route.permission(), right, target.path(), host);
            } else {
                headers.put(HttpCall.CLIENT, host);
                headers.remove(HttpCall.CALLER);
                door.entrance().authorize(route.permission(), right, target.path(), headers, host).ifPresent(caller -> headers.put(HttpCall.CALLER, caller));
                if (route.permission() == Permission.VIEW_DETAILS && headers.containsKey(HttpCall.CALLER)
                        && !door.entrance().allows(headers.get(HttpCall.CALLER), host, Permission.VIEW_CONFIGS, right, target.path())) {
                    headers.put(HttpCall.RESTRICTED, "true");
                }
                // Without authentication, only its own header tells a node from a client.
                if (headers.containsKey(HttpCall.CALLER) || !headers.containsKey("millrace-node")) {
                    headers.put(HttpCall.EXTERNAL, "true");
                }
            }
            HttpResource resource = route.resource();
            if (resource == null) {
                throw new HttpError(404, "no resource at /" + String.join("/", target.path()));
            }
            routed.path = Router.servedAt(resource, target.path());
            if (!route.isRouted()) {
                return resource.routes().unrouted(right, target.path());
            }
            long limit = route.maxBodyBytes(largestBody);
            if (contentLength(headers) > limit) {
                throw BoundedBody.tooLarge(limit);
            }
            ExchangeBody body = new ExchangeBody(exchange, limit);
            HttpCall call = new HttpCall(right, target.path(), target.query(), Map.copyOf(headers), body);
            HttpAnswer elsewhere = elsewhere(resource.duty(), uri, call);
            if (elsewhere != null) {
                return elsewhere;
            }
            try (BodyMemory.Account memory = BodyMemory.OF_NODE.open(route.permission() != Permission.NONE)) {
                if (route.body() != Body.FILE && resource.routes() != null) {
                    body.chargeTo(memory);
                }
                return resource.handle(call);
            }
        } catch (HttpError e) {
            if (e.status() == UNKNOWN && browses(method, Map.of("accept", String.valueOf(exchange.getRequestHeaders().getFirst("Accept"))))) {
                return new HttpAnswer(303, Map.of("Location", loginPage(uri), "Cache-Control", "no-store"), new byte[0]);
            }
            return error(e.status(), e.getMessage());
        } catch (Exception | LinkageError e) {
            LOG.error("{} {} failed", method, exchange.getRequestURI(), e);
            return error(500, e.getMessage() == null ? e.getClass().getSimpleName() : e.getMessage());
        }
    }

    private static boolean isPageFile(String method, List<String> path) {
        return method.equals("GET") && path.size() > 1 && path.getFirst().equals("console") && !path.get(1).equals("data");
    }

    private String directUrl(Map<String, String> headers) {
        String host = headers.get("host");
        return (door.encryption() == null ? "http://" : "https://")
                + (host == null ? ListenAddress.text(servers.getFirst().getAddress(), "localhost") : host);
    }

    /** Relative, since a proxy may have this node below a path of its own. */
    private static String loginPage(URI asked) {
        int depth = (int) asked.getRawPath().chars().filter(letter -> letter == '/').count() - 1;
        return "../".repeat(Math.max(0, depth)) + "console/login.html";
    }

    private static boolean browses(String method, Map<String, String> headers) {
        return (method.equals("GET") || method.equals("HEAD")) && headers.getOrDefault("accept", "").contains("text/html");
    }

    /** @return null if this node is to answer itself, as one that is alone always does */
    private HttpAnswer elsewhere(String duty, URI target, HttpCall call) throws InterruptedException {
        neighbours.isFromNode(call.headers());
        Cluster cluster = duty == null ? null : neighbours.cluster();
        return cluster == null ? null : new RequestForwarder(neighbours).forward(duty, cluster, target, call);
    }

    private static long contentLength(Map<String, String> headers) {
        try {
            return Long.parseLong(headers.getOrDefault("content-length", "0"));
        } catch (NumberFormatException e) {
            throw new HttpError(400, "Content-Length '" + headers.get("content-length") + "' is not a number");
        }
    }

    private static void answer(HttpExchange exchange, HttpAnswer answer) throws IOException {
        answer.headers().forEach((name, value) -> exchange.getResponseHeaders().set(name, value));
        // Browsers would ask by a window of their own, also for what the page does; it has one for that.
        if (answer.status() == UNKNOWN && !exchange.getRequestHeaders().containsKey("Sec-Fetch-Mode")) {
            exchange.getResponseHeaders().set("WWW-Authenticate", "Basic realm=\"Millrace\", charset=\"UTF-8\"");
        }
        if (answer.status() >= 400) {
            LingeringClose.prepare(exchange);
        }
        boolean bodiless = exchange.getRequestMethod().equals("HEAD") || answer.body().length == 0;
        exchange.sendResponseHeaders(answer.status(), bodiless ? -1 : answer.body().length);
        if (!bodiless) {
            exchange.getResponseBody().write(answer.body());
        }
    }

    /** Kafka Connect's shape of an error. */
    private static HttpAnswer error(int status, String message) {
        return HttpAnswer.json(status, "{\"error_code\":" + status + ",\"message\":\""
                + String.valueOf(JsonStringEncoder.getInstance().quoteAsString(String.valueOf(message))) + "\"}");
    }

    private static void setDefault(String property, String value) {
        if (System.getProperty(property) == null) {
            System.setProperty(property, value);
        }
    }
}
