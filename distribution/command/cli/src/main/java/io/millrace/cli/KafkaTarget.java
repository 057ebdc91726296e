package io.millrace.cli;

import io.millrace.api.text.TextFile;
import io.millrace.launcher.Instance;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.CommonClientConfigs;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.KafkaException;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The Kafka cluster that a command connects to: that of a running node, or any cluster given by its address. */
final class KafkaTarget {

    static final String CLIENT_ID = "millrace-cli";
    private static final int DEFAULT_PORT = 9092;
    private static final String LOCALHOST = "localhost";
    private static final String REQUEST_TIMEOUT_MS = "15000";
    private static final String PROTOCOL = CommonClientConfigs.SECURITY_PROTOCOL_CONFIG;
    private static final String SERVERS = CommonClientConfigs.BOOTSTRAP_SERVERS_CONFIG;

    @Mixin
    private RestTarget node;

    @Option(
            names = {"-b", "--bootstrap", "--bootstrap-server", "--broker-list"},
            paramLabel = "HOST:PORT",
            description = "Connect to any Kafka cluster instead: a comma-separated list of brokers.")
    private String bootstrap;

    @Option(
            names = {"--client-config", "--command-config", "--consumer.config", "--producer.config"},
            paramLabel = "FILE",
            defaultValue = "${env:MILLRACE_CLIENT_CONFIG}",
            description = "Properties file with Kafka client settings, such as for TLS and SASL (default:"
                    + " $$MILLRACE_CLIENT_CONFIG).")
    private Path config;

    /** Whether the node is used for its converters. The Kafka cluster may then be another one than the node's. */
    private boolean usesNodeConverters;
    /** Null until it is fetched. */
    private NodeCluster cluster;
    /** Whether the address came from the user rather than from a node. */
    private boolean isBrokerSpecified;
    /** Whether the local node is secured, but has no client settings from {@code millrace secure}. */
    private boolean lacksAdminSettings;

    Admin admin() throws IOException {
        return admin(settings());
    }

    interface AdminCommand {
        int run(Admin admin) throws IOException, InterruptedException;
    }

    /** Runs a command with a client of its own, and translates the client's failures into errors for the user. */
    int withAdmin(AdminCommand command) throws IOException, InterruptedException {
        try (Admin admin = admin()) {
            return command.run(admin);
        } catch (KafkaException e) {
            throw KafkaResults.toIOException(e);
        }
    }

    static Admin admin(Map<String, Object> settings) throws IOException {
        try {
            return Admin.create(settings);
        } catch (KafkaException e) {
            throw KafkaResults.toIOException(e);
        }
    }

    /**
     * Returns the node whose converters are used.
     *
     * @throws IOException if only a broker is specified, or no node is running
     */
    Rest converterNode() throws IOException {
        if (bootstrap != null && !node.isNamed()) {
            throw new IOException(
                    "converters require a running Millrace node; pass --url instead of or in addition to --bootstrap");
        }
        usesNodeConverters = true;
        return node.rest();
    }

    /** Returns the node for commands that use both REST and the Kafka protocol on the same cluster. */
    Rest node() throws IOException {
        if (bootstrap != null && !node.isNamed()) {
            throw new IOException(
                    "this command requires a running Millrace node; pass --url instead of or in addition to"
                            + " --bootstrap");
        }
        return node.rest();
    }

    /** Returns an admin client for the node's cluster, ignoring bootstrap servers in the client settings file. */
    Admin nodeAdmin() throws IOException {
        return admin(settings(false));
    }

    /**
     * Returns the internal topics of a node that runs on an external Kafka cluster, which does not mark them as
     * internal. Must be called after {@link #settings}.
     */
    Set<String> unmarkedInternalTopics() throws IOException {
        NodeCluster nodeCluster =
                cluster != null || isBrokerSpecified || node.url().isPresent() ? cluster : localCluster();
        return nodeCluster == null ? Set.of() : nodeCluster.unmarkedInternalTopics(node.rest());
    }

    /** @return null if no node runs on this host, or this OS user has no access to its REST API */
    private NodeCluster localCluster() {
        try {
            return node.target().find().isPresent() ? NodeCluster.of(node.rest()) : null;
        } catch (IOException _) {
            return null;
        }
    }

    /**
     * Returns the settings for every Kafka client. The user's settings file overrides the defaults. Blocks.
     *
     * @throws IOException also if the address connects to a different cluster than the intended one
     */
    Map<String, Object> settings() throws IOException {
        return settings(true);
    }

    private Map<String, Object> settings(boolean mayUseConfiguredServers) throws IOException {
        // Disable the clients' logging: relevant failures arrive as exceptions.
        System.setProperty("slf4j.internal.verbosity", "ERROR");
        System.setProperty("slf4j.provider", "org.slf4j.helpers.NOP_FallbackServiceProvider");
        Map<String, Object> settings = new HashMap<>(Map.of(
                "client.id",
                CLIENT_ID,
                "metric.reporters",
                "",
                "enable.metrics.push",
                "false",
                "default.api.timeout.ms",
                REQUEST_TIMEOUT_MS,
                "request.timeout.ms",
                REQUEST_TIMEOUT_MS));
        Map<String, String> configured =
                config != null ? readProperties(config) : node.namesUser() ? Map.of() : adminSettings();
        String specifiedServers = bootstrap != null
                ? bootstrap
                : node.isNamed() || !mayUseConfiguredServers ? null : configured.get(SERVERS);
        isBrokerSpecified = specifiedServers != null;
        if (node.url().isPresent() && (specifiedServers == null || node.isNamed() && !usesNodeConverters)) {
            cluster = NodeCluster.of(node.rest());
        }
        List<Address> servers = specifiedServers != null ? addresses(specifiedServers, null) : nodeAddresses();
        Address first =
                servers.stream().filter(Address::isReachable).findFirst().orElseThrow(() -> unreachable(servers));
        if (!configured.containsKey(PROTOCOL)) {
            settings.putAll(securitySettings(first));
        }
        settings.putAll(configured);
        settings.put(SERVERS, join(servers));
        if (cluster != null) {
            ClusterIdentity.requireClusterId(cluster.id(), node.url().orElseThrow(), settings);
        } else if (isBrokerSpecified
                && settings.getOrDefault(PROTOCOL, "PLAINTEXT").equals("PLAINTEXT")) {
            ClusterIdentity.requireSameCluster(first);
        }
        return settings;
    }

    /** Credentials from environment variables are for Millrace nodes only, never for a broker given by its address. */
    private Map<String, String> securitySettings(Address server) throws IOException {
        boolean isByUrl = node.url().isPresent() && (!isBrokerSpecified || node.isNamed());
        KafkaCredentials credentials = node.kafkaLogin(isByUrl
                || !isBrokerSpecified
                        && (lacksAdminSettings || node.target().find().isEmpty()));
        // An external Kafka has its own users, and must not be sent the password of the REST API.
        if (!credentials.isSpecified() || cluster != null && cluster.isExternal()) {
            return Map.of();
        }
        boolean expectsTls = !isByUrl
                || credentials.caFile() != null
                || node.url().orElseThrow().startsWith("https://");
        KafkaCredentials.Listener listener = credentials.probe(server, expectsTls);
        Map<String, String> settings = credentials.settings(listener);
        if (!listener.isEncrypted() && credentials.caFile() != null) {
            if (isBrokerSpecified && !isByUrl) {
                throw new IOException(server
                        + " is not encrypted, but --ca is given; remove --ca, or use the cluster's TLS listener");
            }
            System.err.println("warning: the Kafka listener " + server
                    + " is not encrypted and requires no authentication; --user and --ca apply to REST only");
        }
        return settings;
    }

    /** Returns the admin client settings that {@code millrace secure} wrote, if the local node is secured. */
    private Map<String, String> adminSettings() throws IOException {
        Optional<Instance> started = bootstrap != null || node.url().isPresent()
                ? Optional.empty()
                : node.target().find();
        if (started.isEmpty() || !RestCredentials.isRequired(node.target().data())) {
            return Map.of();
        }
        Path file = started.get()
                .etc()
                .orElseGet(() -> Distribution.home().resolve("etc"))
                .resolve(Secure.CLIENT_FILE);
        if (!Files.isReadable(file)) {
            // A Connect worker's file can require authentication for REST only.
            NodeCluster local = localCluster();
            if (local != null && local.isExternal()) {
                return Map.of();
            }
            if (node.hasUser()) {
                lacksAdminSettings = true;
                return Map.of();
            }
            throw new IOException("the node in " + node.target().data()
                    + " requires authentication; pass --client-config with a properties file like the one that"
                    + " 'millrace secure' creates, or --user and --ca");
        }
        return readProperties(file);
    }

    static Map<String, String> readProperties(Path config) throws IOException {
        try {
            return TextFile.read(config).properties();
        } catch (NoSuchFileException _) {
            throw new IOException("file " + config + " (--client-config) does not exist");
        } catch (IllegalArgumentException e) {
            throw new IOException(config + ": " + e.getMessage(), e);
        }
    }

    private List<Address> nodeAddresses() throws IOException {
        Optional<String> url = node.url();
        if (url.isPresent()) {
            return addresses(
                    cluster.bootstrap(), Address.parse(url.get(), DEFAULT_PORT).host());
        }
        Optional<Instance> started = node.target().find();
        return started.isPresent()
                ? addresses(started.get().listen(), LOCALHOST)
                : List.of(new Address(LOCALHOST, DEFAULT_PORT));
    }

    /** @param host replaces a wildcard address; null to keep it */
    private static List<Address> addresses(String list, String host) throws IOException {
        List<Address> addresses = new ArrayList<>();
        for (String entry : list.split(",")) {
            Address address = Address.parse(entry, DEFAULT_PORT);
            addresses.add(host == null ? address : address.replaceWildcard(host));
        }
        return addresses;
    }

    /** Fails early, because a Kafka client would retry these addresses forever. */
    private IOException unreachable(List<Address> servers) {
        String advice = isBrokerSpecified
                ? "; check that a broker is running at this address"
                : cluster != null
                        ? ", the Kafka address of " + node.url().orElseThrow() + "; " + ClusterIdentity.ADVICE
                        : "; start Millrace with 'millrace start --background', or specify a cluster with --bootstrap";
        return new IOException("cannot connect to " + join(servers) + advice);
    }

    private static String join(List<Address> servers) {
        return String.join(",", servers.stream().map(Address::toString).toList());
    }
}
