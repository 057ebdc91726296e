package io.millrace.broker;

import io.millrace.api.config.NodeConfig;
import io.millrace.broker.config.BrokerKeys;
import io.millrace.broker.config.NodeSettings;
import io.millrace.broker.delegation.DelegationTokens;
import io.millrace.broker.log.LogDirRegistry;
import io.millrace.broker.log.LogDirs;
import io.millrace.broker.log.LogStoreConfig;
import io.millrace.broker.log.journal.Journal;
import io.millrace.broker.login.InitialUsers;
import io.millrace.broker.network.ConnectionLimits;
import io.millrace.broker.network.NetworkMemory;
import io.millrace.broker.quota.QuotaWindows;
import io.millrace.broker.settings.CordonedDirs;
import io.millrace.broker.settings.DataFolder;
import io.millrace.broker.settings.HostPort;
import io.millrace.broker.tls.TlsFiles;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The broker's configuration: a folder and the keys of {@code MILLRACE-INF/config-keys.properties}. Immutable.
 *
 * @param data   the broker's own data folder
 * @param values by key, every key present; empty where neither the user nor the declaration gives one
 * @param set    the keys that the user sets
 */
public record BrokerConfig(Path data, Map<String, String> values, Set<String> set) {

    /** Of keys that are for one listener: its name in lower case, a dot and the key follow. */
    private static final String OF_LISTENERS = "listener.name.";

    public BrokerConfig {
        values = Map.copyOf(values);
        set = Set.copyOf(set);
    }

    static BrokerConfig of(NodeConfig node) {
        Map<String, String> values = declaredDefaults();
        Set<String> set = new HashSet<>(node.givenKeys());
        set.retainAll(values.keySet());
        values.replaceAll((key, _) -> node.get(key));
        node.family(OF_LISTENERS).forEach((rest, value) -> values.put(OF_LISTENERS + rest, value));
        // Wherever it is started.
        values.replaceAll((key, value) -> (TlsFiles.isFile(key) || key.equals(InitialUsers.DIRECTORY)) && !value.isBlank() ? node.etc().resolve(value).toString() : value);
        return new BrokerConfig(node.data().resolve("broker"), values, set);
    }

    /** Defaults but for the given values. */
    public static BrokerConfig with(Path data, Map<String, String> changed) {
        Map<String, String> values = declaredDefaults();
        for (Map.Entry<String, String> change : changed.entrySet()) {
            if (values.put(change.getKey(), change.getValue()) == null && !change.getKey().startsWith(OF_LISTENERS)) {
                throw new IllegalArgumentException("unknown setting " + change.getKey());
            }
        }
        return new BrokerConfig(data, values, changed.keySet());
    }

    private static Map<String, String> declaredDefaults() {
        Map<String, String> defaults = new TreeMap<>();
        BrokerKeys.all().forEach(key -> defaults.put(key.name(), key.defaultValue() == null ? "" : key.defaultValue()));
        return defaults;
    }

    /** @throws IllegalStateException for a value that a key cannot have */
    NodeSettings settings() {
        Map<String, String> fixed = new HashMap<>();
        set.forEach(key -> fixed.put(key, values.get(key)));
        return NodeSettings.of(fixed);
    }

    public String get(String key) {
        return values.get(key);
    }

    public int getInt(String key) {
        return (int) number(key, Integer.MIN_VALUE, Integer.MAX_VALUE);
    }

    public long getLong(String key) {
        return number(key, Long.MIN_VALUE, Long.MAX_VALUE);
    }

    public boolean getBoolean(String key) {
        return Boolean.parseBoolean(values.get(key));
    }

    private int getInt(String key, int min) {
        return (int) number(key, min, Integer.MAX_VALUE);
    }

    long number(String key, long min, long max) {
        long value;
        try {
            value = Long.parseLong(values.get(key));
        } catch (NumberFormatException _) {
            throw new IllegalStateException(key + "=" + values.get(key) + " is not a number; correct it in millrace.properties or --set");
        }
        if (value < min || value > max) {
            throw new IllegalStateException(key + "=" + value + " is outside the range " + min + " to " + max + "; correct it in millrace.properties or --set");
        }
        return value;
    }

    /** Whether others may come in who do not say who they are. */
    boolean isAnonymousAllowed() {
        return getBoolean("allow.anonymous") || getBoolean("insecure.allow");
    }

    /**
     * Where to listen for other nodes.
     *
     * @param bound where clients are listened for
     * @param last  where the node listened last; null if it never did
     * @param isClosed whether nodes know each other by certificates
     * @throws IllegalStateException if that would let others in who do not say who they are, and nobody allowed that
     */
    InetSocketAddress listenForNodes(InetSocketAddress bound, String last, boolean isClosed) {
        String given = get("cluster.listen");
        if (!given.isBlank()) {
            InetSocketAddress address = HostPort.parse("cluster.listen", given).toBind().getFirst();
            if (!address.isUnresolved() && !address.getAddress().isLoopbackAddress() && !isClosed && !isAnonymousAllowed()) {
                throw new IllegalStateException("cluster.listen=" + given + " accepts connections from other machines without encryption and authentication;"
                        + " use a loopback address, create certificates with 'millrace secure', or set allow.anonymous=true if the network between the nodes is trusted");
            }
            return address;
        }
        InetAddress there = bound.getAddress().isLoopbackAddress() || isClosed || isAnonymousAllowed() ? bound.getAddress() : InetAddress.getLoopbackAddress();
        return new InetSocketAddress(there, last == null ? 0 : HostPort.parse("cluster.listen", last).port());
    }

    /** What other nodes are told. */
    HostPort toldToNodes(InetSocketAddress bound, HostPort toClients) {
        String given = get("cluster.listen");
        return new HostPort(given.isBlank() || bound.getAddress().isAnyLocalAddress() ? toClients.host() : HostPort.parse("cluster.listen", given).host(),
                bound.getPort());
    }

    /** The host of that, which is known before anything is bound. */
    String hostToNodes(ClientListener first) {
        String given = get("cluster.listen");
        HostPort nodes = given.isBlank() ? null : HostPort.parse("cluster.listen", given);
        return nodes != null && nodes.toBind().stream().noneMatch(address -> !address.isUnresolved() && address.getAddress().isAnyLocalAddress()) ? nodes.host()
                : advertised(first, first.bind().toBind().getFirst()).host();
    }

    /** The addresses in {@code cluster.join}, sorted, so that their order does not matter. */
    List<String> join() {
        String given = get("cluster.join");
        return given.isBlank() ? List.of()
                : Stream.of(given.split(",", -1)).map(address -> HostPort.parseAdvertised("cluster.join", address.strip()).toString()).distinct().sorted().toList();
    }

    /** What clients are told that {@code advertised.listen} gives. @throws IllegalStateException if they cannot connect to that */
    Optional<HostPort> advertised() {
        String given = get("advertised.listen");
        return given.isBlank() ? Optional.empty() : Optional.of(HostPort.parseAdvertised("advertised.listen", given));
    }

    /** What a listener's clients are told. @param bound what was listened on, with the real port */
    static HostPort advertised(ClientListener listener, InetSocketAddress bound) {
        return listener.advertised().orElseGet(() -> new HostPort(bound.getAddress().isAnyLocalAddress() ? hostName() : listener.bind().toldHost(), bound.getPort()));
    }

    /**
     * All values, with what was chosen where the configuration leaves a choice: a free port, the usual folder.
     *
     * @param first     of the listeners
     * @param listeners as Kafka has them
     */
    Map<String, String> cameOut(ClientListener first, InetSocketAddress bound, Map<String, String> listeners, HostPort nodes, int nodeId, LogDirs dirs) {
        Map<String, String> all = new HashMap<>(values);
        all.put("cluster.listen", nodes.toString());
        all.put("node.id", Integer.toString(nodeId));
        all.put("listen", new HostPort(first.bind().host(), bound.getPort()).toString());
        all.putAll(listeners);
        all.put("log.dirs", dirs.folders().stream().map(Path::toString).collect(Collectors.joining(",")));
        return all;
    }

    /** Null if the node has none. */
    String rack() {
        String rack = values.get("broker.rack");
        return rack == null || rack.isBlank() ? null : rack.strip();
    }

    private static String hostName() {
        try {
            return InetAddress.getLocalHost().getHostName();
        } catch (IOException _) {
            return "localhost";
        }
    }

    ConnectionLimits limits() {
        return new ConnectionLimits(getInt("socket.request.max.bytes", 1024), getLong("connections.max.idle.ms"),
                getLong("request.receive.timeout.ms"), getInt("max.in.flight.requests", 1));
    }

    NetworkMemory memory() {
        return new NetworkMemory(getLong("queued.max.request.bytes"), Runtime.getRuntime().maxMemory());
    }

    QuotaWindows quotaWindows() {
        // The other pair is read with the handlers, and checked here.
        getInt("controller.quota.window.num", 2);
        getInt("controller.quota.window.size.seconds", 1);
        return new QuotaWindows(getInt("quota.window.num", 2), getInt("quota.window.size.seconds", 1));
    }

    /** Handlers read the same keys, which are checked here. */
    DelegationTokens delegationTokens() {
        number("delegation.token.max.lifetime.ms", 1, Long.MAX_VALUE);
        number("delegation.token.expiry.time.ms", 1, Long.MAX_VALUE);
        return DelegationTokens.fromSettings(values);
    }

    LogStoreConfig logs(NodeSettings settings) {
        LogStoreConfig usual = LogStoreConfig.standard();
        return new LogStoreConfig(settings.topicDefaults(), Duration.ofMillis(settings.number("log.retention.check.interval.ms")), usual.checkpointInterval(),
                Duration.ofMillis(getInt("producer.id.expiration.ms", 1)), number("disk.reserve.bytes", 0, Long.MAX_VALUE),
                journalBytes());
    }

    private long journalBytes() {
        long bytes = number("log.journal.bytes", 0, 1L << 40);
        if (bytes > 0 && bytes < Journal.MIN_BYTES) {
            throw new IllegalStateException("log.journal.bytes=" + bytes + " must be 0, which disables the journal, or at least " + Journal.MIN_BYTES);
        }
        return bytes;
    }

    /** @throws IllegalStateException for folders that cannot be meant */
    LogDirs logDirs(DataFolder data) {
        List<Path> folders = get("log.dirs").isBlank() ? List.of(data.logs().toAbsolutePath().normalize()) : CordonedDirs.paths("log.dirs", get("log.dirs"));
        return new LogDirs(folders, CordonedDirs.of(get(CordonedDirs.KEY), folders), LogDirRegistry.open(data.clusterId(), data.nodeId(), data.logDirRegistry().toAbsolutePath()),
                number("replica.alter.log.dirs.io.max.bytes.per.second", 1, Long.MAX_VALUE));
    }

    int nodeId() {
        return getInt("node.id", 0);
    }

    /** Empty unless the user gives it. */
    OptionalInt givenNodeId() {
        return set.contains("node.id") ? OptionalInt.of(nodeId()) : OptionalInt.empty();
    }

    int defaultPartitions() {
        return getInt("num.partitions", 1);
    }
}
