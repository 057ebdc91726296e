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

@Command(name = "secure", sortOptions = false, mixinStandardHelpOptions = true, description = "Enable TLS and SASL authentication from the next start. Creates certificates "
        + "and the user admin, and prints the client settings. Also prepares additional nodes.")
final class Secure implements Callable<Integer> {

    private static final String SETTINGS = "millrace.properties";
    private static final String ADMIN = "admin";
    /** Relative to the configuration directory. */
    static final String CLIENT_FILE = "tls/admin.properties";

    @Option(names = "--data", paramLabel = "DIR", description = "Data directory of the node (default: $$MILLRACE_DATA, or data).")
    private Path data;

    @Option(names = "--etc", paramLabel = "DIR", description = "Configuration directory with millrace.properties (default: the distribution's etc).")
    private Path etc;

    @Option(names = "--host", paramLabel = "NAME", description = "Additional host name or IP address for the node's certificate. Repeatable.")
    private List<String> hosts = new ArrayList<>();

    @Option(names = "--renew", description = "Only issue a new node certificate, signed by the existing CA. A running node reloads it.")
    private boolean renew;

    @Option(names = "--node", paramLabel = "HOST", description = "The host name that other machines use for the node. The node then listens on all interfaces.")
    private String node;

    @Option(names = "--out", paramLabel = "DIR", description = "With --node: leave this node unchanged, and write the configuration directory for an additional node.")
    private Path out;

    @Spec
    private CommandSpec spec;

    private Map<String, String> addresses = Map.of();

    Secure() {
        // Picocli sets the rest.
    }

    /**
     * For {@code start --secure}.
     *
     * @param addresses the listener addresses from the command line, by setting name
     */
    Secure(Path data, Path etc, Map<String, String> addresses) {
        this.data = data;
        this.etc = etc;
        this.addresses = Map.copyOf(addresses);
    }

    private Path folder() {
        return (etc == null ? Distribution.home().resolve("etc") : etc).toAbsolutePath().normalize();
    }

    /** Returns whether the settings already enable SASL_SSL, whether or not this command wrote them. */
    boolean isDone() throws IOException {
        Path settings = folder().resolve(SETTINGS);
        Map<String, String> present = Files.exists(settings) ? TextFile.read(settings).properties() : Map.of();
        return present.getOrDefault("listen.protocol", "").equalsIgnoreCase("SASL_SSL") || present.getOrDefault("listeners", "").toUpperCase(Locale.ROOT).contains("SASL_SSL");
    }

    private int prepare(Certificates certificates) throws IOException {
        if (!Files.exists(certificates.authority()) || !isDone()) {
            throw new IOException("this node is not secured yet; run 'millrace secure --node NAME' first, with the host name that other nodes use for this machine");
        }
        Map<String, String> present = TextFile.read(folder().resolve(SETTINGS)).properties();
        NodeFolder.write(out, node, certificates, present);
        String told = present.getOrDefault("advertised.listen", present.getOrDefault("listen", "localhost:9092"));
        System.out.printf("""
                %s contains the configuration and private key for a node on %s. Copy the directory there and start the node with
                  millrace start --background --etc %s --join %s
                """, out, node, out.getFileName(), told);
        if (!NodeFolder.isLocal(node) && NodeFolder.isLocal(told.substring(0, Math.max(0, told.lastIndexOf(':'))))) {
            System.out.println("First make this node listen on an address that other machines can reach: see 'Several nodes' in docs/security.md");
        }
        return 0;
    }

    @Override
    public Integer call() throws IOException {
        Path folder = folder();
        Certificates certificates = new Certificates(folder.resolve("tls"));
        if (out != null && (node == null || renew)) {
            throw new ParameterException(spec.commandLine(), "--out prepares an additional node; it requires --node HOST and cannot be combined with --renew");
        }
        if (out != null) {
            return prepare(certificates);
        }
        if (renew) {
            if (!Files.exists(certificates.authority())) {
                throw new IOException("no CA certificate in " + certificates.folder() + "; run 'millrace secure' without --renew first");
            }
            certificates.make(names());
            System.out.println("new certificate in " + certificates.certificate() + "; a running node uses it for new connections");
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
            throw new IOException(settings + " already configures client connections (" + String.join(", ", taken) + "); remove these lines to start over. "
                    + "Use --renew for a new certificate, or 'millrace user add' for more users");
        }
        Path of = dataFolder();
        String password = Passwords.random();
        certificates.make(names());
        Path users = of.resolve("first-users.properties");
        PrivateFile.write(users, Passwords.credentials(ADMIN, password));
        // A node that runs as a service has its own OS user.
        PrivateFile.giveToOwnerOf(of, users);
        PrivateFile.giveToOwnerOf(of, certificates.key());
        Path client = folder.resolve(CLIENT_FILE);
        boolean isReached = wanted.containsKey("advertised.listen");
        String address = isReached ? wanted.get("advertised.listen") : told("listen", present, "localhost:9092");
        PrivateFile.write(client, javaClient(certificates, password));
        // Written last, so that the settings never take effect with files missing.
        String text = Files.exists(settings) ? TextFile.read(settings).content() : "";
        Files.writeString(settings, (text.isEmpty() || text.endsWith("\n") ? "" : "\n") + "\n# TLS and SASL authentication; written by 'millrace secure'.\n"
                + wanted.entrySet().stream().map(entry -> entry.getKey() + "=" + entry.getValue() + "\n").collect(Collectors.joining()),
                StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        tell(certificates, client, address, isReached ? node + ":8083" : told("http.listen", present, "localhost:8083"), password, of);
        return 0;
    }

    /**
     * Returns the node's data directory. In an installed package, the settings belong to the service, whose data is
     * unlikely to be in a new directory here.
     */
    private Path dataFolder() throws IOException {
        Path of = Target.folder(data);
        if (data == null && etc == null && !Files.exists(of) && Files.isSymbolicLink(folder())) {
            throw new IOException(folder().toRealPath() + " is the configuration of a service; specify its data directory, such as --data /var/lib/millrace, or another configuration directory with --etc");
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
            // A name that does not resolve is of no use in the certificate.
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
                From its next start, the node in %s requires TLS and SASL authentication.
                User %s has the password %s
                The only plain-text copy of the password is in %s.

                Java clients and Kafka's tools:
                  kafka-topics.sh --bootstrap-server %s --command-config %s --list
                kcat and other librdkafka clients:
                  kcat -b %s -X security.protocol=SASL_SSL -X sasl.mechanism=PLAIN -X sasl.username=%s -X sasl.password=%s -X ssl.ca.location=%s -L
                curl:
                  curl --cacert %s -u %s:%s https://%s/connectors

                The millrace command needs no password if it can read the node's data directory. Other machines need the CA certificate %s.
                """, node, ADMIN, password, client, address, client, address, ADMIN, password, certificates.authority(), certificates.authority(), ADMIN, password,
                http, certificates.authority());
    }
}
