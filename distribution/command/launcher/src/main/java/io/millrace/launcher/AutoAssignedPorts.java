package io.millrace.launcher;

import java.io.IOException;
import java.io.Reader;
import java.io.Writer;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;

/**
 * Ports that a node chose because other nodes on its host use the defaults. They are stored in the data directory, so
 * that the node keeps its addresses across restarts. Explicit settings take precedence.
 */
final class AutoAssignedPorts {

    private static final String FILE = "ports.properties";
    private static final Map<String, Integer> DEFAULT_PORTS = Map.of("listen", 9092, "http.listen", 8083);
    private static final int MAX_PORT = 65_535;

    private AutoAssignedPorts() {}

    /**
     * @param chooseIfAbsent whether to choose ports if none are stored
     * @return addresses by setting name; empty if the node has none
     */
    static Map<String, String> of(Path data, boolean chooseIfAbsent) throws StartFailure {
        Path file = data.resolve(FILE);
        try {
            if (Files.exists(file)) {
                Properties stored = new Properties();
                try (Reader reader = Files.newBufferedReader(file)) {
                    stored.load(reader);
                }
                Map<String, String> addresses = new TreeMap<>();
                stored.forEach((key, address) -> addresses.put(key.toString(), address.toString()));
                return addresses;
            }
            return chooseIfAbsent ? choose(file) : Map.of();
        } catch (IOException e) {
            throw new StartFailure(
                    file + " cannot be used: " + e.getMessage()
                            + "; make it readable, or set listen and http.listen explicitly",
                    e);
        }
    }

    private static Map<String, String> choose(Path file) throws IOException {
        Map<String, String> addresses = new TreeMap<>();
        Properties chosen = new Properties();
        for (Map.Entry<String, Integer> defaultPort : DEFAULT_PORTS.entrySet()) {
            int port = defaultPort.getValue();
            while (!isFree(port) && port < MAX_PORT) {
                port++;
            }
            addresses.put(defaultPort.getKey(), "localhost:" + port);
            chosen.setProperty(defaultPort.getKey(), "localhost:" + port);
        }
        Files.createDirectories(file.getParent());
        try (Writer writer = Files.newBufferedWriter(file)) {
            chosen.store(
                    writer,
                    "Chosen when this node joined a cluster on the same host. listen and http.listen in"
                            + " millrace.properties take precedence.");
        }
        return addresses;
    }

    private static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket()) {
            socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            return true;
        } catch (IOException e) {
            return false;
        }
    }
}
