package io.millrace.kernel.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.Filter;
import com.sun.net.httpserver.HttpExchange;
import io.millrace.api.config.NodeConfig;
import io.millrace.kernel.http.HttpListener.Door;
import java.io.IOException;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.SSLParameters;
import org.osgi.framework.BundleContext;

/**
 * A second port that serves only the schema registry, for clients that are configured with a registry's usual port. It
 * has the same TLS and authentication as the main port.
 */
public final class SchemasListener {

    public static final String KEY = "schemas.listen";

    private static final Pattern REGISTRY_PATH =
            Pattern.compile("/+(subjects|schemas|compatibility|config|mode|contexts|dek-registry|v1)(/.*)?");

    private SchemasListener() {}

    /**
     * @param door the security settings of the main port
     * @param isAuthenticated whether clients must authenticate
     * @throws IOException if the address cannot be bound, or would be open to the network by accident
     */
    public static HttpListener open(BundleContext context, NodeConfig config, Door door, boolean isAuthenticated)
            throws IOException {
        String listen = config.get(KEY);
        if (!isAuthenticated
                && !allowsAnonymous(config)
                && AnonymousAccessCheck.isRemotelyReachable(
                        ListenAddress.parse(KEY, listen).socketAddresses())) {
            throw new IOException(KEY + "=" + listen
                    + " lets other machines change schemas without authentication; require authentication, use a"
                    + " loopback address, or set allow.anonymous=true if the network is trusted");
        }
        try {
            return HttpListener.open(
                    context,
                    listen,
                    config.getLong("http.body.max.bytes"),
                    new Door(door.entrance(), door.encryption(), PublicUrl.NONE, new Policy(door.policy())));
        } catch (IOException | IllegalArgumentException e) {
            throw new IOException(e.getMessage().replace("http.listen", KEY), e);
        }
    }

    private static boolean allowsAnonymous(NodeConfig config) {
        return Stream.of("allow.anonymous", "insecure.allow")
                .anyMatch(key -> config.givenKeys().contains(key) && config.getBoolean(key));
    }

    private record Policy(ListenerPolicy main) implements ListenerPolicy {

        @Override
        public List<Filter> filters() {
            return Stream.concat(Stream.of(new RegistryOnly()), main.filters().stream())
                    .toList();
        }

        @Override
        public void configure(SSLParameters parameters) {
            main.configure(parameters);
        }
    }

    private static final class RegistryOnly extends Filter {

        @Override
        public String description() {
            return "only the schema registry";
        }

        @Override
        public void doFilter(HttpExchange exchange, Chain chain) throws IOException {
            String path = String.valueOf(exchange.getRequestURI().getRawPath());
            if (REGISTRY_PATH.matcher(path).matches()) {
                chain.doFilter(exchange);
                return;
            }
            // Health checks request "/", where a registry returns an empty object.
            boolean isRoot = path.equals("/");
            byte[] body = (isRoot
                            ? "{}"
                            : "{\"error_code\":404,\"message\":\"this port serves only the schema registry\"}")
                    .getBytes(UTF_8);
            boolean isHead = exchange.getRequestMethod().equals("HEAD");
            try (exchange) {
                exchange.getResponseHeaders().set("Content-Type", "application/json");
                LingeringClose.prepare(exchange);
                exchange.sendResponseHeaders(isRoot ? 200 : 404, isHead ? -1 : body.length);
                if (!isHead) {
                    exchange.getResponseBody().write(body);
                }
                LingeringClose.drain(exchange);
            }
        }
    }
}
