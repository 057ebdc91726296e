package io.millrace.cli.security;

import io.millrace.api.text.TextFile;
import io.millrace.launcher.PrivateFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** The configuration directory for an additional node of a secured cluster. The operator copies it to that node. */
public final class NodeConfigDirectory {

    /** Settings that must be the same on all nodes, because clients may connect to any of them. */
    private static final List<String> CLUSTER_WIDE = List.of(
            "listen.protocol",
            "super.users",
            "authorizer.class.name",
            "allow.everyone.if.no.acl.found",
            "http.encrypt",
            "connections.max.reauth.ms",
            "sasl.",
            "sql.authentication",
            "cluster.ssl.names");

    private static final String SETTINGS = "millrace.properties";

    private NodeConfigDirectory() {}

    /** Returns whether the host is a loopback name or address. */
    public static boolean isLocal(String host) {
        return host.equalsIgnoreCase("localhost") || host.startsWith("127.") || host.equals("::1");
    }

    /**
     * Returns a node's listener settings. It binds to all interfaces, as its name may resolve differently on its host.
     *
     * @return addresses by setting name; empty for a loopback host
     */
    public static Map<String, String> addresses(String host) {
        Map<String, String> addresses = new LinkedHashMap<>();
        if (!isLocal(host)) {
            addresses.put("listen", "0.0.0.0:9092");
            addresses.put("advertised.listen", (host.indexOf(':') < 0 ? host : "[" + host + "]") + ":9092");
            addresses.put("cluster.listen", "0.0.0.0:9094");
            addresses.put("http.listen", "0.0.0.0:8083");
        }
        return addresses;
    }

    /**
     * Writes the directory. If this command wrote it before, only the certificate is replaced.
     *
     * @param ca the cluster's CA
     * @param sourceSettings the settings of the node that has the CA
     */
    public static void write(Path directory, String host, Certificates ca, Map<String, String> sourceSettings)
            throws IOException {
        Path settings = directory.resolve(SETTINGS);
        boolean exists = Files.exists(settings);
        if (exists && !TextFile.read(settings).properties().containsKey("ssl.certificate")) {
            throw new IOException(settings
                    + " already exists and was not written by this command; specify another directory with --out");
        }
        List<String> names = new ArrayList<>(List.of("localhost", "127.0.0.1", "::1"));
        names.add(host);
        ca.issueFor(directory.resolve("tls"), names);
        if (exists) {
            return;
        }
        Map<String, String> nodeSettings = new LinkedHashMap<>(addresses(host));
        sourceSettings.forEach((key, value) -> {
            if (CLUSTER_WIDE.stream().anyMatch(name -> name.endsWith(".") ? key.startsWith(name) : key.equals(name))) {
                nodeSettings.put(key, value);
            }
        });
        nodeSettings.put("ssl.certificate", "tls/node.crt");
        nodeSettings.put("ssl.key", "tls/node.key");
        PrivateFiles.write(
                settings,
                "# A node of a cluster with TLS and SASL authentication; written by 'millrace secure --node'.\n"
                        + nodeSettings.entrySet().stream()
                                .map(entry ->
                                        entry.getKey() + "=" + entry.getValue().replace("\\", "\\\\") + "\n")
                                .collect(Collectors.joining()));
    }
}
