package io.millrace.broker;

import io.millrace.api.broker.Access;
import io.millrace.api.broker.BackupPins;
import io.millrace.api.broker.Broker;
import io.millrace.api.broker.GroupMember;
import io.millrace.api.broker.SchemaIdValidator;
import io.millrace.api.broker.SharePartitions;
import io.millrace.api.health.HealthCheck;
import io.millrace.api.health.Obstacle;
import io.millrace.api.health.Readiness;
import io.millrace.api.http.HttpResource;
import io.millrace.api.http.OtherNodes;
import io.millrace.api.log.LocalLogs;
import io.millrace.api.log.TieredPartitions;
import io.millrace.api.metrics.MeterSource;
import io.millrace.api.objects.ObjectStore;
import io.millrace.broker.backup.StoredPins;
import io.millrace.broker.cluster.Cluster;
import io.millrace.broker.cluster.ClusterJoin;
import io.millrace.broker.cluster.Exclusion;
import io.millrace.broker.cluster.Formation;
import io.millrace.broker.cluster.MembershipMarker;
import io.millrace.broker.cluster.NodeClients;
import io.millrace.broker.cluster.NodeIdentity;
import io.millrace.broker.cluster.NodeReadiness;
import io.millrace.broker.cluster.Rejoin;
import io.millrace.broker.cluster.StorageEvidence;
import io.millrace.broker.cluster.UnreportedLoss;
import io.millrace.broker.config.NodeSettings;
import io.millrace.broker.coordinator.CoordinatorSettings;
import io.millrace.broker.handler.DescribeQuorum;
import io.millrace.broker.handler.Handlers;
import io.millrace.broker.handler.UnregisterBroker;
import io.millrace.broker.imports.ImportResource;
import io.millrace.broker.imports.Imports;
import io.millrace.broker.interbroker.InterBrokerClients;
import io.millrace.broker.local.Coordinators;
import io.millrace.broker.local.InProcessMembers;
import io.millrace.broker.local.LocalPartitions;
import io.millrace.broker.local.NodeSnapshots;
import io.millrace.broker.local.SharedCluster;
import io.millrace.broker.log.LogDirs;
import io.millrace.broker.log.LogStore;
import io.millrace.broker.log.LossListener;
import io.millrace.broker.log.clean.LogCleaner;
import io.millrace.broker.login.InitialUsers;
import io.millrace.broker.metadata.ClusterMetadata;
import io.millrace.broker.metadata.MetadataLoss;
import io.millrace.broker.metadata.NodeImage.Address;
import io.millrace.broker.metadata.TieredTopics;
import io.millrace.broker.monitor.BrokerMeters;
import io.millrace.broker.monitor.CleanerHealth;
import io.millrace.broker.monitor.DataLossHealth;
import io.millrace.broker.monitor.LateTransactions;
import io.millrace.broker.monitor.LogHealth;
import io.millrace.broker.monitor.ReplicationHealth;
import io.millrace.broker.monitor.TierUsage;
import io.millrace.broker.network.Listener;
import io.millrace.broker.network.NetworkMemory;
import io.millrace.broker.peer.KafkaConnection;
import io.millrace.broker.peer.KafkaPreamble;
import io.millrace.broker.peer.PeerServer;
import io.millrace.broker.peer.RejectingHost;
import io.millrace.broker.peer.StartupRedirector;
import io.millrace.broker.quota.Quotas;
import io.millrace.broker.replica.StaticThrottleRates;
import io.millrace.broker.request.Brokers;
import io.millrace.broker.request.Endpoint;
import io.millrace.broker.settings.CleanerSettings;
import io.millrace.broker.settings.ConnectionSettings;
import io.millrace.broker.settings.CordonedDirs;
import io.millrace.broker.settings.DataFolder;
import io.millrace.broker.settings.HostPort;
import io.millrace.broker.writer.LocalWriters;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One running broker. Needs no OSGi. */
public final class BrokerServer implements Broker, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(BrokerServer.class);
    /** How long requests under way may take to be answered when the broker stops. */
    private static final Duration DRAIN = Duration.ofMillis(700);

    private final ClusterMetadata metadata;
    private final LogStore store;
    /** For everybody, and for clients in this process. */
    private final List<Listener> listeners;
    private final Handlers handlers;
    private final Coordinators coordinators;
    private final Cluster cluster;
    private final LocalLogs localLogs;
    private final SharedCluster shared;
    private final InProcessMembers members;
    private final LogCleaner cleaner;
    private final MeterSource meters;
    private final Security security;
    private final Quotas quotas;
    private final Tiering tiering;
    private final Mirroring mirroring;
    private final MetadataLoss metadataLoss;
    private final Deque<AutoCloseable> parts;

    private BrokerServer(ClusterMetadata metadata, LogStore store, List<Listener> listeners, Handlers handlers, Coordinators coordinators, Cluster cluster,
            LocalLogs localLogs, SharedCluster shared, InProcessMembers members, LogCleaner cleaner, MeterSource meters, Security security,
            Quotas quotas, Tiering tiering, MetadataLoss metadataLoss, Deque<AutoCloseable> parts) {
        this.metadata = metadata;
        this.store = store;
        this.listeners = listeners;
        this.handlers = handlers;
        this.coordinators = coordinators;
        this.cluster = cluster;
        this.localLogs = localLogs;
        this.shared = shared;
        this.members = members;
        this.cleaner = cleaner;
        this.meters = meters;
        this.security = security;
        this.quotas = quotas;
        this.tiering = tiering;
        this.metadataLoss = metadataLoss;
        this.parts = parts;
        this.mirroring = opened(parts, new Mirroring(metadata, () -> clientSettings("Platform:mirror")));
    }

    /**
     * Recovers the data and accepts clients on return.
     *
     * @throws IllegalStateException if that is not possible, in one line that names the thing and the mend; nothing is left open
     */
    public static BrokerServer start(BrokerConfig config) {
        return start(config, (_, _) -> { });
    }

    /** @param mayWait called at most once, if the start may have to wait for other nodes; its thread-safe supplier returns the reason */
    static BrokerServer start(BrokerConfig config, BiConsumer<Security, Supplier<Optional<Obstacle>>> mayWait) {
        long began = System.nanoTime();
        Clock clock = Clock.systemUTC();
        Deque<AutoCloseable> parts = new ArrayDeque<>();
        try {
            List<ClientListener> clients = ClientListener.all(config);
            AtomicReference<ClusterMetadata> known = new AtomicReference<>();
            Security security = new Security(config, clients, () -> known.get().image());
            checkAlone(security, config.join().stream().findAny().map(_ -> "cluster.join=" + config.get("cluster.join")));
            Map<String, String> passwords = InitialUsers.readDirectory(config.get(InitialUsers.DIRECTORY), security.isSecured());
            Formation formation = new Formation(config.join(), config.data(), security.peerAuthenticator());
            AtomicReference<Cluster> waiting = new AtomicReference<>();
            Supplier<Optional<Obstacle>> obstacle = () -> formation.obstacle().or(() -> Optional.ofNullable(waiting.get()).flatMap(Cluster::missingQuorum));
            if (formation.hasSeedList()) {
                mayWait.accept(security, obstacle);
            }
            AtomicReference<ClusterJoin> joining = new AtomicReference<>();
            DataFolder folder = opened(parts, DataFolder.open(config.data(), config.givenNodeId(), () -> identity(config, security, clients.getFirst(), formation, joining)));
            Exclusion.requireNone(config.data());
            NetworkMemory memory = config.memory();
            List<Listener> outer = new ArrayList<>();
            for (ClientListener one : clients) {
                outer.add(opened(parts, Listener.bind(one.bind().toBind(), one.bind().besides(), config.limits(), memory)));
            }
            Listener listener = outer.getFirst();
            Listener internal = opened(parts, Listener.bind(List.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)), config.limits(), memory));
            NodeSettings settings = config.settings();
            CleanerSettings.of(settings);
            ObjectStore remote = Tiering.openStore(config);
            LogDirs dirs = config.logDirs(folder).withMovesPaused();
            String last = Cluster.lastAddress(folder.quorum());
            if (last != null && !formation.hasSeedList()) {
                mayWait.accept(security, obstacle);
            }
            boolean rejoins = last == null && Rejoin.isPending(folder.quorum());
            LossListener losses = last != null || rejoins ? new UnreportedLoss(folder.quorum().getParent())::record : LossListener.NONE;
            LogStore store = opened(parts, LogStore.open(dirs, config.logs(settings), clock, losses));
            StorageEvidence storage = new StorageEvidence(folder.quorum().getParent(), store);
            if (last != null || rejoins) {
                storage.recordRecovery();
            }
            HostPort told = BrokerConfig.advertised(clients.getFirst(), listener.address());
            Node self = new Node(folder.nodeId(), told.host(), told.port());
            checkAlone(security, Optional.ofNullable(last).map(_ -> "data directory " + config.data().toAbsolutePath() + " belongs to a node of a multi-node cluster"));
            PeerServer peers = opened(parts, PeerServer.bind(config.listenForNodes(listener.address(), last, security.peerAuthenticator().isSecured())));
            HostPort toNodes = config.toldToNodes(peers.address(), told);
            NodeIdentity place = new NodeIdentity(folder.clusterId(), self.id(), folder.quorum(), addresses(clients, outer), toNodes.toString(), dirs.registry()::ids,
                    storage, security.peerAuthenticator(), config.rack());
            ClusterMetadata metadata;
            Tiering tiering;
            Cluster cluster;
            // A supervisor restarts a node with the same command, so a node with a seed list resumes an interrupted join.
            boolean resumes = formation.hasSeedList() && folder.isJoined() && joining.get() == null && !Rejoin.isPossible(folder.quorum());
            if (rejoins || resumes) {
                joining.set(Rejoin.request(folder.quorum(), folder.clusterId(), config.join(), formation));
            }
            if (joining.get() != null) {
                joining.get().lineage().write(config.data());
            }
            if (last == null && joining.get() == null) {
                formation.foundIfRestored();
            }
            boolean founds = last == null && formation.isForming() && !folder.isJoined();
            checkJoin(config, folder, joining.get() != null || last != null, founds);
            if (joining.get() != null || last != null) {
                metadata = opened(parts, ClusterMetadata.ofSeveral(folder.clusterId(), self, store, settings));
                tiering = opened(parts, new Tiering(metadata, remote, config.data().resolve("remote-cache"), clock));
                cluster = opened(parts, Cluster.clustered(place, metadata));
                waiting.set(cluster);
                if (last == null) {
                    ClusterMetadata.refuseFormerReleases(folder.metadataJournal());
                }
                peers.accept(cluster, security.peerAuthenticator());
                if (joining.get() == null && !cluster.knowsMembers() && !config.join().isEmpty()) {
                    // The first attempt was refused, or interrupted.
                    joining.set(formation.join());
                }
                try (StartupRedirector _ = new StartupRedirector(listener::poll, security.listenerSecurity(clients.getFirst(), cluster::joinAddress).tls(), place.peerAddress(), () -> cluster.missingMajority().isPresent())) {
                    cluster.register(joining.get() == null ? List.of() : joining.get().seeds(), config.join());
                }
            } else {
                metadata = opened(parts, ClusterMetadata.open(folder.clusterId(), self, folder.metadataJournal(), store, settings));
                tiering = opened(parts, new Tiering(metadata, remote, config.data().resolve("remote-cache"), clock));
                Mirroring.promoteRestored(metadata);
                cluster = opened(parts, Cluster.standalone(place, metadata));
            }
            known.set(metadata);
            metadata.follow(now -> store.producerExpiration(now.number("producer.id.expiration.ms")));
            metadata.follow(now -> store.moveRate(now.number("replica.alter.log.dirs.io.max.bytes.per.second")));
            metadata.follow(new CordonedDirs(store));
            for (int i = 0; i < clients.size(); i++) {
                metadata.follow(new ConnectionSettings(clients.get(i).name(), outer.get(i)));
            }
            SharedCluster shared = opened(parts, new SharedCluster(metadata, cluster::mayLead, cluster::mayWork, cluster::isDead));
            metadata.leadWhile(cluster::mayLead);
            cluster.onLeaseChange(shared::changed);
            cluster.onBootstrap(shared::initialRoleRecords);
            if (founds) {
                cluster.found(config.join());
                peers.accept(cluster, security.peerAuthenticator());
            }
            if (formation.isForming()) {
                try (StartupRedirector _ = new StartupRedirector(listener::poll, security.listenerSecurity(clients.getFirst(), cluster::joinAddress).tls(), place.peerAddress())) {
                    formation.awaitFormed(cluster);
                }
            }
            Brokers others = new NodeClients(metadata, security.peerAuthenticator().isSecured() ? node -> KafkaConnection.over(cluster.connectKafka(node.id(), KafkaPreamble.NODE)) : NodeClients::connectPlaintext);
            Coordinators coordinators = opened(parts, Coordinators.start(metadata, others, clock, CoordinatorSettings.of(config.values())));
            InProcessMembers members = opened(parts, new InProcessMembers(metadata, coordinators));
            opened(parts, StaticThrottleRates.publish(metadata));
            metadata.follow(now -> coordinators.verifyPartitions(Boolean.parseBoolean(now.value("transaction.partition.verification.enable"))));
            InitialUsers.importFile(config.data(), metadata);
            InitialUsers.createMissing(passwords, metadata);
            Handlers handlers = Handlers.of(metadata, config.cameOut(clients.getFirst(), listener.address(), EffectiveListenerSettings.of(clients, outer, security), toNodes,
                    self.id(), dirs), coordinators.transactions(),
                    Stream.concat(coordinators.handlers().stream(), Stream.of(new DescribeQuorum(self.id(), cluster::quorum, others),
                            new UnregisterBroker(metadata, cluster::removeFromQuorum, cluster::missingMajority))).toList(), security.authorizer());
            coordinators.connect(handlers, security.authorizer());
            Quotas quotas = new Quotas(() -> metadata.image().quotas(), config.quotaWindows());
            for (int i = 0; i < clients.size(); i++) {
                HostPort toThese = BrokerConfig.advertised(clients.get(i), outer.get(i).address());
                outer.get(i).accept(Endpoint.advertised(clients.get(i).name(), new Node(self.id(), toThese.host(), toThese.port())), security.listenerSecurity(clients.get(i), cluster::joinAddress),
                        handlers, quotas);
            }
            Node here = new Node(self.id(), internal.address().getAddress().getHostAddress(), internal.address().getPort());
            internal.accept(Endpoint.internal(here, security.peerAuthenticator().isSecured() ? id -> Optional.of(new Node(id, here.host(), cluster.interBroker().port(id))) : null),
                    security.inProcessSecurity(), handlers, quotas);
            cluster.enableInterBroker(() -> new InterBrokerClients(cluster, self.id(), internal, security.platformLogins(), security.callers()));
            LocalWriters writers = opened(parts, new LocalWriters(metadata, internal.endpoint(), handlers, quotas, security.callers(), others,
                    coordinators::groupPartition, coordinators::transactionPartition));
            security.auditTopic(metadata, text(internal.endpoint().node())).ifPresent(parts::push);
            // Now that each log knows its topic's properties.
            LogCleaner cleaner = config.getBoolean("log.cleaner.enable") ? opened(parts, LogCleaner.start(store.compactedLogs(), CleanerSettings.of(metadata.settings()), clock))
                    : null;
            metadata.follow(new CleanerSettings(Optional.ofNullable(cleaner)));
            if (last == null && joining.get() == null && !founds) {
                peers.accept(security.isSecured() && !security.peerAuthenticator().isSecured() ? new RejectingHost() : cluster, security.peerAuthenticator());
            }
            LOG.info("node {} of cluster {} listens on {}; {} topics, ready after {} ms", self.id(), metadata.clusterId(),
                    outer.stream().map(one -> one.endpoint().listener() + "://" + text(one.endpoint().node())).collect(Collectors.joining(", ")),
                    metadata.image().topics().size(), (System.nanoTime() - began) / 1_000_000);
            List<Listener> listeners = Stream.concat(outer.stream(), Stream.of(internal)).toList();
            MetadataLoss metadataLoss = new MetadataLoss(folder.metadataJournal());
            MeterSource meters = new BrokerMeters(metadata, store, handlers, listeners, quotas, coordinators, () -> cluster.quorum().leader(),
                    cluster::uncleanElections, Optional.ofNullable(cleaner), tiering::storage, metadataLoss);
            tiering.start();
            return new BrokerServer(metadata, store, listeners, handlers, coordinators, cluster, new LocalPartitions(metadata, others, writers), shared, members,
                    cleaner, meters, security, quotas, tiering, metadataLoss, parts);
        } catch (RuntimeException failed) {
            closeAll(parts);
            throw failed instanceof IllegalStateException ? failed : new IllegalStateException("the broker cannot start: " + failed.getMessage(), failed);
        }
    }

    /** @param others what says that there are some */
    private static void checkAlone(Security security, Optional<String> others) {
        if (security.isSecured() && !security.peerAuthenticator().isSecured() && others.isPresent()) {
            throw new IllegalStateException(others.get() + ": this node is secured, but has no certificate with which to authenticate to other nodes;"
                    + " create one with 'millrace secure --node HOST --out DIR' where the cluster was secured, or set ssl.certificate and ssl.key");
        }
    }

    /** Where clients reach this node, by listener. */
    private static List<Address> addresses(List<ClientListener> clients, List<Listener> bound) {
        return IntStream.range(0, clients.size()).mapToObj(i -> {
            HostPort told = BrokerConfig.advertised(clients.get(i), bound.get(i).address());
            return new Address(clients.get(i).name(), told.host(), told.port());
        }).toList();
    }

    private static void checkJoin(BrokerConfig config, DataFolder folder, boolean several, boolean founds) {
        if (!several) {
            MembershipMarker.requireNone(folder.quorum(), folder.clusterId());
        }
        if (!several && folder.isJoined()) {
            throw new IllegalStateException("data directory " + config.data().toAbsolutePath() + " started to join cluster " + folder.clusterId()
                    + ", but was interrupted before it received any data; remove it and start again with --join");
        }
        if (!several && !founds && !config.join().isEmpty()) {
            throw new IllegalStateException("data directory " + config.data().toAbsolutePath() + " already belongs to its own cluster " + folder.clusterId()
                    + " and cannot join " + String.join(",", config.join()) + "; choose an empty directory with --data DIR, or start without --join");
        }
    }

    /** Of a node whose data folder is new. */
    private static DataFolder.Identity identity(BrokerConfig config, Security security, ClientListener first, Formation formation, AtomicReference<ClusterJoin> joining) {
        if (!config.join().isEmpty()) {
            security.checkCertificateHost(config.hostToNodes(first));
            InetSocketAddress listen = first.bind().toBind().getFirst();
            if (listen.isUnresolved()) {
                throw new IllegalStateException("cannot listen on " + first.bind() + ": the host is unknown; set listen to an address of this machine, such as 0.0.0.0:9092");
            }
            HostPort advertised = BrokerConfig.advertised(first, listen);
            formation.foundOrJoin(listen, advertised.port() == 0 ? "" : advertised.toString()).ifPresent(joining::set);
        }
        ClusterJoin asked = joining.get();
        if (asked == null) {
            return new DataFolder.Identity(Uuid.randomUuid().toString(), config.nodeId(), false);
        }
        return new DataFolder.Identity(asked.lineage().clusterId(), config.givenNodeId().orElse(asked.node()), true);
    }

    private static <P extends AutoCloseable> P opened(Deque<AutoCloseable> parts, P part) {
        parts.push(part);
        return part;
    }

    @Override
    public String bootstrapServers() {
        return text(listeners.getLast().endpoint().node());
    }

    /** For the node's other doors. */
    public Access access() {
        return new BrokerAccess(security, metadata, quotas);
    }

    @Override
    public Map<String, String> clientSettings(String principal) {
        Map<String, String> settings = new HashMap<>(security.clientSettings(principal));
        settings.put("bootstrap.servers", bootstrapServers());
        return settings;
    }

    @Override
    public String advertised() {
        return text(listeners.getFirst().endpoint().node());
    }

    private static String text(Node node) {
        return new HostPort(node.host(), node.port()).toString();
    }

    @Override
    public String clusterId() {
        return metadata.clusterId();
    }

    @Override
    public Optional<String> topicId(String topic) {
        return metadata.topicId(topic).map(Uuid::toString);
    }

    @Override
    public int nodeId() {
        return metadata.self().id();
    }

    @Override
    public GroupMember join(String group, String clientId, Map<String, Integer> partitions) {
        return members.join(group, clientId, partitions);
    }

    /** What the rest of the platform may know of the cluster. */
    io.millrace.api.cluster.Cluster shared() {
        return shared;
    }

    /** To be closed by the caller. */
    NodeSnapshots newSnapshots() {
        return new NodeSnapshots(metadata, tiering::storage);
    }

    BackupPins backupPins() {
        return new StoredPins(tiering.store(), metadata.clusterId(), topic -> TieredTopics.state(metadata.image(), topic, 0).enabled());
    }

    /** To be closed by the caller. */
    MirrorRoutes newMirrorRoutes(String schemasTopic) {
        return new MirrorRoutes(this, metadata, schemasTopic);
    }

    public LocalLogs localLogs() {
        return localLogs;
    }

    ClusterMetadata metadata() {
        return metadata;
    }

    MeterSource mirrorMeters() {
        return mirroring;
    }

    public MeterSource meters() {
        return meters;
    }

    public TieredPartitions tieredPartitions() {
        return new TierUsage(metadata, tiering::storage);
    }

    SharePartitions sharePartitions() {
        return coordinators.sharePartitions();
    }

    /** What keeps it from serving as it should, such as a full disk. */
    public HealthCheck health() {
        HealthCheck logs = new LogHealth(store);
        HealthCheck cleaning = cleaner == null ? List::of : new CleanerHealth(cleaner);
        return () -> Stream.of(logs, new DataLossHealth(metadata), new ReplicationHealth(metadata), LateTransactions.of(metadata), new Imports(metadata), cleaning,
                tiering, mirroring, metadataLoss, cluster::findings, cluster::stalls, coordinators.health(), security.health()).flatMap(check -> check.findings().stream()).toList();
    }

    /** Each call creates an instance that follows the metadata for the life of the broker. */
    Readiness readiness() {
        return new NodeReadiness(cluster, metadata);
    }

    /** @see Handlers#validateSchemaIdsWith */
    void validateSchemaIdsWith(SchemaIdValidator validator) {
        handlers.validateSchemaIdsWith(validator);
    }

    /** @see Cluster#resource */
    HttpResource clusterResource() {
        return cluster.resource();
    }

    HttpResource importResource(Supplier<Optional<OtherNodes>> others) {
        return new ImportResource(metadata, access(), others);
    }

    /** @see Cluster#isDecommissioned */
    boolean isDecommissioned() {
        return cluster.isDecommissioned();
    }

    /** @see Cluster#onExclusion */
    void onExclusion(Runnable stop) {
        cluster.onExclusion(stop);
    }

    /** Absent if {@code log.cleaner.enable=false}. */
    Optional<LogCleaner> cleaner() {
        return Optional.ofNullable(cleaner);
    }

    /** Accepts nothing more, answers what is under way, and leaves the logs as a clean stop does. */
    @Override
    public void close() {
        cluster.controlledShutdown();
        listeners.forEach(Listener::stopAccepting);
        handlers.stopWaiting();
        if (!awaitDrained()) {
            // What still waits, waits for other clients, in groups: its coordinator tells it to look elsewhere.
            parts.remove(coordinators);
            coordinators.close();
            if (!awaitDrained()) {
                LOG.debug("closing {} connections with requests in flight", listeners.stream().mapToInt(Listener::connections).sum());
            }
        }
        listeners.forEach(Listener::close);
        closeAll(parts);
        LOG.info("node {} stopped", nodeId());
    }

    private boolean awaitDrained() {
        long deadline = System.nanoTime() + DRAIN.toNanos();
        return listeners.stream().allMatch(listener -> listener.awaitDrained(Duration.ofNanos(deadline - System.nanoTime())));
    }

    /** In the reverse order of opening. */
    private static void closeAll(Deque<AutoCloseable> parts) {
        while (!parts.isEmpty()) {
            AutoCloseable part = parts.pop();
            try {
                part.close();
            } catch (Exception failed) {
                LOG.error("{} did not close cleanly", part, failed);
            }
        }
    }
}
