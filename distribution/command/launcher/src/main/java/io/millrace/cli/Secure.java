package io.millrace.cli;

import io.millrace.api.text.TextFile;
import io.millrace.cli.security.Certificates;
import io.millrace.cli.security.NodeFolder;
import io.millrace.cli.security.Passwords;
import io.millrace.cli.security.PrivateFile;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

@Command(name = "secure", sortOptions = false, mixinStandardHelpOptions = true, description = "Have clients log in over TLS from the next start on: makes certificates "
        + "and the user admin, and says what clients need. Prepares further nodes, too.")
final class Secure implements Callable<Integer> {

    private static final String SETTINGS = "millrace.properties";
    private static final String ADMIN = "admin";
    /** In the folder of settings. */
    static final String CLIENT_FILE = "tls/admin.properties";

    @Option(names = "--data", paramLabel = "DIR", description = "Data folder of the node (default: $$MILLRACE_DATA, or data).")
    private Path data;

    @Option(names = "--etc", paramLabel = "DIR", description = "Folder of its millrace.properties (default: the distribution's etc).")
    private Path etc;

    @Option(names = "--host", paramLabel = "NAME", description = "A further name or address by which clients reach the node. Repeatable.")
    private List<String> hosts = new ArrayList<>();

    @Option(names = "--renew", description = "Only make a new certificate for the node, by the authority that clients trust. A running node takes it.")
    private boolean renew;

    @Option(names = "--node", paramLabel = "HOST", description = "The name by which other machines reach the node; it listens for them then.")
    private String node;

    @Option(names = "--out", paramLabel = "DIR", description = "With --node: leave this node as it is, and write a folder with all that a further one needs to join it.")
    private Path out;

    @Spec
    private CommandSpec spec;

    private Map<String, String> addresses = Map.of();

    Secure() {
        // Picocli sets the rest.
    }

    /** For {@code start --secure}. @param addresses where this start has the node listen, by configuration key, if it says so */
    Secure(Path data, Path etc, Map<String, String> addresses) {
        this.data = data;
        this.etc = etc;
        this.addresses = Map.copyOf(addresses);
    }

    private Path folder() {
        return (etc == null ? Distribution.home().resolve("etc") : etc).toAbsolutePath().normalize();
    }

    /** Whether clients of nodes with these settings log in over TLS already, by this command or otherwise. */
    boolean isDone() throws IOException {
        Path settings = folder().resolve(SETTINGS);
        Map<String, String> present = Files.exists(settings) ? TextFile.read(settings).properties() : Map.of();
        return present.getOrDefault("listen.protocol", "").equalsIgnoreCase("SASL_SSL") || present.getOrDefault("listeners", "").toUpperCase(Locale.ROOT).contains("SASL_SSL");
    }

    private int prepare(Certificates certificates) throws IOException {
        if (!Files.exists(certificates.authority()) || !isDone()) {
            throw new IOException("the clients of this node do not log in yet; run 'millrace secure --node NAME' first, with the name by which others reach this machine");
        }
        Map<String, String> present = TextFile.read(folder().resolve(SETTINGS)).properties();
        NodeFolder.write(out, node, certificates, present);
        String told = present.getOrDefault("advertised.listen", present.getOrDefault("listen", "localhost:9092"));
        System.out.printf("""
                %s has all that a node at %s needs, its private key included. Copy the folder there, and start the node with
                  millrace start --background --etc %s --join %s
                """, out, node, out.getFileName(), told);
        if (!NodeFolder.isLocal(node) && NodeFolder.isLocal(told.substring(0, Math.max(0, told.lastIndexOf(':'))))) {
            System.out.println("Before that, have this node listen for other machines: see 'Several nodes' in docs/security.md");
        }
        return 0;
    }

    @Override
    public Integer call() throws IOException {
        Path folder = folder();
        Certificates certificates = new Certificates(folder.resolve("tls"));
        if (out != null && (node == null || renew)) {
            throw new ParameterException(spec.commandLine(), "--out is for a further node: say with --node HOST by which name others reach that");
        }
        if (out != null) {
            return prepare(certificates);
        }
        if (renew) {
            if (!Files.exists(certificates.authority())) {
                throw new IOException("there is no authority in " + certificates.folder() + "; run 'millrace secure' without --renew first");
            }
            certificates.make(names());
            System.out.println("new certificate in " + certificates.certificate() + "; a running node gives it to clients that connect from now on");
            return 0;
        }
        Path settings = folder.resolve(SETTINGS);
        Map<String, String> present = Files.exists(settings) ? TextFile.read(settings).properties() : Map.of();
        Map<String, String> wanted = wanted();
        if (node != null) {
            NodeFolder.addresses(node).forEach((key, value) -> {
                if (!present.containsKey(key)) {
                    wanted.put(key, value);
                }
            });
        }
        List<String> taken = present.keySet().stream().filter(key -> wanted.containsKey(key) || key.equals("listeners")).toList();
        if (!taken.isEmpty()) {
            throw new IOException(settings + " says already how clients connect (" + String.join(", ", taken) + "); remove these lines to begin anew. "
                    + "For a new certificate there is --renew, for more users 'millrace user add'");
        }
        Path of = dataFolder();
        String password = Passwords.random();
        certificates.make(names());
        Path users = of.resolve("first-users.properties");
        PrivateFile.write(users, Passwords.credentials(ADMIN, password));
        // A service's node runs as another user.
        PrivateFile.giveToOwnerOf(of, users);
        PrivateFile.giveToOwnerOf(of, certificates.key());
        Path client = folder.resolve(CLIENT_FILE);
        boolean isReached = wanted.containsKey("advertised.listen");
        String address = isReached ? wanted.get("advertised.listen") : told("listen", present, "localhost:9092");
        PrivateFile.write(client, javaClient(certificates, password));
        // Last, so that nothing is in force that is not whole.
        String text = Files.exists(settings) ? TextFile.read(settings).content() : "";
        Files.writeString(settings, (text.isEmpty() || text.endsWith("\n") ? "" : "\n") + "\n# Clients log in over TLS; written by 'millrace secure'.\n"
                + wanted.entrySet().stream().map(entry -> entry.getKey() + "=" + entry.getValue() + "\n").collect(Collectors.joining()),
                StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        tell(certificates, client, address, isReached ? node + ":8083" : told("http.listen", present, "localhost:8083"), password, of);
        return 0;
    }

    /** Its data folder. An installed package has the settings of one node, which is hardly ever one that begins here. */
    private Path dataFolder() throws IOException {
        Path of = Target.folder(data);
        if (data == null && etc == null && !Files.exists(of) && Files.isSymbolicLink(folder())) {
            throw new IOException(folder().toRealPath() + " has the settings of a service; name its data folder, such as --data /var/lib/millrace, or other settings with --etc");
        }
        return of;
    }

    private String told(String key, Map<String, String> present, String usual) {
        return addresses.getOrDefault(key, present.getOrDefault(key, usual));
    }

    private static Map<String, String> wanted() {
        Map<String, String> wanted = new LinkedHashMap<>();
        wanted.put("listen.protocol", "SASL_SSL");
        wanted.put("ssl.certificate", "tls/node.crt");
        wanted.put("ssl.key", "tls/node.key");
        wanted.put("super.users", "User:" + ADMIN);
        wanted.put("http.encrypt", "true");
        return wanted;
    }

    private List<String> names() {
        List<String> names = new ArrayList<>(List.of("localhost", "127.0.0.1", "::1"));
        try {
            String name = InetAddress.getLocalHost().getHostName();
            if (name.matches("[A-Za-z0-9.-]+")) {
                names.add(name);
            }
        } catch (UnknownHostException _) {
            // Then nobody reaches it by that name.
        }
        names.addAll(hosts);
        if (node != null) {
            names.add(node);
        }
        return names;
    }

    private static String javaClient(Certificates certificates, String password) {
        return "security.protocol=SASL_SSL\n"
                + "sasl.mechanism=SCRAM-SHA-512\n"
                + "sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required username=\"" + ADMIN + "\" password=\"" + password + "\";\n"
                + "ssl.truststore.type=PEM\n"
                + "ssl.truststore.location=" + certificates.authority().toString().replace("\\", "\\\\") + "\n";
    }

    private static void tell(Certificates certificates, Path client, String address, String http, String password, Path node) {
        System.out.printf("""
                From the next start on, clients of the node on %s log in over TLS.
                User %s has the password %s
                It is not kept in readable form, except in %s, for you.

                Java clients and Kafka's tools:
                  kafka-topics.sh --bootstrap-server %s --command-config %s --list
                kcat and other clients on librdkafka:
                  kcat -b %s -X security.protocol=SASL_SSL -X sasl.mechanism=PLAIN -X sasl.username=%s -X sasl.password=%s -X ssl.ca.location=%s -L
                curl:
                  curl --cacert %s -u %s:%s https://%s/connectors

                This command line needs no password for a node whose data folder it can read. Other machines need the file %s.
                """, node, ADMIN, password, client, address, client, address, ADMIN, password, certificates.authority(), certificates.authority(), ADMIN, password,
                http, certificates.authority());
    }
}
