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
 * Ports that a node chose itself, since others on its machine have the usual ones. They are kept with its data, so that clients and other nodes find it again.
 * What the user sets comes before them.
 */
final class OwnPorts {

    private static final String FILE = "ports.properties";
    private static final Map<String, Integer> USUAL = Map.of("listen", 9092, "http.listen", 8083);
    private static final int LAST_PORT = 65_535;

    private OwnPorts() {
    }

    /**
     * @param chooses whether the node chooses some if it has none
     * @return addresses by configuration key; empty if it has none
     */
    static Map<String, String> of(Path data, boolean chooses) throws StartFailure {
        Path file = data.resolve(FILE);
        try {
            if (Files.exists(file)) {
                Properties known = new Properties();
                try (Reader reader = Files.newBufferedReader(file)) {
                    known.load(reader);
                }
                Map<String, String> addresses = new TreeMap<>();
                known.forEach((key, address) -> addresses.put(key.toString(), address.toString()));
                return addresses;
            }
            return chooses ? choose(file) : Map.of();
        } catch (IOException unusable) {
            throw new StartFailure(file + " cannot be used: " + unusable.getMessage() + "; make it readable, or set listen and http.listen yourself", unusable);
        }
    }

    private static Map<String, String> choose(Path file) throws IOException {
        Map<String, String> addresses = new TreeMap<>();
        Properties chosen = new Properties();
        for (Map.Entry<String, Integer> usual : USUAL.entrySet()) {
            int port = usual.getValue();
            while (!isFree(port) && port < LAST_PORT) {
                port++;
            }
            addresses.put(usual.getKey(), "localhost:" + port);
            chosen.setProperty(usual.getKey(), "localhost:" + port);
        }
        Files.createDirectories(file.getParent());
        try (Writer writer = Files.newBufferedWriter(file)) {
            chosen.store(writer, "Chosen when this node joined others on its machine. listen and http.listen in millrace.properties come before these.");
        }
        return addresses;
    }

    private static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket()) {
            socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            return true;
        } catch (IOException taken) {
            return false;
        }
    }
}
