package io.millrace.sql.endpoint;

import io.millrace.api.broker.Access;
import io.millrace.api.config.NodeConfig;
import io.millrace.api.http.HttpResource;
import io.millrace.sql.catalog.Backend;
import io.millrace.sql.exec.MemoryPool;
import io.millrace.sql.rest.SqlResource;
import io.millrace.sql.session.Sessions;
import io.millrace.sql.session.SqlLimits;
import io.millrace.sql.wire.Authenticator;
import io.millrace.sql.wire.SqlServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.ServiceReference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The ways in which clients reach SQL. Parser, functions and backend are loaded with the first statement. */
public final class SqlEndpoints implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(SqlEndpoints.class);
    private static final String LISTEN = "sql.listen";
    private static final String AUTHENTICATION = "sql.authentication";
    private static final String MEMORY = "sql.query.memory.bytes";
    /** The service property from which the launcher and the node's status take the address. */
    private static final String ADDRESS = "millrace.sql.address";

    private final SqlResource resource;
    /** Null if the node does not listen. */
    private final SqlServer server;

    /** @throws IOException if {@code sql.listen} was given and cannot be used */
    public SqlEndpoints(BundleContext context, Backend.Factory backends) throws IOException {
        NodeConfig config = NodeConfig.of(context);
        ServiceReference<Access> reference = context.getServiceReference(Access.class);
        Authenticator authenticator = reference == null
                ? Authenticator.NONE
                : Authenticator.of(context.getService(reference), method(config));
        long memory = Math.min(
                positive(config, MEMORY),
                config.givenKeys().contains(MEMORY)
                        ? Long.MAX_VALUE
                        : Runtime.getRuntime().maxMemory() / 4);
        SqlLimits limits = new SqlLimits(
                (int) positive(config, "sql.max.connections"),
                (int) positive(config, "sql.max.statement.bytes"),
                new MemoryPool(memory),
                Runtime.getRuntime().availableProcessors()
                        * Math.min(100, positive(config, "sql.query.cpu.percent"))
                        / 100.0,
                new SqlLimits.PerUser(
                        (int) limit(config, "sql.max.connections.per.user"),
                        limit(config, "sql.query.memory.per.user.bytes")),
                new SqlLimits.Timeouts(
                        limit(config, "sql.statement.timeout.ms"),
                        limit(config, "sql.idle.session.timeout.ms"),
                        limit(config, "sql.idle.in.transaction.timeout.ms")));
        Sessions sessions = new Sessions(backends, limits);
        boolean given = config.givenKeys().contains(LISTEN);
        // Without a broker there are no users, and an open port could bypass the authentication of the REST API.
        server = reference == null && !given ? null : listen(config.get(LISTEN), given, authenticator, sessions);
        resource = new SqlResource(sessions, authenticator::credentialVersion);
        Map<String, String> properties =
                server == null ? Map.of() : Map.of(ADDRESS, address(config.get(LISTEN), server));
        context.registerService(HttpResource.class, resource, FrameworkUtil.asDictionary(properties));
    }

    private static String address(String configured, SqlServer server) {
        return configured.substring(0, configured.lastIndexOf(':') + 1) + server.port();
    }

    private static long positive(NodeConfig config, String key) {
        if (config.getLong(key) < 1) {
            throw new IllegalArgumentException(key + "=" + config.get(key) + " must be positive");
        }
        return config.getLong(key);
    }

    private static long limit(NodeConfig config, String key) {
        if (config.getLong(key) < 0) {
            throw new IllegalArgumentException(key + "=" + config.get(key) + " must be positive, or 0 for no limit");
        }
        return config.getLong(key);
    }

    private static Authenticator.Method method(NodeConfig config) {
        return switch (config.get(AUTHENTICATION)) {
            case "auto" -> Authenticator.Method.AUTO;
            case "password" -> Authenticator.Method.PASSWORD;
            case "scram-sha-256" -> Authenticator.Method.SCRAM_SHA_256;
            default ->
                throw new IllegalArgumentException(
                        AUTHENTICATION + "=" + config.get(AUTHENTICATION) + " must be auto, password or scram-sha-256");
        };
    }

    /** Returns null if the value is empty, or if it is the default and its port is taken. */
    static SqlServer listen(String value, boolean given, Authenticator authenticator, Sessions sessions)
            throws IOException {
        if (value.isEmpty()) {
            return null;
        }
        Matcher parts = Pattern.compile("\\[?([^\\[\\]]*)]?:(\\d{1,5})").matcher(value);
        if (!parts.matches() || Integer.parseInt(parts.group(2)) > 65_535) {
            throw new IOException(LISTEN + "=" + value + " is not host:port, such as 127.0.0.1:6875");
        }
        InetSocketAddress address = new InetSocketAddress(
                parts.group(1).isEmpty() ? "0.0.0.0" : parts.group(1), Integer.parseInt(parts.group(2)));
        if (address.isUnresolved()) {
            throw new IOException(LISTEN + "=" + value + " names an unknown host");
        }
        if (!address.getAddress().isLoopbackAddress() && !authenticator.isRequired()) {
            throw new IOException(LISTEN + "=" + value
                    + " would let other machines read all topics without authentication; run 'millrace"
                    + " secure', or use a loopback address");
        }
        try {
            SqlServer started = SqlServer.start(address, authenticator, sessions);
            LOG.info("SQL for PostgreSQL clients at {}", address(value, started));
            return started;
        } catch (IOException e) {
            if (given) {
                throw new IOException(
                        LISTEN + "=" + value + " cannot be bound: " + e.getMessage() + "; choose another address", e);
            }
            LOG.info(
                    "PostgreSQL clients cannot connect to this node, because {} is taken; set {} to another address."
                            + " 'millrace sql' works anyway",
                    value,
                    LISTEN);
            return null;
        }
    }

    @Override
    public void close() throws IOException {
        resource.close();
        if (server != null) {
            server.close();
        }
    }
}
