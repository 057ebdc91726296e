package io.millrace.kernel.http;

import com.sun.net.httpserver.Filter;
import io.millrace.api.cluster.Cluster;
import io.millrace.api.cluster.ClusterNode;
import io.millrace.api.config.NodeConfig;
import io.millrace.api.http.HttpError;
import io.millrace.kernel.access.RestAuthorizer;
import io.millrace.kernel.http.HttpListener.Door;
import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import org.osgi.framework.BundleContext;
import org.osgi.framework.wiring.BundleWiring;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The REST settings of a Kafka Connect worker, for a node without a broker: HTTPS, the JAAS login, extra listeners
 * and response headers. A setting that cannot be honoured fails the start.
 */
public final class WorkerRest implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(WorkerRest.class);
    private static final String HTTPS = "https://";
    private static final String TLS_PREFIX = "listeners.https.";
    private static final String ADMIN_LISTENERS = "admin.listeners";
    private static final String EXTENSIONS = "rest.extension.classes";
    private static final String KAFKA_BUNDLE = "io.millrace.kafka.api";

    private final BundleContext context;
    private final Map<String, String> settings;
    private final ResponseHeaders responseHeaders;
    private final PublicUrl publicUrl;
    private final NodeTokens tokens = new NodeTokens();
    private final List<HttpListener> listeners = new ArrayList<>();
    /** Null if none is required. */
    private final WorkerFilter.Login login;
    /** The TLS settings of {@code http.listen}; null for plain HTTP. */
    private final WorkerTls tls;

    private WorkerRest(BundleContext context, Map<String, String> settings, Path run) throws IOException {
        this.context = context;
        this.settings = settings;
        this.publicUrl = PublicUrl.parse(settings.getOrDefault(PublicUrl.KEY, ""));
        this.responseHeaders = new ResponseHeaders(settings.getOrDefault(ResponseHeaders.KEY, ""));
        this.tls = Boolean.parseBoolean(settings.get("http.encrypt")) ? WorkerTls.of(settings, TLS_PREFIX) : null;
        Path secret = run.resolve("rest.secret");
        Files.deleteIfExists(secret);
        for (String extension : list(EXTENSIONS)) {
            if (!extension.equals(JaasLogin.EXTENSION)) {
                throw new IOException(EXTENSIONS + ": " + extension + " is not supported, and the REST API would"
                        + " run without its protection; use " + JaasLogin.EXTENSION + " with a JAAS login module,"
                        + " or put a proxy in front and remove the setting");
            }
        }
        this.login = list(EXTENSIONS).isEmpty()
                ? null
                : new WorkerFilter.Login(JaasLogin.installed(kafkaClassLoader()), writeSecret(secret));
    }

    /** @return null if the configuration has none of these settings */
    public static WorkerRest of(BundleContext context, NodeConfig config) throws IOException {
        Map<String, String> settings = new HashMap<>();
        config.givenKeys().forEach(key -> settings.put(key, config.get(key)));
        boolean isNeeded = config.getBoolean("http.encrypt")
                || Stream.of(
                                EXTENSIONS,
                                ADMIN_LISTENERS,
                                ResponseHeaders.KEY,
                                "rest.listeners",
                                "topic.tracking.allow.reset")
                        .anyMatch(settings::containsKey);
        return isNeeded ? new WorkerRest(context, settings, config.data().resolve("run")) : null;
    }

    /** Returns the security settings of the {@code http.listen} listener. */
    public Door door() {
        return door(tls, false);
    }

    /** Whether clients of that listener need a password or a certificate. */
    public boolean authenticates() {
        return login != null || tls != null && tls.requiresCertificate();
    }

    /** Opens {@code rest.listeners} and {@code admin.listeners}. */
    public void openExtraListeners(long maxBodyBytes) throws IOException {
        if (login != null && tls == null) {
            LOG.warn("REST clients send their passwords unencrypted; use an https:// listener");
        }
        for (String key : List.of("rest.listeners", ADMIN_LISTENERS)) {
            boolean isAdmin = key.equals(ADMIN_LISTENERS);
            for (String url : list(key)) {
                if (!url.matches("https?://.*:\\d+")) {
                    throw new IOException(key + ": " + url + " is not http://HOST:PORT or https://HOST:PORT");
                }
                WorkerTls listenerTls =
                        url.startsWith(HTTPS) ? WorkerTls.of(settings, (isAdmin ? "admin." : "") + TLS_PREFIX) : null;
                String address = url.substring(url.indexOf("://") + "://".length());
                listeners.add(HttpListener.open(context, address, maxBodyBytes, door(listenerTls, isAdmin)));
                LOG.info("{} also at {}", isAdmin ? "/admin" : "REST interface", url);
            }
        }
    }

    private Door door(WorkerTls encryption, boolean isAdmin) {
        Filter filter = new WorkerFilter(
                login,
                responseHeaders,
                uri -> {
                    restrict(Target.of(publicUrl.local(uri)).path(), isAdmin);
                    // A path that is a route as it stands keeps its prefix.
                    if (!isAdmin) {
                        restrict(Target.of(uri).path(), false);
                    }
                },
                new PeerNodes(context)::cluster);
        return new Door(
                RestAuthorizer.UNSECURED,
                encryption == null ? null : encryption.server(),
                publicUrl,
                new Policy(filter, encryption, tls, tokens));
    }

    private void restrict(List<String> path, boolean isAdminListener) {
        boolean isAdminPath = !path.isEmpty() && path.getFirst().equals("admin");
        if (settings.containsKey(ADMIN_LISTENERS) && isAdminPath != isAdminListener) {
            throw new HttpError(
                    404, "this listener does not serve /" + String.join("/", path) + "; see " + ADMIN_LISTENERS);
        }
        if ("false".equals(settings.get("topic.tracking.allow.reset"))
                && path.size() == 4
                && path.getFirst().equals("connectors")
                && path.subList(2, 4).equals(List.of("topics", "reset"))) {
            throw new HttpError(403, "Topic tracking reset is disabled.");
        }
    }

    /** This class loader also sees the worker's own classes, which the launcher attaches to the Kafka bundle. */
    private ClassLoader kafkaClassLoader() throws IOException {
        return Stream.of(context.getBundles())
                .filter(bundle -> KAFKA_BUNDLE.equals(bundle.getSymbolicName()))
                .findFirst()
                .orElseThrow(() -> new IOException("the bundle " + KAFKA_BUNDLE + " is missing"))
                .adapt(BundleWiring.class)
                .getClassLoader();
    }

    private static String writeSecret(Path file) throws IOException {
        Files.createDirectories(file.getParent());
        if (FileSystems.getDefault().supportedFileAttributeViews().contains("posix")) {
            Files.createFile(file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        }
        String secret = NodeTokens.random();
        Files.writeString(file, secret);
        return secret;
    }

    private List<String> list(String key) {
        return Stream.of(settings.getOrDefault(key, "").split(","))
                .map(String::strip)
                .filter(item -> !item.isEmpty())
                .toList();
    }

    @Override
    public void close() {
        listeners.forEach(HttpListener::close);
    }

    /**
     * @param tls     the TLS settings of this listener; null for plain HTTP
     * @param nodeTls the TLS settings of {@code http.listen}, the listener for node-to-node requests
     */
    private record Policy(Filter filter, WorkerTls tls, WorkerTls nodeTls, NodeTokens tokens)
            implements ListenerPolicy {

        @Override
        public List<Filter> filters() {
            return List.of(filter);
        }

        @Override
        public void configure(SSLParameters parameters) {
            tls.configure(parameters);
        }

        @Override
        public SSLContext nodeClient(SSLContext defaultContext) {
            return nodeTls == null ? defaultContext : nodeTls.client();
        }

        /** The advertised host name, which is the one in the node's certificate. */
        @Override
        public String nodeAddress(ClusterNode node, String published) {
            return published.startsWith(HTTPS) ? HTTPS + node.address() : published;
        }

        @Override
        public Map<String, String> nodeHeaders(Cluster cluster, int self) throws IOException {
            return Map.of(NodeTokens.HEADER, tokens.localToken(cluster, self));
        }
    }
}
