package io.millrace.cli.security;

import io.millrace.api.text.TextFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** The settings of a further node of a closed cluster: a folder that is copied to its machine. */
public final class NodeFolder {

    /** What nodes of a cluster have to say alike, as clients may come to any of them. */
    private static final List<String> ALIKE = List.of("listen.protocol", "super.users", "authorizer.class.name", "allow.everyone.if.no.acl.found", "http.encrypt",
            "connections.max.reauth.ms", "sasl.", "cluster.ssl.names");
    private static final String SETTINGS = "millrace.properties";

    private NodeFolder() {
    }

    /** Whether a name leads to the machine itself, whichever that is. */
    public static boolean isLocal(String host) {
        return host.equalsIgnoreCase("localhost") || host.startsWith("127.") || host.equals("::1");
    }

    /**
     * Where a node listens that others reach by a name: at all addresses of its machine, as the name may lead to another one there.
     *
     * @return by configuration key; empty for a node that only its own machine reaches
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
     * Writes the folder, or into one that it wrote before: then only the certificate is new.
     *
     * @param authority of the cluster
     * @param known     settings of the node that has it
     */
    public static void write(Path folder, String host, Certificates authority, Map<String, String> known) throws IOException {
        Path settings = folder.resolve(SETTINGS);
        boolean isThere = Files.exists(settings);
        if (isThere && !TextFile.read(settings).properties().containsKey("ssl.certificate")) {
            throw new IOException(settings + " is there and was not written by this command; name another folder with --out");
        }
        List<String> names = new ArrayList<>(List.of("localhost", "127.0.0.1", "::1"));
        names.add(host);
        authority.makeFor(folder.resolve("tls"), names);
        if (isThere) {
            return;
        }
        Map<String, String> wanted = new LinkedHashMap<>(addresses(host));
        known.forEach((key, value) -> {
            if (ALIKE.stream().anyMatch(alike -> alike.endsWith(".") ? key.startsWith(alike) : key.equals(alike))) {
                wanted.put(key, value);
            }
        });
        wanted.put("ssl.certificate", "tls/node.crt");
        wanted.put("ssl.key", "tls/node.key");
        PrivateFile.write(settings, "# A node of a cluster whose clients log in over TLS; written by 'millrace secure --node'.\n"
                + wanted.entrySet().stream().map(entry -> entry.getKey() + "=" + entry.getValue().replace("\\", "\\\\") + "\n").collect(Collectors.joining()));
    }
}
