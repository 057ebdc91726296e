package io.millrace.kernel.plugin;

import io.millrace.api.health.HealthCheck;
import io.millrace.api.plugin.Delivery;
import io.millrace.api.plugin.PluginChange;
import io.millrace.api.plugin.PluginEvent;
import io.millrace.api.plugin.PluginException;
import io.millrace.api.plugin.PluginManager;
import io.millrace.kernel.archive.Limits;
import io.millrace.kernel.guard.CarrierRelief;
import io.millrace.kernel.guard.GuardedClasses;
import io.millrace.kernel.http.PeerNodes;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;
import org.osgi.framework.hooks.bundle.CollisionHook;
import org.osgi.framework.hooks.weaving.WeavingHook;

/** The plugin manager. The store says what is to run, the stage has what runs, and hosts are told of every change. */
public final class LivePlugins implements PluginManager, HealthCheck, AutoCloseable {

    private final RetiredLoaders retired;
    private final Slots slots = new Slots();
    private final Opening opening = new Opening();
    private final PluginEventLog events;
    private final PluginStore store;
    private final BundleStage stage;
    private final Intake intake;
    private final HostsPresent hosts;
    private final Installation installation;
    private final Restoration restoration;
    private final CarrierRelief carriers = new CarrierRelief();
    private final List<ServiceRegistration<?>> hooks;
    /** Read: plugins are changed for somebody here. Write: this node follows the others. */
    private final ReentrantReadWriteLock changing = new ReentrantReadWriteLock();
    /** Null as long as this node is alone. */
    private volatile SharedPlugins shared;

    /** @param shippedFolders folders with plugins of the distribution; those that do not exist are passed over */
    public LivePlugins(BundleContext context, Path folder, List<Path> shippedFolders, Limits limits, PluginRules rules, InstantSource clock) {
        this.retired = new RetiredLoaders(clock);
        this.events = new PluginEventLog(clock);
        this.store = new PluginStore(folder, rules.keptVersions(), clock);
        this.stage = new BundleStage(context, retired, rules.callLimitMs());
        Signatures signatures = new Signatures(Signatures.Policy.of(rules.signaturePolicy()), rules.trustedKeys());
        this.intake = new Intake(context, stage, limits, signatures);
        this.hosts = new HostsPresent(context, this::tellAll);
        this.installation = new Installation(slots, store, stage, intake, hosts, events);
        this.restoration = new Restoration(slots, store, stage, intake, hosts, new ShippedPlugins(shippedFolders), signatures, limits, opening, events);
        this.hooks = List.of(context.registerService(CollisionHook.class, new SideBySide(context), null),
                context.registerService(WeavingHook.class, new GuardedClasses(bundle -> isPlugin(bundle) || BundleStage.isKafka(bundle)), null));
        hosts.open();
        carriers.start();
    }

    /** This node is one of several from now on; waits until the store is open. */
    public SharedPlugins share(PeerNodes neighbours) throws PluginException {
        opening.await();
        changing.writeLock().lock();
        try {
            shared = new SharedPlugins(store, installation, neighbours, changing.writeLock());
            return shared;
        } finally {
            changing.writeLock().unlock();
        }
    }

    /** @return null as long as this node is alone */
    public SharedPlugins shared() {
        return shared;
    }

    /** The file with that SHA-256, if other nodes may install a plugin from it. */
    public Optional<Path> content(String sha256) throws PluginException {
        opening.await();
        return store.content(sha256);
    }

    public RetiredLoaders retired() {
        return retired;
    }

    /** Until operations may begin. */
    void awaitOpen() throws PluginException {
        opening.await();
    }

    /** What the plugin in the file is called. */
    String nameOf(Path file) throws PluginException {
        return intake.nameOf(file);
    }

    boolean isStored(String name) {
        return store.state().plugins().containsKey(name);
    }

    /** Whether the plugin's current version came from a file of that content. */
    boolean isStored(String name, Path file) throws IOException {
        return isStored(name) && isFrom(name, StagedPlugin.sha256(file));
    }

    /** Whether the plugin's current version came from a file with that SHA-256. */
    public boolean isFrom(String name, String sha256) {
        StoredPlugin stored = store.state().plugins().get(name);
        return stored != null && stored.source().equals(sha256);
    }

    PluginStore store() {
        return store;
    }

    /** Is it one of the bundles that this looks after? */
    public boolean isPlugin(Bundle bundle) {
        return bundle.getLocation().startsWith(BundleStage.LOCATION);
    }

    /**
     * Starts what the store and the distribution name and what does not run yet. Called when the platform's bundles are there, and again when
     * more of them are. A plugin that fails is reported by {@link #list()}; the others start.
     */
    public void restore() {
        restoration.run();
    }

    @Override
    public PluginInfo install(Delivery delivery) throws PluginException {
        return changed("plugin-install", delivery.tag(), () -> installation.install(delivery));
    }

    @Override
    public PluginInfo installBeside(Delivery delivery) throws PluginException {
        return changed("plugin-install", delivery.tag(), () -> installation.installBeside(delivery));
    }

    @Override
    public PluginInfo update(String name, Delivery delivery) throws PluginException {
        return changed("plugin-update", delivery.tag(), () -> installation.update(name, delivery));
    }

    @Override
    public PluginInfo rollback(String name, String version) throws PluginException {
        return changed("plugin-rollback", "", () -> installation.rollback(name, version));
    }

    @Override
    public void remove(String name) throws PluginException {
        removeEverywhere(name, null);
    }

    @Override
    public void remove(String name, String version) throws PluginException {
        removeEverywhere(name, version);
    }

    /**
     * @param version one that is beside the current one, or null for the whole plugin
     * @return a sentence for each node of the cluster that still has it, with the reason
     */
    public List<String> removeEverywhere(String name, String version) throws PluginException {
        List<String> others = new ArrayList<>();
        changed("plugin-remove", "", () -> {
            if (version == null) {
                installation.remove(name);
            } else {
                installation.removeBeside(name, version);
            }
            return name;
        }, Function.identity(), others);
        return others;
    }

    private PluginInfo changed(String thread, String tag, Callable<PluginInfo> operation) throws PluginException {
        List<String> others = new ArrayList<>();
        PluginInfo info = changed(thread, tag, operation, PluginInfo::name, others);
        return others.isEmpty() ? info : new PluginInfo(info.name(), info.version(), info.state(), String.join("; ", others), info.current());
    }

    /** Here first, and only if that succeeds at the other nodes, who are waited for. */
    private <R> R changed(String thread, String tag, Callable<R> operation, Function<R, String> name, List<String> others) throws PluginException {
        opening.await();
        R result;
        SharedPlugins told;
        changing.readLock().lock();
        try {
            result = OwnThread.call(thread, operation);
            told = shared;
            if (told != null) {
                told.markChanged(name.apply(result));
            }
        } finally {
            changing.readLock().unlock();
        }
        if (told != null) {
            Operation progress = new Operation(events, tag, name.apply(result));
            if (result instanceof PluginInfo plugin) {
                progress.about(plugin.name(), plugin.version());
            }
            others.addAll(told.propagate(name.apply(result), progress));
        }
        return result;
    }

    @Override
    public List<PluginInfo> list() {
        return slots.infos();
    }

    @Override
    public List<PluginChange> history(String name) throws PluginException {
        opening.await();
        Set<String> kept = store.kept(name).stream().map(StoredPlugin::file).collect(Collectors.toSet());
        return store.state().history().getOrDefault(name, List.of()).reversed().stream()
                .map(change -> change.shown(kept.contains(change.plugin().file()))).toList();
    }

    @Override
    public List<PluginEvent> events(long after, Duration wait) throws InterruptedException {
        return events.after(after, wait);
    }

    @Override
    public List<Finding> findings() {
        List<Finding> findings = new ArrayList<>();
        if (!opening.broken().isEmpty()) {
            findings.add(new Finding("plugins", "store", HealthCheck.State.FAILED, opening.broken()));
        }
        for (PluginInfo plugin : list()) {
            findings.add(new Finding("plugin", plugin.current() ? plugin.name() : plugin.name() + " " + plugin.version(), switch (plugin.state()) {
                case ACTIVE -> HealthCheck.State.OK;
                case UPDATING -> HealthCheck.State.STARTING;
                case FAILED -> HealthCheck.State.FAILED;
            }, plugin.detail()));
        }
        return findings;
    }

    /** Lets go of hosts, which have stopped by themselves before, and stops the plugins; what the framework keeps of them is dropped at the next start. */
    @Override
    public void close() {
        opening.close();
        hosts.close();
        for (PluginSlot slot : slots.all()) {
            slot.lock.lock();
            try {
                slot.running().forEach(stage::stop);
            } finally {
                slot.lock.unlock();
            }
        }
        hooks.forEach(ServiceRegistration::unregister);
        carriers.close();
    }

    private void tellAll() {
        for (PluginSlot slot : slots.all()) {
            slot.lock.lock();
            try {
                if (!opening.isClosed()) {
                    slot.running().forEach(hosts::tell);
                }
            } finally {
                slot.lock.unlock();
            }
        }
    }
}
