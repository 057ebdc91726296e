package io.millrace.remote;

import io.millrace.api.config.NodeConfig;
import io.millrace.api.plugin.PluginManager;
import io.millrace.remote.group.Identity;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceReference;

/** Determines the identity that this node advertises to the group. */
final class LocalIdentity {

    private static final String FILE = "member.id";
    private static final String HTTPS = "https://";
    /** A property of the kernel's services. */
    private static final String HTTP_ADDRESS = "millrace.http.address";

    private LocalIdentity() {}

    static Identity of(BundleContext context, NodeConfig config) {
        String hostName = hostName();
        ServiceReference<PluginManager> kernel = context.getServiceReference(PluginManager.class);
        String http = kernel == null ? config.get("http.listen") : String.valueOf(kernel.getProperty(HTTP_ADDRESS));
        if (http.startsWith(HTTPS)) {
            // Use the configured host name, which is the one in the certificate.
            String listen = config.get("http.listen");
            http = listen.substring(0, listen.lastIndexOf(':')) + http.substring(http.lastIndexOf(':'));
        }
        String advertisedHost = config.get("rest.advertised.host.name");
        String host = http.substring(0, http.lastIndexOf(':')).replaceAll("[\\[\\]]", "");
        if (!advertisedHost.isEmpty() || host.isEmpty() || host.equals("0.0.0.0") || host.matches("[0:]+")) {
            http = (advertisedHost.isEmpty() ? hostName : advertisedHost) + http.substring(http.lastIndexOf(':'));
        }
        if (!config.get("rest.advertised.port").isEmpty()) {
            http = http.substring(0, http.lastIndexOf(':') + 1) + config.get("rest.advertised.port");
        }
        return new Identity("millrace-" + loadOrCreateId(config.data().resolve(FILE)), http, hostName);
    }

    private static String hostName() {
        try {
            return InetAddress.getLocalHost().getHostName();
        } catch (UnknownHostException e) {
            return "localhost";
        }
    }

    /** Only this process uses the data directory, so any other member with this id is a dead process. */
    private static String loadOrCreateId(Path file) {
        try {
            if (Files.exists(file)) {
                return Files.readString(file).strip();
            }
            String id = UUID.randomUUID().toString();
            Files.writeString(file, id + "\n");
            return id;
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read or write " + file + ": " + e.getMessage(), e);
        }
    }
}
