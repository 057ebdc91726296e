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

/** The Kafka cluster that a command is a client of: the running platform, or any other one that is named. */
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
            description = "Any Kafka cluster instead: one or more of its brokers, separated by commas.")
    private String bootstrap;

    @Option(names = {"--client-config", "--command-config", "--consumer.config", "--producer.config"}, paramLabel = "FILE", defaultValue = "${env:MILLRACE_CLIENT_CONFIG}",
            description = "Properties file with settings of Kafka's clients, such as those for TLS and passwords (default: $$MILLRACE_CLIENT_CONFIG).")
    private Path config;

    /** Whether the node serves converters for a cluster that is named separately, and need not be its own. */
    private boolean lendsConverters;
    /** Null until it is asked for. */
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

    /** @throws IOException if it is no platform of ours, or none answers */
    Rest node() throws IOException {
        if (bootstrap != null && !node.isNamed()) {
            throw new IOException("converters are plugins of a running Millrace; name one with --url in the place of --bootstrap, or beside it");
        }
        lendsConverters = true;
        return node.rest();
    }

    /** For commands that use REST and the Kafka protocol, both of one cluster. */
    Rest ownNode() throws IOException {
        if (bootstrap != null && !node.isNamed()) {
            throw new IOException("this command needs a running Millrace; name one with --url instead of --bootstrap, or beside it");
        }
        return node.rest();
    }

    /** A client of the cluster of {@link #ownNode}, whatever address the client's settings name. */
    Admin ownAdmin() throws IOException {
        return admin(settings(false));
    }

    /** After {@link #settings}: the topics of a node that runs on an external Kafka, which treats them like any others. */
    Set<String> unmarkedInternalTopics() throws IOException {
        NodeCluster known = cluster != null || isBrokerNamed || node.url().isPresent() ? cluster : localCluster();
        return known == null ? Set.of() : known.unmarkedInternalTopics(node.rest());
    }

    /** @return null if no node runs on this machine, or its REST API is closed to this system user */
    private NodeCluster localCluster() {
        try {
            return node.target().find().isPresent() ? NodeCluster.of(node.rest()) : null;
        } catch (IOException _) {
            return null;
        }
    }

    /**
     * What every client is given; the user's file wins. Blocks.
     *
     * @throws IOException also if the address leads to another cluster than the one that is named
     */
    Map<String, Object> settings() throws IOException {
        return settings(true);
    }

    private Map<String, Object> settings(boolean mayUseConfiguredServers) throws IOException {
        // The clients' own logging has nobody to talk to here: what matters comes as an exception.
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

    /** The environment's login is for Millrace nodes; a broker that is named gets only what the command line says. */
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
                throw new IOException(server + " is not encrypted, although --ca is given; leave out --ca, or name the cluster's TLS listener");
            }
            System.err.println("warning: the Kafka listener " + server + " is not encrypted and needs no login; --user and --ca apply to REST only");
        }
        return settings;
    }

    /** Where clients of the user's own node log in, whoever made it so has a file that this takes. */
    private Map<String, String> administrator() throws IOException {
        Optional<Instance> started = bootstrap != null || node.url().isPresent() ? Optional.empty() : node.target().find();
        if (started.isEmpty() || !RestLogin.isNeededOn(node.target().data())) {
            return Map.of();
        }
        Path file = started.get().etc().orElseGet(() -> Distribution.home().resolve("etc")).resolve(Secure.CLIENT_FILE);
        if (!Files.isReadable(file)) {
            // A Connect worker's file can put a login on REST alone.
            NodeCluster local = localCluster();
            if (local != null && local.isExternal()) {
                return Map.of();
            }
            throw new IOException("clients of the platform on " + node.target().data() + " log in; say how with --client-config, a properties file as 'millrace secure' makes it");
        }
        return file(file);
    }

    private static Map<String, String> file(Path config) throws IOException {
        try {
            return TextFile.read(config).properties();
        } catch (NoSuchFileException _) {
            throw new IOException("there is no file " + config + ", which --client-config names");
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

    /** The client itself would look for them for ever. */
    private IOException unreachable(List<Address> servers) {
        String advice = isBrokerNamed ? "; is it the address of a running broker?"
                : cluster != null ? ", the Kafka address of " + node.url().orElseThrow() + "; " + ClusterIdentity.ADVICE
                : "; start Millrace with 'millrace start --background', or name a cluster with --bootstrap";
        return new IOException("nothing answers on " + told(servers) + advice);
    }

    private static String told(List<Address> servers) {
        return String.join(",", servers.stream().map(Address::toString).toList());
    }
}
