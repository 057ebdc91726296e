package io.millrace.kernel;

import io.millrace.api.broker.Access;
import io.millrace.api.cluster.Cluster;
import io.millrace.api.config.NodeConfig;
import io.millrace.api.health.HealthCheck;
import io.millrace.api.health.HealthCheck.Finding;
import io.millrace.api.health.HealthCheck.State;
import io.millrace.api.http.HttpResource;
import io.millrace.api.http.OtherNodes;
import io.millrace.api.plugin.PluginManager;
import io.millrace.kernel.access.RestAuthorizer;
import io.millrace.kernel.access.SessionResource;
import io.millrace.kernel.access.UsersResource;
import io.millrace.kernel.archive.Limits;
import io.millrace.kernel.backup.BackupMonitor;
import io.millrace.kernel.backup.BackupResource;
import io.millrace.kernel.backup.BackupSchedule;
import io.millrace.kernel.backup.BackupSettings;
import io.millrace.kernel.backup.NodeBackups;
import io.millrace.kernel.http.AnonymousAccessCheck;
import io.millrace.kernel.http.HttpListener;
import io.millrace.kernel.http.HttpListener.Door;
import io.millrace.kernel.http.PublicUrl;
import io.millrace.kernel.http.ScatterGather;
import io.millrace.kernel.http.SchemasListener;
import io.millrace.kernel.http.WorkerRest;
import io.millrace.kernel.metrics.Metrics;
import io.millrace.kernel.pipeline.PipelineResource;
import io.millrace.kernel.plugin.HotDeploy;
import io.millrace.kernel.plugin.LivePlugins;
import io.millrace.kernel.plugin.PluginRules;
import io.millrace.kernel.status.FailedBundles;
import io.millrace.kernel.status.PluginsResource;
import io.millrace.kernel.status.ProbesResource;
import io.millrace.kernel.status.StatusResource;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Dictionary;
import java.util.Hashtable;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleActivator;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleEvent;
import org.osgi.framework.BundleListener;
import org.osgi.framework.Constants;
import org.osgi.framework.FrameworkEvent;
import org.osgi.framework.FrameworkListener;
import org.osgi.framework.ServiceEvent;
import org.osgi.framework.ServiceReference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens the HTTP listener, and starts the plugins as soon as what they stand on runs. Plugins start on a thread of their own: the bundles
 * after this one, the broker among them, do not wait for them.
 */
public final class Activator implements BundleActivator {

    /** Service property of the kernel's resources: the address the HTTP listener is bound to. */
    static final String HTTP_ADDRESS = "millrace.http.address";

    private static final Logger LOG = LoggerFactory.getLogger(Activator.class);
    private static final String KAFKA = "io.millrace.kafka.api";
    private static final String EXTRA_PLUGINS = "millrace.extra.plugins";
    private static final String EXPOSED_FILES = "millrace.exposed.files";
    private static final int RESTORE_END_SECONDS = 3;

    private HttpListener http;
    /** Null unless the settings of a Kafka Connect worker shape the REST interface. */
    private WorkerRest worker;
    /** Null unless the schema registry has a port of its own. */
    private HttpListener schemas;
    private LivePlugins plugins;
    private HotDeploy deploy;
    private StatusResource status;
    private PipelineResource pipeline;
    private Metrics metrics;
    private ExecutorService restorer;
    private Dictionary<String, Object> address;
    private volatile Membership membership;
    /** Both null unless this node has a backup schedule. */
    private BackupSchedule schedule;
    private BackupMonitor backupMonitor;

    @Override
    public void start(BundleContext context) throws IOException {
        NodeConfig config = NodeConfig.of(context);
        Limits limits = new Limits(config.getLong("plugin.max.bytes"), config.getLong("plugin.max.expanded.bytes"),
                config.getInt("plugin.max.entries"));
        // The broker has started before: it decides whether anybody has to log in.
        ServiceReference<Access> rules = context.getServiceReference(Access.class);
        Access access = rules == null ? null : context.getService(rules);
        BackupSettings backup = config.get(BackupSettings.URL).isEmpty() && config.family(BackupSettings.PREFIX).isEmpty() ? null
                : BackupSettings.of(config, access != null).orElse(null);
        worker = access == null ? WorkerRest.of(context, config) : null;
        Door door = worker == null ? door(config, access) : worker.door();
        boolean isAuthenticated = door.entrance().isSecured() || worker != null && worker.authenticates();
        AnonymousAccessCheck open = AnonymousAccessCheck.of(config, access != null, isAuthenticated);
        http = HttpListener.open(context, config.get("http.listen"), config.getLong("http.body.max.bytes"), door);
        LOG.info("REST interface at {}{}", http.address().contains("://") ? "" : "http://", http.address());
        if (worker != null) {
            worker.openExtraListeners(config.getLong("http.body.max.bytes"));
        }
        if (!config.get(SchemasListener.KEY).isEmpty()) {
            schemas = SchemasListener.open(context, config, door, isAuthenticated);
            LOG.info("schema registry also at {}", schemas.address());
        }

        Path folder = config.data().resolve("plugins");
        plugins = new LivePlugins(context, folder, shippedFolders(context, config), limits, rules(config), InstantSource.system());
        Instant started = ProcessHandle.current().info().startInstant().orElseGet(Instant::now);
        status = new StatusResource(context, plugins, plugins.retired(), http.address(), InstantSource.system(), started);
        address = new Hashtable<>();
        address.put(HTTP_ADDRESS, http.address());
        context.registerService(new String[] {PluginManager.class.getName(), HealthCheck.class.getName()}, plugins, address);
        context.registerService(HttpResource.class, status, address);
        context.registerService(HttpResource.class, new ProbesResource(context, http::isComplete), address);
        pipeline = new PipelineResource(context, http.neighbours());
        context.registerService(HttpResource.class, pipeline, address);
        context.registerService(OtherNodes.class, new ScatterGather(http.neighbours()), null);
        context.registerService(HttpResource.class, new PluginsResource(plugins, plugins.retired(), folder.resolve("uploads"),
                config.data().resolve("dumps"), limits.packedBytes()), address);
        NodeBackups backups = new NodeBackups(context, http.neighbours(), plugins, config.data());
        context.registerService(HttpResource.class, new BackupResource(backups, http.neighbours()), address);
        if (backup != null) {
            backupMonitor = new BackupMonitor(http.neighbours()).register(context);
            schedule = new BackupSchedule(backup, backups, http.neighbours(), backupMonitor, http::isComplete);
            schedule.start();
        }
        context.registerService(HttpResource.class, new SessionResource(door.entrance()), address);
        context.registerService(HealthCheck.class, open, address);
        context.registerService(HealthCheck.class, new FailedBundles(context), address);
        if (access != null) {
            context.registerService(HttpResource.class, new UsersResource(access), address);
        }
        deploy = new HotDeploy(plugins, config.data().resolve(config.get("plugin.deploy.folder")), folder.resolve("deployed.json"));
        context.registerService(HealthCheck.class, deploy, address);
        List<Finding> unread = config.unreadFiles().stream().map(line -> new Finding("configuration", "etc", State.DEGRADED, line)).toList();
        context.registerService(HealthCheck.class, () -> unread, address);
        List<Finding> exposed = Objects.toString(context.getProperty(EXPOSED_FILES), "").lines()
                .map(line -> new Finding("configuration", "file modes", State.DEGRADED, line)).toList();
        context.registerService(HealthCheck.class, () -> exposed, address);
        deploy.start();
        metrics = Metrics.open(context, plugins, plugins.retired(), http.traffic());

        restorer = Executors.newSingleThreadExecutor(Thread.ofPlatform().name("plugins").daemon().factory());
        context.addBundleListener((BundleListener) event -> {
            // Also after each later bundle of the platform: a plugin that failed may have missed just that one.
            if (event.getType() == BundleEvent.STARTED && !plugins.isPlugin(event.getBundle()) && kafkaRuns(context)) {
                restoreSoon(context);
            }
        });
        context.addFrameworkListener((FrameworkListener) event -> {
            if (event.getType() == FrameworkEvent.STARTED || event.getType() == FrameworkEvent.STARTLEVEL_CHANGED && kafkaRuns(context)) {
                restoreSoon(context);
            }
        });
        context.addServiceListener(event -> {
            // One that is reached over the network comes long after the bundles.
            if (event.getType() == ServiceEvent.REGISTERED && event.getServiceReference().getProperty(Constants.OBJECTCLASS) instanceof String[] types
                    && List.of(types).contains(Cluster.class.getName())) {
                soon(() -> watchCluster(context));
            }
        });
        if (kafkaRuns(context)) {
            restoreSoon(context);
        }
    }

    private static Door door(NodeConfig config, Access access) throws IOException {
        boolean isEncrypted = config.getBoolean("http.encrypt");
        PublicUrl publicUrl = PublicUrl.parse(config.get(PublicUrl.KEY));
        RestAuthorizer entrance = RestAuthorizer.of(access, config.data().resolve("run"), isEncrypted || publicUrl.isEncrypted(),
                Duration.ofMillis(config.getLong("http.session.idle.ms")));
        return new Door(entrance, isEncrypted ? access.encryption() : null, publicUrl);
    }

    @Override
    public void stop(BundleContext context) throws InterruptedException {
        if (schedule != null) {
            schedule.close();
        }
        if (membership != null) {
            membership.close();
        }
        http.close();
        if (schemas != null) {
            schemas.close();
        }
        if (worker != null) {
            worker.close();
        }
        deploy.close();
        // First, so that a restore under way ends with the plugin it is at.
        plugins.close();
        restorer.shutdown();
        restorer.awaitTermination(RESTORE_END_SECONDS, TimeUnit.SECONDS);
        status.close();
        pipeline.close();
        metrics.close();
    }

    private void restoreSoon(BundleContext context) {
        soon(() -> {
            plugins.restore();
            watchCluster(context);
        });
    }

    private void soon(Runnable step) {
        try {
            restorer.execute(step);
        } catch (RejectedExecutionException e) {
            LOG.debug("the kernel is stopping; plugins stay as they are");
        }
    }

    /** Last of all, and by nobody who waits: what a node that is alone does not need is not to cost it time. */
    private void watchCluster(BundleContext context) {
        ServiceReference<Cluster> reference = membership == null ? context.getServiceReference(Cluster.class) : null;
        Cluster cluster = reference == null ? null : context.getService(reference);
        if (cluster != null) {
            membership = new Membership(context, cluster, http, plugins, status, backupMonitor, address);
        }
    }

    private static boolean kafkaRuns(BundleContext context) {
        for (Bundle bundle : context.getBundles()) {
            if (KAFKA.equals(bundle.getSymbolicName())) {
                return bundle.getState() == Bundle.ACTIVE;
            }
        }
        return false;
    }

    private static PluginRules rules(NodeConfig config) {
        return new PluginRules(config.getInt("plugin.kept.versions"), config.getLong("plugin.call.timeout.ms"), config.get("plugins.signature.policy"),
                config.etc().resolve(config.get("plugins.trusted.keys")));
    }

    private static List<Path> shippedFolders(BundleContext context, NodeConfig config) {
        List<Path> folders = new ArrayList<>();
        folders.add(config.home().resolve("plugins"));
        String extra = context.getProperty(EXTRA_PLUGINS);
        if (extra != null && !extra.isBlank()) {
            for (String folder : extra.split(Pattern.quote(File.pathSeparator))) {
                folders.add(Path.of(folder.strip()));
            }
        }
        return folders;
    }
}
