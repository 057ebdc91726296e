package io.millrace.cli;

import io.millrace.api.text.LineReader;
import io.millrace.api.text.TextFile;
import io.millrace.cli.security.Certificates;
import io.millrace.cli.security.NodeConfigDirectory;
import io.millrace.cli.security.Passwords;
import io.millrace.launcher.PrivateFiles;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.charset.Charset;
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

@Command(
        name = "secure",
        sortOptions = false,
        mixinStandardHelpOptions = true,
        description = "Enable TLS and SASL authentication from the next start. Creates certificates "
                + "and the user admin, and prints the client settings. Also prepares additional nodes.")
final class Secure implements Callable<Integer> {

    private static final String SETTINGS = "millrace.properties";
    private static final String ADMIN = "admin";
    /** Relative to the configuration directory. */
    static final String CLIENT_FILE = "tls/admin.properties";

    @Option(
            names = "--data",
            paramLabel = "DIR",
            description = "Data directory of the node (default: $$MILLRACE_DATA, or data).")
    private Path data;

    @Option(
            names = "--etc",
            paramLabel = "DIR",
            description = "Configuration directory with millrace.properties (default: the distribution's etc).")
    private Path etc;

    @Option(
            names = "--host",
            paramLabel = "NAME",
            description = "Additional host name or IP address for the node's certificate. Repeatable.")
    private List<String> hosts = new ArrayList<>();

    @Option(
            names = "--renew",
            description = "Only issue a new node certificate, signed by the existing CA. A running node reloads it.")
    private boolean renew;

    @Option(
            names = "--node",
            paramLabel = "HOST",
            description =
                    "The host name that other machines use for the node. The node then listens on all interfaces.")
    private String node;

    @Option(
            names = "--out",
            paramLabel = "DIR",
            description =
                    "With --node: leave this node unchanged, and write the configuration directory for an additional"
                            + " node.")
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

    private Path configDirectory() {
        return (etc == null ? Distribution.home().resolve("etc") : etc)
                .toAbsolutePath()
                .normalize();
    }

    /** Returns whether the settings already enable SASL_SSL, whether or not this command wrote them. */
    boolean isSecured() throws IOException {
        Path settings = configDirectory().resolve(SETTINGS);
        Map<String, String> existing =
                Files.exists(settings) ? TextFile.read(settings).properties() : Map.of();
        return existing.getOrDefault("listen.protocol", "").equalsIgnoreCase("SASL_SSL")
                || existing.getOrDefault("listeners", "")
                        .toUpperCase(Locale.ROOT)
                        .contains("SASL_SSL");
    }

    private int prepareAdditionalNode(Certificates certificates) throws IOException {
        if (!Files.exists(certificates.caCertificate()) || !isSecured()) {
            throw new IOException(
                    "this node is not secured yet; run 'millrace secure --node NAME' first, with the host name that"
                            + " other nodes use for this machine");
        }
        Map<String, String> existing =
                TextFile.read(configDirectory().resolve(SETTINGS)).properties();
        NodeConfigDirectory.write(out, node, certificates, existing);
        String joinAddress =
                existing.getOrDefault("advertised.listen", existing.getOrDefault("listen", "localhost:9092"));
        System.out.printf("""
            %s contains the configuration and private key for a node on %s. Copy the directory there and start the node with
              millrace start --background --etc %s --join %s
            """, out, node, out.getFileName(), joinAddress);
        if (!NodeConfigDirectory.isLocal(node)
                && NodeConfigDirectory.isLocal(joinAddress.substring(0, Math.max(0, joinAddress.lastIndexOf(':'))))) {
            System.out.println(
                    "First make this node listen on an address that other machines can reach: see 'Several nodes' in"
                            + " docs/operate/security.md");
        }
        return 0;
    }

    @Override
    public Integer call() throws IOException {
        Path directory = configDirectory();
        Certificates certificates = new Certificates(directory.resolve("tls"));
        if (out != null && (node == null || renew)) {
            throw new ParameterException(
                    spec.commandLine(),
                    "--out prepares an additional node; it requires --node HOST and cannot be combined with --renew");
        }
        if (out != null) {
            return prepareAdditionalNode(certificates);
        }
        if (renew) {
            if (!Files.exists(certificates.caCertificate())) {
                throw new IOException("no CA certificate in " + certificates.directory()
                        + "; run 'millrace secure' without --renew first");
            }
            certificates.issue(certificateNames());
            System.out.println("new certificate in " + certificates.certificate()
                    + "; a running node uses it for new connections");
            return 0;
        }
        Path settings = directory.resolve(SETTINGS);
        Map<String, String> existing =
                Files.exists(settings) ? TextFile.read(settings).properties() : Map.of();
        Map<String, String> additions = securitySettings();
        if (!existing.containsKey("sql.authentication")) {
            additions.put("sql.authentication", "auto");
        }
        if (node != null) {
            NodeConfigDirectory.addresses(node).forEach((key, value) -> {
                if (!existing.containsKey(key)) {
                    additions.put(key, value);
                }
            });
        }
        List<String> conflicts = existing.keySet().stream()
                .filter(key -> additions.containsKey(key) || key.equals("listeners"))
                .toList();
        if (!conflicts.isEmpty()) {
            throw new IOException(settings + " already configures client connections (" + String.join(", ", conflicts)
                    + "); remove these lines to start over. "
                    + "Use --renew for a new certificate, or 'millrace user add' for more users");
        }
        Path dataDirectory = dataDirectory();
        String password = Passwords.random();
        certificates.issue(certificateNames());
        Path users = PrivateFiles.createDirectory(dataDirectory).resolve("first-users.properties");
        PrivateFiles.write(users, Passwords.credentials(ADMIN, password));
        // A node that runs as a service has its own OS user.
        PrivateFiles.copyOwner(dataDirectory, users);
        PrivateFiles.copyOwner(dataDirectory, certificates.key());
        Path client = directory.resolve(CLIENT_FILE);
        boolean isAdvertised = additions.containsKey("advertised.listen");
        String address =
                isAdvertised ? additions.get("advertised.listen") : address("listen", existing, "localhost:9092");
        PrivateFiles.write(client, clientProperties(certificates, password));
        // Written last, so that the settings never take effect with files missing.
        String text = Files.exists(settings) ? TextFile.read(settings).content() : "";
        Files.writeString(
                settings,
                (text.isEmpty() || text.endsWith("\n") ? "" : "\n")
                        + "\n# TLS and SASL authentication; written by 'millrace secure'.\n"
                        + additions.entrySet().stream()
                                .map(entry -> entry.getKey() + "=" + entry.getValue() + "\n")
                                .collect(Collectors.joining()),
                charset(settings),
                StandardOpenOption.CREATE,
                StandardOpenOption.APPEND);
        printInstructions(
                certificates,
                client,
                address,
                isAdvertised ? node + ":8083" : address("http.listen", existing, "localhost:8083"),
                password,
                dataDirectory);
        return 0;
    }

    /**
     * Returns the node's data directory. In an installed package, the settings belong to the service, whose data is
     * unlikely to be in a new directory here.
     */
    private Path dataDirectory() throws IOException {
        Path dataDirectory = Target.folder(data);
        if (data == null && etc == null && !Files.exists(dataDirectory) && Files.isSymbolicLink(configDirectory())) {
            throw new IOException(configDirectory().toRealPath()
                    + " is the configuration of a service; specify its data directory, such as --data"
                    + " /var/lib/millrace, or another configuration directory with --etc");
        }
        return dataDirectory;
    }

    private static Charset charset(Path file) throws IOException {
        try (InputStream input = Files.exists(file) ? Files.newInputStream(file) : InputStream.nullInputStream()) {
            return new LineReader(input).charset();
        }
    }

    private String address(String key, Map<String, String> existing, String defaultValue) {
        return addresses.getOrDefault(key, existing.getOrDefault(key, defaultValue));
    }

    private static Map<String, String> securitySettings() {
        Map<String, String> additions = new LinkedHashMap<>();
        additions.put("listen.protocol", "SASL_SSL");
        additions.put("ssl.certificate", "tls/node.crt");
        additions.put("ssl.key", "tls/node.key");
        additions.put("super.users", "User:" + ADMIN);
        additions.put("http.encrypt", "true");
        return additions;
    }

    private List<String> certificateNames() {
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

    private static String clientProperties(Certificates certificates, String password) {
        return "security.protocol=SASL_SSL\n"
                + "sasl.mechanism=SCRAM-SHA-512\n"
                + "sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required username=\""
                + ADMIN + "\" password=\"" + password + "\";\n"
                + "ssl.truststore.type=PEM\n"
                + "ssl.truststore.location="
                + certificates.caCertificate().toString().replace("\\", "\\\\") + "\n";
    }

    private static void printInstructions(
            Certificates certificates, Path client, String address, String http, String password, Path node) {
        System.out.printf(
                """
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
                """,
                node,
                ADMIN,
                password,
                client,
                address,
                client,
                address,
                ADMIN,
                password,
                certificates.caCertificate(),
                certificates.caCertificate(),
                ADMIN,
                password,
                http,
                certificates.caCertificate());
    }
}
