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

/** What this node tells others of itself. */
final class OwnIdentity {

    private static final String FILE = "member.id";
    private static final String HTTPS = "https://";
    /** Property of the kernel's services. */
    private static final String HTTP_ADDRESS = "millrace.http.address";

    private OwnIdentity() {}

    static Identity of(BundleContext context, NodeConfig config) {
        String machine = machine();
        ServiceReference<PluginManager> kernel = context.getServiceReference(PluginManager.class);
        String http = kernel == null ? config.get("http.listen") : String.valueOf(kernel.getProperty(HTTP_ADDRESS));
        if (http.startsWith(HTTPS)) {
            // By the configured name, which is the one in the certificate.
            String listen = config.get("http.listen");
            http = listen.substring(0, listen.lastIndexOf(':')) + http.substring(http.lastIndexOf(':'));
        }
        String told = config.get("rest.advertised.host.name");
        String host = http.substring(0, http.lastIndexOf(':')).replaceAll("[\\[\\]]", "");
        if (!told.isEmpty() || host.isEmpty() || host.equals("0.0.0.0") || host.matches("[0:]+")) {
            http = (told.isEmpty() ? machine : told) + http.substring(http.lastIndexOf(':'));
        }
        if (!config.get("rest.advertised.port").isEmpty()) {
            http = http.substring(0, http.lastIndexOf(':') + 1) + config.get("rest.advertised.port");
        }
        return new Identity("millrace-" + id(config.data().resolve(FILE)), http, machine);
    }

    private static String machine() {
        try {
            return InetAddress.getLocalHost().getHostName();
        } catch (UnknownHostException unnamed) {
            return "localhost";
        }
    }

    /** The data folder is this process's alone, so whoever else has the id has ended. */
    private static String id(Path file) {
        try {
            if (Files.exists(file)) {
                return Files.readString(file).strip();
            }
            String id = UUID.randomUUID().toString();
            Files.writeString(file, id + "\n");
            return id;
        } catch (IOException e) {
            throw new UncheckedIOException(file + " cannot be used: " + e.getMessage(), e);
        }
    }
}
