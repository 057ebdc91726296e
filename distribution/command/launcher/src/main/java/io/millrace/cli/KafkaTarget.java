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
    private static final int PORT = 9092;
    private static final String HERE = "localhost";
    private static final String ANSWER_MILLIS = "15000";
    private static final String PROTOCOL = CommonClientConfigs.SECURITY_PROTOCOL_CONFIG;
    private static final String SERVERS = CommonClientConfigs.BOOTSTRAP_SERVERS_CONFIG;

    @Mixin
    private RestTarget node;

    @Option(names = {"-b", "--bootstrap", "--bootstrap-server", "--broker-list"}, paramLabel = "HOST:PORT",
            description = "Connect to any Kafka cluster instead: a comma-separated list of brokers.")
    private String bootstrap;

    @Option(names = {"--client-config", "--command-config", "--consumer.config", "--producer.config"}, paramLabel = "FILE", defaultValue = "${env:MILLRACE_CLIENT_CONFIG}",
            description = "Properties file with Kafka client settings, such as for TLS and SASL (default: $$MILLRACE_CLIENT_CONFIG).")
    private Path config;

    /** Whether the node is used for its converters. The Kafka cluster may then be another one than the node's. */
    private boolean lendsConverters;
    /** Null until it is fetched. */
    private NodeCluster cluster;
    /** Whether the address came from the user rather than from a node. */
    private boolean isBrokerNamed;

    Admin admin() throws IOException {
        return admin(settings());
    }

    static Admin admin(Map<String, Object> settings) throws IOException {
        try {
            return Admin.create(settings);
        } catch (KafkaException wrong) {
            throw Answers.told(wrong);
        }
    }

    /**
     * Returns the node whose converters are used.
     *
     * @throws IOException if only a broker is specified, or no node is running
     */
    Rest node() throws IOException {
        if (bootstrap != null && !node.isNamed()) {
            throw new IOException("converters require a running Millrace node; pass --url instead of or in addition to --bootstrap");
        }
        lendsConverters = true;
        return node.rest();
    }

    /** Returns the node for commands that use both REST and the Kafka protocol on the same cluster. */
    Rest ownNode() throws IOException {
        if (bootstrap != null && !node.isNamed()) {
            throw new IOException("this command requires a running Millrace node; pass --url instead of or in addition to --bootstrap");
        }
        return node.rest();
    }

    /** Returns an admin client for the node's cluster, ignoring bootstrap servers in the client settings file. */
    Admin ownAdmin() throws IOException {
        return admin(settings(false));
    }

    /**
     * Returns the internal topics of a node that runs on an external Kafka cluster, which does not mark them as
     * internal. Must be called after {@link #settings}.
     */
    Set<String> unmarkedInternalTopics() throws IOException {
        NodeCluster known = cluster != null || isBrokerNamed || node.url().isPresent() ? cluster : localCluster();
        return known == null ? Set.of() : known.unmarkedInternalTopics(node.rest());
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
        Map<String, Object> settings = new HashMap<>(Map.of("client.id", CLIENT_ID, "metric.reporters", "", "enable.metrics.push", "false",
                "default.api.timeout.ms", ANSWER_MILLIS, "request.timeout.ms", ANSWER_MILLIS));
        Map<String, String> given = config != null ? file(config) : node.namesUser() ? Map.of() : administrator();
        String named = bootstrap != null ? bootstrap : node.isNamed() || !mayUseConfiguredServers ? null : given.get(SERVERS);
        isBrokerNamed = named != null;
        if (node.url().isPresent() && (named == null || node.isNamed() && !lendsConverters)) {
            cluster = NodeCluster.of(node.rest());
        }
        List<Address> servers = named != null ? addresses(named, null) : ofNode();
        Address first = servers.stream().filter(Address::answers).findFirst().orElseThrow(() -> unreachable(servers));
        if (!given.containsKey(PROTOCOL)) {
            settings.putAll(login(first));
        }
        settings.putAll(given);
        settings.put(SERVERS, told(servers));
        if (cluster != null) {
            ClusterIdentity.require(cluster.id(), node.url().orElseThrow(), settings);
        } else if (isBrokerNamed && settings.getOrDefault(PROTOCOL, "PLAINTEXT").equals("PLAINTEXT")) {
            ClusterIdentity.requireOne(first);
        }
        return settings;
    }

    /** Credentials from environment variables are for Millrace nodes only, never for a broker given by its address. */
    private Map<String, String> login(Address server) throws IOException {
        boolean isByUrl = node.url().isPresent() && (!isBrokerNamed || node.isNamed());
        KafkaLogin login = node.kafkaLogin(isByUrl || !isBrokerNamed && node.target().find().isEmpty());
        // An external Kafka has its own users, and must not be sent the password of the REST API.
        if (!login.isGiven() || cluster != null && cluster.isExternal()) {
            return Map.of();
        }
        boolean expectsTls = !isByUrl || login.authority() != null || node.url().orElseThrow().startsWith("https://");
        KafkaLogin.Listener listener = login.probe(server, expectsTls);
        Map<String, String> settings = login.settings(listener);
        if (!listener.isEncrypted() && login.authority() != null) {
            if (isBrokerNamed && !isByUrl) {
                throw new IOException(server + " is not encrypted, but --ca is given; remove --ca, or use the cluster's TLS listener");
            }
            System.err.println("warning: the Kafka listener " + server + " is not encrypted and requires no authentication; --user and --ca apply to REST only");
        }
        return settings;
    }

    /** Returns the admin client settings that {@code millrace secure} wrote, if the local node is secured. */
    private Map<String, String> administrator() throws IOException {
        Optional<Instance> started = bootstrap != null || node.url().isPresent() ? Optional.empty() : node.target().find();
        if (started.isEmpty() || !RestLogin.isNeededOn(node.target().data())) {
            return Map.of();
        }
        Path file = started.get().etc().orElseGet(() -> Distribution.home().resolve("etc")).resolve(Secure.CLIENT_FILE);
        if (!Files.isReadable(file)) {
            // A Connect worker's file can require authentication for REST only.
            NodeCluster local = localCluster();
            if (local != null && local.isExternal()) {
                return Map.of();
            }
            throw new IOException("the node in " + node.target().data() + " requires authentication; pass --client-config with a properties file like the one that 'millrace secure' creates");
        }
        return file(file);
    }

    private static Map<String, String> file(Path config) throws IOException {
        try {
            return TextFile.read(config).properties();
        } catch (NoSuchFileException _) {
            throw new IOException("file " + config + " (--client-config) does not exist");
        } catch (IllegalArgumentException broken) {
            throw new IOException(config + ": " + broken.getMessage(), broken);
        }
    }

    private List<Address> ofNode() throws IOException {
        Optional<String> url = node.url();
        if (url.isPresent()) {
            return addresses(cluster.bootstrap(), Address.parse(url.get(), PORT).host());
        }
        Optional<Instance> started = node.target().find();
        return started.isPresent() ? addresses(started.get().listen(), HERE) : List.of(new Address(HERE, PORT));
    }

    /** @param host replaces a wildcard address; null to keep it */
    private static List<Address> addresses(String list, String host) throws IOException {
        List<Address> addresses = new ArrayList<>();
        for (String each : list.split(",")) {
            Address address = Address.parse(each, PORT);
            addresses.add(host == null ? address : address.reachedAs(host));
        }
        return addresses;
    }

    /** Fails early, because a Kafka client would retry these addresses forever. */
    private IOException unreachable(List<Address> servers) {
        String advice = isBrokerNamed ? "; check that a broker is running at this address"
                : cluster != null ? ", the Kafka address of " + node.url().orElseThrow() + "; " + ClusterIdentity.ADVICE
                : "; start Millrace with 'millrace start --background', or specify a cluster with --bootstrap";
        return new IOException("cannot connect to " + told(servers) + advice);
    }

    private static String told(List<Address> servers) {
        return String.join(",", servers.stream().map(Address::toString).toList());
    }
}
