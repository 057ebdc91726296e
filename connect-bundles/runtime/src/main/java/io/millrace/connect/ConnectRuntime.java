package io.millrace.connect;

import io.millrace.api.broker.Broker;
import io.millrace.api.capture.ConnectorVariables;
import io.millrace.api.cluster.Cluster;
import io.millrace.api.config.NodeConfig;
import io.millrace.api.health.HealthCheck;
import io.millrace.api.health.PipelineReporter;
import io.millrace.api.http.HttpResource;
import io.millrace.api.http.OtherNodes;
import io.millrace.api.log.LocalLogs;
import io.millrace.api.metrics.MeterSource;
import io.millrace.api.plugin.PluginHost;
import io.millrace.api.record.RecordConverters;
import io.millrace.connect.catalog.Catalog;
import io.millrace.connect.client.ClientDefaults;
import io.millrace.connect.client.KafkaClients;
import io.millrace.connect.config.ConnectorConfig;
import io.millrace.connect.config.NodeDefaults;
import io.millrace.connect.config.OverridePolicy;
import io.millrace.connect.config.Validation;
import io.millrace.connect.config.Variables;
import io.millrace.connect.herder.ConnectMeters;
import io.millrace.connect.herder.ConnectPlugins;
import io.millrace.connect.herder.ConnectorFiles;
import io.millrace.connect.herder.ConnectorFolder;
import io.millrace.connect.herder.ConnectorReporter;
import io.millrace.connect.herder.Node;
import io.millrace.connect.herder.TaskHost;
import io.millrace.connect.herder.TaskReports;
import io.millrace.connect.reading.PluginConverters;
import io.millrace.connect.rest.Doorkeeper;
import io.millrace.connect.rest.NodeRest;
import io.millrace.connect.store.ConnectorConfigs;
import io.millrace.connect.store.InternalTopics;
import io.millrace.connect.store.SourceOffsets;
import io.millrace.connect.store.StatusTopic;
import io.millrace.connect.store.UnsuitableTopicException;
import io.millrace.connect.task.ByteBudget;
import java.lang.management.PlatformLoggingMXBean;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.config.ConfigException;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceReference;
import org.osgi.framework.ServiceRegistration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The connect runtime over one broker: opens its topics in the background, then offers its services; closes everything in turn. */
final class ConnectRuntime implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(ConnectRuntime.class);
    private static final Duration CLOSE_LIMIT = Duration.ofSeconds(1);
    private static final Duration FIRST_PAUSE = Duration.ofSeconds(1);
    private static final Duration LONGEST_PAUSE = Duration.ofSeconds(30);
    /** Shorter than the clients' request timeout. */
    private static final Duration REST_WAIT_TIMEOUT = Duration.ofSeconds(20);

    private static final int SHARE_OF_HEAP = 8;
    private static final String EXACTLY_ONCE = "exactly.once.source.support";
    /** Of {@code producer.}. */
    private static final Set<String> BROKERS = Set.of("id.expiration.ms", "id.expiration.check.interval.ms", "purgatory.purge.interval.requests");

    private final BundleContext context;
    private final NodeConfig config;
    private final Broker broker;
    private final Cluster cluster;
    private final ConnectLeadership leadership;
    private final Semaphore changes = new Semaphore(0);
    private final ConnectorFolder files;
    private final List<ServiceRegistration<?>> services = new ArrayList<>();
    private final Thread opening = Thread.ofVirtual().name("connect-opens").unstarted(this::open);
    private final CountDownLatch closing = new CountDownLatch(1);
    private final Doorkeeper doorkeeper = new Doorkeeper(REST_WAIT_TIMEOUT, ConnectLeadership.ROLE);
    private NodeRest nodeRest;
    private Cluster.Subscription subscription;
    private Admin admin;
    private SourceOffsets offsets;
    private StatusTopic statuses;
    private ConnectorConfigs configs;
    private Node node;
    private ConnectorFiles storedFiles;
    private volatile TaskHost host;
    private boolean closed;
    /** Of the opening thread: why the last attempt failed, so that it is said once. */
    private String lastProblem = "";

    ConnectRuntime(BundleContext context, NodeConfig config, Broker broker, Cluster cluster, ConnectorFolder files) {
        this.context = context;
        this.config = config;
        this.broker = broker;
        this.cluster = cluster;
        this.files = files;
        this.leadership = new ConnectLeadership(broker, cluster, doorkeeper);
    }

    void start() {
        nodeRest = new NodeRest(cluster, () -> host, () -> service(PlatformLoggingMXBean.class));
        register(HttpResource.class, nodeRest);
        register(HttpResource.class, doorkeeper);
        register(HealthCheck.class, doorkeeper);
        register(HealthCheck.class, leadership);
        subscription = cluster.onChange(changes::release);
        // Requests the role, so that a leader is elected while the topics are read.
        leadership.isLeader();
        opening.start();
    }

    private synchronized <S> void register(Class<S> type, S service) {
        if (!closed) {
            services.add(context.registerService(type, service, null));
        }
    }

    /** Until it succeeds: what fails, such as a topic on a full disk, can be mended while everything else runs. */
    private void open() {
        try {
            for (Duration pause = FIRST_PAUSE; !tryToOpen(pause); pause = longer(pause)) {
                if (closing.await(pause.toMillis(), TimeUnit.MILLISECONDS)) {
                    return;
                }
            }
            if (host != null) {
                run();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static Duration longer(Duration pause) {
        Duration doubled = pause.multipliedBy(2);
        return doubled.compareTo(LONGEST_PAUSE) < 0 ? doubled : LONGEST_PAUSE;
    }

    private boolean tryToOpen(Duration pause) throws InterruptedException {
        try {
            KafkaClients clients = new KafkaClients(broker::clientSettings,
                    new ClientDefaults(family("producer."), family("consumer."), family("admin.")));
            OverridePolicy policy = OverridePolicy.of(config.get(OverridePolicy.KEY), Set.copyOf(list(OverridePolicy.ALLOWLIST_KEY)));
            admin = clients.admin("connect-admin");
            InternalTopics topics = broker.isForeign() ? ClusterTopics.of(config) : InternalTopics.BUILT_IN;
            configs = new ConnectorConfigs(clients, admin, topics.configs(), broker.nodeId(), leadership::isLeader);
            offsets = new SourceOffsets(clients, admin, localLogs(), topics.offsets());
            statuses = new StatusTopic(clients, admin, topics.statuses(), this::workerId, leadership::isLeader, hasOtherNodes());
            Catalog catalog = new Catalog();
            Duration callLimit = Duration.ofMillis(config.getLong("connect.plugin.call.timeout.ms"));
            Variables variables = Variables.of(config.etc(), System::getenv, list("config.providers"), config.family("config.providers."), catalog, callLimit);
            node = new Node(clients, admin, topics, offsets, statuses, catalog, variables,
                    new Node.Settings(new Validation.Rules(policy, exactlyOnce(), defaults()), config.getLong("offset.flush.interval.ms"),
                            config.getInt("connect.restart.attempts"), config.getLong("connect.restart.backoff.ms"),
                            callLimit, Duration.ofMillis(config.getLong("task.shutdown.graceful.timeout.ms")), queued()), this::workerId);
            storedFiles = new ConnectorFiles(config.etc().resolve("connectors"), files, configs, cluster);
            TaskHost tasks = new TaskHost(node, configs, cluster, new TaskReports(() -> service(OtherNodes.class)), changes::release);
            tasks.start();
            host = tasks;
            return true;
        } catch (ConfigException e) {
            LOG.error("the connect runtime cannot start, so connectors are not running; correct the node's configuration and restart it: {}", e.getMessage());
            doorkeeper.delayed("the connect runtime cannot start: " + e.getMessage() + "; correct the node's configuration and restart it");
            closeParts();
            return true;
        } catch (UnsuitableTopicException e) {
            if (!e.getMessage().equals(lastProblem)) {
                LOG.error("connectors are not running, will retry: {}", e.getMessage());
            }
            lastProblem = e.getMessage();
            doorkeeper.delayed(e.getMessage());
            closeParts();
            return false;
        } catch (RuntimeException | LinkageError e) {
            if (closing.getCount() == 0) {
                LOG.debug("the connect runtime was closed during startup", e);
                return true;
            }
            LOG.error("the connect runtime cannot start, so connectors are not running; will retry in {} s", pause.toSeconds(), e);
            doorkeeper.delayed("the connect runtime cannot start (" + e.getMessage() + "); will retry");
            closeParts();
            return false;
        }
    }

    /** Offers the services, then follows the cluster until the runtime is closed. */
    private void run() throws InterruptedException {
        register(PluginHost.class, new ConnectPlugins(node.catalog(), host, leadership::herder, Duration.ofMillis(config.getLong("connect.update.watch.ms"))));
        register(MeterSource.class, new ConnectMeters(leadership::herder, host));
        register(MeterSource.class, node.clients().meters());
        register(RecordConverters.class, new PluginConverters(node.catalog(), node.variables(), defaults(), configs::configs, statuses::topics));
        reconcile();
        register(HealthCheck.class, storedFiles);
        register(PipelineReporter.class, new ConnectorReporter(leadership::herder, localLogs()));
        register(ConnectorVariables.class, value -> node.variables().resolve(Map.of("url", value)).values().get("url"));
        // The leader reports all tasks.
        register(HealthCheck.class, () -> leadership.herder() == null && host instanceof TaskHost tasks ? tasks.failingTasks() : List.of());
        LOG.info("connect runtime ready, {} connector(s)", configs.all().size());
        while (closing.getCount() > 0) {
            changes.acquire();
            changes.drainPermits();
            reconcile();
        }
    }

    /** Retries until it succeeds or the runtime is closed. */
    private void reconcile() throws InterruptedException {
        for (Duration pause = FIRST_PAUSE; closing.getCount() > 0; pause = longer(pause)) {
            try {
                if (hasOtherNodes()) {
                    host.followOtherNodes();
                    statuses.followOtherNodes();
                }
                leadership.reconcile(node, configs, host, storedFiles);
                return;
            } catch (RuntimeException e) {
                if (closing.getCount() > 0) {
                    LOG.warn("cannot start the connectors, will retry in {} s: {}", pause.toSeconds(), e.toString());
                    doorkeeper.delayed("the connect runtime cannot start (" + e.getMessage() + "); will retry");
                    changes.tryAcquire(pause.toMillis(), TimeUnit.MILLISECONDS);
                }
            }
        }
    }

    /** On an external cluster, another node may write before this one knows of it. */
    private boolean hasOtherNodes() {
        return broker.isForeign() || cluster.isShared();
    }

    private boolean exactlyOnce() {
        String support = config.get(EXACTLY_ONCE).toLowerCase(Locale.ROOT);
        return switch (support) {
            case "enabled" -> true;
            case "disabled", "preparing" -> false;
            default -> throw new ConfigException(EXACTLY_ONCE, support, "use enabled or disabled");
        };
    }

    private NodeDefaults defaults() {
        Map<String, String> converters = new HashMap<>();
        for (String key : List.of(ConnectorConfig.KEY_CONVERTER, ConnectorConfig.VALUE_CONVERTER, ConnectorConfig.HEADER_CONVERTER)) {
            config.family(key + ".").forEach((rest, value) -> converters.put(key + "." + rest, value));
            if (!config.get(key).isEmpty()) {
                converters.put(key, config.get(key));
            }
        }
        return new NodeDefaults(converters, config.getBoolean("topic.creation.enable"));
    }

    private List<String> list(String key) {
        return Stream.of(config.get(key).split(",")).map(String::strip).filter(entry -> !entry.isEmpty()).distinct().toList();
    }

    private ByteBudget queued() {
        long bytes = config.getLong("connect.source.queue.bytes");
        return new ByteBudget(bytes < 0 ? Runtime.getRuntime().maxMemory() / SHARE_OF_HEAP : bytes);
    }

    /** Without the keys that the broker has with the same beginning. */
    private Map<String, String> family(String prefix) {
        Map<String, String> family = config.family(prefix);
        family.keySet().removeAll(BROKERS);
        return family;
    }

    /** The broker offers them before it offers itself. */
    private LocalLogs localLogs() {
        ServiceReference<LocalLogs> logs = context.getServiceReference(LocalLogs.class);
        if (logs == null) {
            throw new IllegalStateException("the broker provides no access to its logs in this process");
        }
        return context.getService(logs);
    }

    /** @return null if there is none */
    private <S> S service(Class<S> type) {
        ServiceReference<S> reference = context.getServiceReference(type);
        return reference == null ? null : context.getService(reference);
    }

    /** In a Millrace cluster it is the address that the node has published, because all nodes may listen at the same wildcard address. */
    private String workerId() {
        byte[] published = broker.isForeign() ? null : cluster.values("http").get(Integer.toString(broker.nodeId()));
        if (published != null) {
            return new String(published, StandardCharsets.UTF_8).replaceFirst("^https://", "");
        }
        String listen = context.getProperty(NodeConfig.KEY_PREFIX + "http.listen");
        return listen == null ? "127.0.0.1:8083" : listen;
    }

    @Override
    public void close() {
        synchronized (this) {
            closed = true;
        }
        subscription.close();
        nodeRest.close();
        // Releases the requests that are waiting for the runtime.
        doorkeeper.delayed("the platform is stopping");
        try {
            closing.countDown();
            opening.interrupt();
            opening.join(CLOSE_LIMIT);
            // The plugin host goes first: nobody may start what is being stopped.
            services.reversed().forEach(ConnectRuntime::unregister);
            leadership.resign();
            closeTasks();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            closeParts();
        }
    }

    private void closeTasks() throws InterruptedException {
        if (host != null) {
            host.close();
            host = null;
        }
    }

    private void closeParts() {
        if (configs != null) {
            configs.close();
            configs = null;
        }
        if (statuses != null) {
            statuses.close();
            statuses = null;
        }
        if (offsets != null) {
            offsets.close();
            offsets = null;
        }
        if (admin != null) {
            admin.close(CLOSE_LIMIT);
            admin = null;
        }
    }

    private static void unregister(ServiceRegistration<?> service) {
        try {
            service.unregister();
        } catch (IllegalStateException e) {
            LOG.debug("already unregistered", e);
        }
    }
}
