package io.millrace.remote;

import io.millrace.api.broker.Broker;
import io.millrace.api.cluster.Cluster;
import io.millrace.api.config.NodeConfig;
import io.millrace.api.health.HealthCheck;
import io.millrace.api.http.HttpResource;
import io.millrace.api.log.LocalLogs;
import io.millrace.api.plugin.PluginScope;
import io.millrace.remote.group.Group;
import io.millrace.remote.group.Identity;
import io.millrace.remote.group.Rights;
import io.millrace.remote.group.Trouble;
import io.millrace.remote.log.RemoteLogs;
import io.millrace.remote.settings.ClusterSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Connects to the external cluster, joins the group, and then registers both as the platform's broker. */
final class RemoteCluster implements HealthCheck, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(RemoteCluster.class);
    private static final int ANSWER_SECONDS = 10;
    private static final long PAUSE_MILLIS = 1_000;

    private final BundleContext context;
    private final ClusterSettings settings;
    private final Identity identity;
    private final List<ServiceRegistration<?>> services = new ArrayList<>();
    private final ServiceRegistration<HttpResource> waiting;
    private final Thread opening = Thread.ofPlatform().daemon().name("kafka-cluster").unstarted(this::open);
    private final Trouble unreached;
    private volatile boolean reached;
    private volatile Group group;
    private Admin admin;
    private RemoteLogs logs;

    RemoteCluster(BundleContext context, ClusterSettings settings, Identity identity) {
        this.context = context;
        this.settings = settings;
        this.identity = identity;
        this.unreached = new Trouble("waiting for the Kafka cluster at " + settings.bootstrap());
        this.waiting = context.registerService(HttpResource.class, new WaitingResource(this::trouble), null);
    }

    /** Returns why connectors cannot run on this node, or an empty string if they can. */
    private String trouble() {
        Group joined = group;
        return joined == null ? unreached.reason() : joined.problem();
    }

    void start() {
        opening.start();
    }

    private void open() {
        try (var _ = PluginScope.of(Admin.class.getClassLoader())) {
            String clusterId = reach();
            NodeConfig config = NodeConfig.of(context);
            Set<String> names = ClusterSettings.stateTopics(config);
            StateTopics topics = new StateTopics(admin, clusterId, names, config.data().resolve(StateTopics.FILE));
            // Check before anything recreates a lost topic.
            for (Optional<String> obstacle = topics.obstacle(); obstacle.isPresent(); obstacle = topics.obstacle()) {
                say(obstacle.get());
                Thread.sleep(PAUSE_MILLIS);
            }
            reached = true;
            unreached.ends(System.currentTimeMillis());
            LOG.info("connected to the Kafka cluster {} at {}", clusterId, settings.bootstrap());
            logs = new RemoteLogs(settings, admin);
            group = new Group(settings, admin, identity);
            group.start();
            group.awaitJoined();
            unregister(waiting);
            synchronized (services) {
                services.add(context.registerService(LocalLogs.class, logs, null));
                services.add(context.registerService(Cluster.class, group, null));
                services.add(context.registerService(Broker.class, new RemoteBroker(settings, clusterId, group, names), null));
                services.add(context.registerService(HealthCheck.class, topics, null));
            }
            topics.watch();
        } catch (InterruptedException e) {
            LOG.debug("stopped");
        }
    }

    private String reach() throws InterruptedException {
        while (true) {
            try {
                if (admin == null) {
                    admin = Admin.create(settings.client("millrace-admin"));
                }
                return admin.describeCluster().clusterId().get(ANSWER_SECONDS, TimeUnit.SECONDS);
            } catch (ExecutionException e) {
                say(e.getCause() instanceof UnsupportedVersionException old ? "the cluster is too old, Kafka 2.4 or later is required: " + old.getMessage()
                        : e.getCause() instanceof org.apache.kafka.common.errors.TimeoutException ? "no broker responds" : Rights.told(e.getCause(), "DESCRIBE on the cluster"));
            } catch (TimeoutException e) {
                say("no broker responds");
            } catch (KafkaException e) {
                Throwable cause = e.getCause() == null ? e : e.getCause();
                say(cause.getMessage());
            }
            Thread.sleep(PAUSE_MILLIS);
        }
    }

    private void say(String why) {
        String line = unreached.lasts(why, System.currentTimeMillis());
        if (!line.isEmpty()) {
            LOG.warn(line);
        }
    }

    @Override
    public List<Finding> findings() {
        String why = trouble();
        State state = !why.isEmpty() ? State.DEGRADED : reached ? State.OK : State.STARTING;
        return List.of(new Finding("kafka cluster", settings.bootstrap(), state, why));
    }

    @Override
    public void close() throws InterruptedException {
        opening.interrupt();
        opening.join(Duration.ofSeconds(1));
        unregister(waiting);
        synchronized (services) {
            services.reversed().forEach(RemoteCluster::unregister);
        }
        if (group != null) {
            group.close();
        }
        if (logs != null) {
            logs.close();
        }
        if (admin != null) {
            admin.close(Duration.ofSeconds(1));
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
